package io.skep.entity.subscription;

import org.jspecify.annotations.Nullable;

/**
 * The immutable definition of a subscription to the swarm's events.
 *
 * @param webhook null if the subscriber reads the events itself
 */
public record SubscriptionSpec(String name, EventSelection events, @Nullable Webhook webhook) {
  /**
   * Where the leader sends the events.
   *
   * @param url http or https
   * @param retrySeconds how long an event is retried before it counts as undelivered; at least 1
   */
  public record Webhook(String url, long retrySeconds) {}
}
