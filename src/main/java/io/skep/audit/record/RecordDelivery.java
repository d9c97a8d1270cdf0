package io.skep.audit.record;

import java.util.List;

/** Sends a node's audit records of API requests to the leader. */
@FunctionalInterface
public interface RecordDelivery {
  /** Some of the records may not be in the event log, so all must be sent again. */
  final class Undelivered extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean held;

    public Undelivered(String why, boolean held) {
      super(why);
      this.held = held;
    }

    /** Whether the records only wait for an upgrade to finish, which is not a fault. */
    public boolean isHeld() {
      return held;
    }
  }

  /** Returns once all records are in the event log, or throws {@link Undelivered}. */
  void send(List<RequestRecord> records) throws InterruptedException;
}
