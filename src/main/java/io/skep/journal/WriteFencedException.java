package io.skep.journal;

/** Thrown when a write was permanently refused because there is a new leader. */
public final class WriteFencedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WriteFencedException(long openTerm) {
    super("write refused: term " + openTerm + " has been opened by another leader");
  }
}
