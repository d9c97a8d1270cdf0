package io.skep.entity.subscription;

import org.jspecify.annotations.Nullable;

/**
 * The immutable definition of a subscription to the swarm's events.
 *
 * @param webhook null if the subscriber reads the events itself
 */
public record SubscriptionSpec(String name, EventSelection events, @Nullable Webhook webhook) {
  /** The HTTP(S) target of events. An event is retried for {@code retrySeconds}, at least 1. */
  public record Webhook(String url, long retrySeconds) {}
}
