package io.skep.journal.cassandra;

/** Thrown when Cassandra is missing rows that it acknowledged. The journal must then not write. */
final class EventsLostException extends RuntimeException {
  private final transient LostRows loss;
  private final boolean confirmed;

  /** For a loss that a read or write has encountered and that is not yet confirmed. */
  EventsLostException(LostRows loss) {
    this(loss, "", false);
  }

  private EventsLostException(LostRows loss, String reporter, boolean confirmed) {
    super(
        "it has lost " // "it" is Cassandra
            + loss.describe()
            + (reporter.isEmpty() ? "" : ", as manager " + reporter + " reports")
            + "; run 'skep journal check' on "
            + (reporter.isEmpty() ? "this" : "that")
            + " manager");
    this.loss = loss;
    this.confirmed = confirmed;
  }

  /** For a loss that was verified and reported, by the named manager or (if empty) by this one. */
  static EventsLostException confirmed(LostRows loss, String reporter) {
    return new EventsLostException(loss, reporter, true);
  }

  boolean isConfirmed() {
    return confirmed;
  }

  LostRows loss() {
    return loss;
  }
}
