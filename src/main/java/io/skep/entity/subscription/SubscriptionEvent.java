package io.skep.entity.subscription;

import io.skep.model.SealedBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of a subscription. They are never delivered to subscribers themselves. */
public sealed interface SubscriptionEvent {
  /**
   * The subscription was created.
   *
   * @param after delivery begins after this log index
   * @param secret signs the webhook requests; null if there is no webhook
   */
  record SubscriptionCreated(SubscriptionSpec spec, long after, @Nullable SealedBytes secret)
      implements SubscriptionEvent {}

  /** The subscriber has all events up to this index. */
  record EventsAcknowledged(long index) implements SubscriptionEvent {}

  /** The webhook did not accept this event in time; delivery continues with the next one. */
  record DeliveryFailed(long index, String reason) implements SubscriptionEvent {}

  /** Nothing is sent to the webhook until a user asks for a redelivery. */
  record DeliveryStopped(String reason) implements SubscriptionEvent {}

  /** A user asked to resend the undelivered events and then resume delivery. */
  record RedeliveryStarted() implements SubscriptionEvent {}

  /** The undelivered events were resent; the webhook accepted those with these indexes. */
  record RedeliveryFinished(List<Long> delivered) implements SubscriptionEvent {
    public RedeliveryFinished {
      delivered = List.copyOf(delivered);
    }
  }

  /** The subscription was removed; every manager destroys the key of its secret on this event. */
  record SubscriptionRemoved() implements SubscriptionEvent {}
}
