package io.skep.entity.subscription;

import io.skep.model.SealedBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands to a subscription to the swarm's events. An index is a position in the event log. */
public sealed interface SubscriptionCommand {
  /**
   * Creates the subscription, whose name is known to be free. Delivery begins after the index
   * {@code after}. The encrypted secret signs the requests to the webhook.
   */
  record CreateSubscription(SubscriptionSpec spec, long after, @Nullable SealedBytes secret)
      implements SubscriptionCommand {}

  /**
   * Confirms receipt of all events up to this index; a lower index than before has no effect. If
   * {@code unbatched}, this and all earlier acknowledgements are stored before the reply.
   */
  record Acknowledge(long index, boolean unbatched) implements SubscriptionCommand {}

  /** Marks an event as undelivered, or stops the delivery if too many are undelivered. */
  record MarkUndelivered(long index, String reason) implements SubscriptionCommand {}

  record StopDelivery(String reason) implements SubscriptionCommand {}

  /** Resends the undelivered events, then resumes normal delivery. */
  record Redeliver() implements SubscriptionCommand {}

  /** Records that a redelivery has ended; the webhook accepted the events with these indexes. */
  record FinishRedelivery(List<Long> delivered) implements SubscriptionCommand {}

  record RemoveSubscription() implements SubscriptionCommand {}
}
