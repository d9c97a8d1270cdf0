package io.skep.journal.cassandra;

/** Thrown when Cassandra is missing rows that it acknowledged. The journal must then not write. */
final class EventsLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Loss loss;
  private final boolean confirmed;

  /** For a loss that a read or write has encountered and that is not yet confirmed. */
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

  /** For a loss that was verified and reported, by the named manager or (if empty) by this one. */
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
