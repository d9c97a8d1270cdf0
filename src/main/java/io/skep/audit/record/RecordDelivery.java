package io.skep.audit.record;

import java.util.List;

/** The way from a node to the leader. */
@FunctionalInterface
public interface RecordDelivery {
  /** The records may not all be in the log, and must be sent again. */
  final class Undelivered extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean held;

    /**
     * Creates it; held means that the records wait for the end of an upgrade, which is no fault.
     */
    public Undelivered(String why, boolean held) {
      super(why);
      this.held = held;
    }

    public boolean isHeld() {
      return held;
    }
  }

  /** Returns once all records are in the log; else throws {@link Undelivered}. */
  void send(List<RequestRecord> records) throws InterruptedException;
}
