package io.skep.journal.cassandra;

/** Thrown when Cassandra lacks rows that it has acknowledged. Nothing may be written then. */
final class EventsLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Loss loss;
  private final boolean confirmed;

  /** Creates the exception for a loss that a read or write has run into. */
  EventsLostException(Loss loss) {
    this(loss, "", false);
  }

  private EventsLostException(Loss loss, String witness, boolean confirmed) {
    super(
        "it has lost "
            + loss.words()
            + (witness.isEmpty() ? "" : ", as manager " + witness + " reports")
            + "; run 'skep journal check' on "
            + (witness.isEmpty() ? "this" : "that")
            + " manager");
    this.loss = loss;
    this.confirmed = confirmed;
  }

  /**
   * Creates the exception for a loss that was checked and reported.
   *
   * @param witness the manager that has noticed it; empty for this one
   */
  static EventsLostException confirmed(Loss loss, String witness) {
    return new EventsLostException(loss, witness, true);
  }

  boolean isConfirmed() {
    return confirmed;
  }

  Loss loss() {
    return loss;
  }
}
