package io.skep.journal;

/** Thrown when a write was permanently refused because there is a new leader. */
public final class WriteFencedException extends RuntimeException {
  public WriteFencedException(long openTerm) {
    super("write refused: term " + openTerm + " has been opened by another leader");
  }
}
