package io.skep.api.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.AsOf;
import io.skep.audit.history.EventTypes;
import io.skep.audit.webhook.SigningKey;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.entity.subscription.SubscriptionSpec.Webhook;
import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request to create a subscription to events. Delivery starts {@code after} an event or a time,
 * or else with new events. The {@code key} signs the requests to the webhook, if there is one.
 */
record SubscriptionRequest(SubscriptionSpec spec, Optional<When> after, Optional<SigningKey> key) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}");
  private static final long DEFAULT_RETRY_SECONDS = 3_600;
  private static final long MAX_RETRY_SECONDS = 7L * 24 * 3_600;

  /** Reads and checks the body; throws {@link ApiException} 400 if a field is wrong. */
  static SubscriptionRequest read(JsonNode json, Instant now, SecureRandom random) {
    String name = json.path("name").asText();
    require(NAME.matcher(name).matches(), "name", name, "1 to 64 of a-z, A-Z, 0-9, _, . and -");
    EventSelection events =
        new EventSelection(
            text(json, "service"),
            text(json, "principal"),
            types(json.path("types")),
            json.path("commands").asBoolean()); // only events that users caused directly
    JsonNode webhook = json.path("webhook");
    Optional<When> after =
        json.has("after") ? Optional.of(parseAfter(json, now)) : Optional.empty();
    return webhook.isObject()
        ? new SubscriptionRequest(
            new SubscriptionSpec(name, events, webhook(webhook)),
            after,
            Optional.of(key(webhook, random)))
        : new SubscriptionRequest(
            new SubscriptionSpec(name, events, null), after, Optional.empty());
  }

  /** Parses the field {@code after}: a number is an event index, and a string is a time. */
  private static When parseAfter(JsonNode json, Instant now) {
    String text = json.path("after").textValue();
    return text == null
        ? new When.Event(number(json, "after", 0, 0, Long.MAX_VALUE))
        : new MomentParser(now, ZoneOffset.UTC)
            .parse(text)
            .orElseThrow(() -> AsOf.parseError("after", text));
  }

  private static @Nullable List<String> types(JsonNode json) {
    List<String> types = new ArrayList<>();
    json.forEach(type -> types.add(type.asText()));
    try {
      var _ = new EventTypes(Set.copyOf(types)); // throws for an unknown type
      return types.isEmpty() ? null : types;
    } catch (IllegalArgumentException unknown) {
      throw new ApiException(400, String.valueOf(unknown.getMessage()));
    }
  }

  private static Webhook webhook(JsonNode json) {
    String url = json.path("url").asText();
    require(isWebAddress(url), "url", url, "http://HOST/... or https://HOST/..., without a user");
    return new Webhook(
        url, number(json, "retrySeconds", DEFAULT_RETRY_SECONDS, 1, MAX_RETRY_SECONDS));
  }

  private static boolean isWebAddress(String text) {
    try {
      URI url = URI.create(text);
      return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
          && url.getHost() != null
          && url.getUserInfo() == null;
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  private static SigningKey key(JsonNode json, SecureRandom random) {
    String secret = text(json, "secret");
    try {
      return secret == null ? SigningKey.generate(random) : SigningKey.parse(secret);
    } catch (IllegalArgumentException wrong) {
      throw new ApiException(400, String.valueOf(wrong.getMessage()));
    }
  }

  private static @Nullable String text(JsonNode json, String field) {
    String text = json.path(field).asText("");
    return text.isEmpty() ? null : text;
  }

  private static long number(JsonNode json, String field, long defaultValue, long min, long max) {
    if (!json.has(field)) {
      return defaultValue;
    }
    JsonNode value = json.path(field);
    long number = value.canConvertToLong() ? value.asLong() : -1;
    require(number >= min && number <= max, field, value.toString(), "from " + min + " to " + max);
    return number;
  }

  private static void require(boolean valid, String field, String value, String expected) {
    if (!valid) {
      throw new ApiException(400, field + ": " + value + " (expected: " + expected + ")");
    }
  }
}
