package io.skep.entity.subscription;

import io.skep.model.SealedBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of a subscription to the swarm's event log. Subscribers never receive these events. */
public sealed interface SubscriptionEvent {
  /**
   * Delivery begins after the log index {@code after}. The secret, stored encrypted, signs the
   * webhook requests; it is null if there is no webhook.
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

  /** On this event, every manager destroys the key that decrypts the subscription's secret. */
  record SubscriptionRemoved() implements SubscriptionEvent {}
}
