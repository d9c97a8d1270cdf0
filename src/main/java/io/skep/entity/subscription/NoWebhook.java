package io.skep.entity.subscription;

import io.skep.model.Rejection;

/** Rejects a command that needs a webhook, because the named subscription has none. */
public record NoWebhook(String name) implements Rejection {
  @Override
  public String message() {
    return "subscription " + name + " has no webhook";
  }
}
