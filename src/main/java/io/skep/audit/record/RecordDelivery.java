package io.skep.audit.record;

import java.util.List;

/** Sends a node's audit records of API requests to the leader. */
@FunctionalInterface
public interface RecordDelivery {
  /** Some of the records may not be in the event log, so all must be sent again. */
  final class DeliveryException extends RuntimeException {
    private final boolean awaitsUpgrade;

    public DeliveryException(String reason, boolean awaitsUpgrade) {
      super(reason);
      this.awaitsUpgrade = awaitsUpgrade;
    }

    /** Whether the records only wait for an upgrade to finish, which is not a fault. */
    public boolean isAwaitingUpgrade() {
      return awaitsUpgrade;
    }
  }

  /** Returns once all records are in the event log, or throws {@link DeliveryException}. */
  void send(List<RequestRecord> records) throws InterruptedException;
}
