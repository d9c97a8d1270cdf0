package io.skep.api.subscription;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.Progress;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionSpec.Webhook;
import io.skep.entity.subscription.Undelivered;
import io.skep.model.SubscriptionId;

/** Encodes event subscriptions as JSON, without the secrets of their webhooks. */
final class SubscriptionJson {
  private SubscriptionJson() {}

  /** {@code cursor} is the index up to which the subscriber has received all events. */
  static ObjectNode of(SubscriptionId id, Subscription subscription, long cursor) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("id", id.value())
        .put("name", subscription.name())
        .put("createdAt", subscription.createdAt().toString());
    add(json, subscription.spec().events());
    json.put("cursor", cursor);
    Webhook webhook = subscription.spec().webhook();
    if (webhook != null) {
      json.putObject("webhook")
          .put("url", webhook.url())
          .put("retrySeconds", webhook.retrySeconds());
      add(json, subscription.progress());
    }
    return json;
  }

  private static void add(ObjectNode json, EventSelection events) {
    if (events.service() != null) {
      json.put("service", events.service());
    }
    if (events.principal() != null) {
      json.put("principal", events.principal());
    }
    if (events.types() != null) {
      events.types().forEach(json.putArray("types")::add);
    }
    if (events.commands()) { // only what users did themselves
      json.put("commands", true);
    }
  }

  private static void add(ObjectNode json, Progress progress) {
    if (progress.stopped() != null) { // why delivery has stopped
      json.put("stopped", progress.stopped());
    }
    json.put("redelivering", progress.redelivering()); // resending the undelivered events
    ArrayNode undelivered = json.putArray("undelivered");
    for (Undelivered each : progress.undelivered()) {
      undelivered
          .addObject()
          .put("index", each.index())
          .put("since", each.since().toString())
          .put("reason", each.reason());
    }
  }
}
