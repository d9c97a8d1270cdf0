package io.skep.api.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.AsOf;
import io.skep.audit.history.EventTypes;
import io.skep.audit.webhook.SigningKey;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.entity.subscription.SubscriptionSpec.Webhook;
import io.skep.model.input.MomentText;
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
 * A request to create a subscription to events.
 *
 * @param after the event or time after which delivery starts; empty for new events only
 * @param key signs the requests to the webhook; empty if there is no webhook
 */
record SubscriptionRequest(SubscriptionSpec spec, Optional<When> after, Optional<SigningKey> key) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}");
  private static final long RETRY_SECONDS = 3_600;
  private static final long MOST_RETRY_SECONDS = 7L * 24 * 3_600;

  /** Reads and checks the body; throws {@link ApiException} 400 if a field is wrong. */
  static SubscriptionRequest read(JsonNode sent, Instant now, SecureRandom random) {
    String name = sent.path("name").asText();
    require(NAME.matcher(name).matches(), "name", name, "1 to 64 of a-z, A-Z, 0-9, _, . and -");
    EventSelection events =
        new EventSelection(
            text(sent, "service"),
            text(sent, "principal"),
            types(sent.path("types")),
            sent.path("commands").asBoolean());
    JsonNode webhook = sent.path("webhook");
    Optional<When> after = sent.has("after") ? Optional.of(after(sent, now)) : Optional.empty();
    return webhook.isObject()
        ? new SubscriptionRequest(
            new SubscriptionSpec(name, events, webhook(webhook)),
            after,
            Optional.of(key(webhook, random)))
        : new SubscriptionRequest(
            new SubscriptionSpec(name, events, null), after, Optional.empty());
  }

  private static When after(JsonNode sent, Instant now) {
    String text = sent.path("after").textValue();
    return text == null
        ? new When.Event(number(sent, "after", 0, 0, Long.MAX_VALUE))
        : new MomentText(now, ZoneOffset.UTC)
            .parse(text)
            .orElseThrow(() -> AsOf.unreadable("after", text));
  }

  private static @Nullable List<String> types(JsonNode sent) {
    List<String> types = new ArrayList<>();
    sent.forEach(type -> types.add(type.asText()));
    try {
      var _ = new EventTypes(Set.copyOf(types));
      return types.isEmpty() ? null : types;
    } catch (IllegalArgumentException unknown) {
      throw new ApiException(400, String.valueOf(unknown.getMessage()));
    }
  }

  private static Webhook webhook(JsonNode sent) {
    String url = sent.path("url").asText();
    require(isWebAddress(url), "url", url, "http://HOST/... or https://HOST/..., without a user");
    return new Webhook(url, number(sent, "retrySeconds", RETRY_SECONDS, 1, MOST_RETRY_SECONDS));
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

  private static SigningKey key(JsonNode sent, SecureRandom random) {
    String secret = text(sent, "secret");
    try {
      return secret == null ? SigningKey.create(random) : SigningKey.parse(secret);
    } catch (IllegalArgumentException wrong) {
      throw new ApiException(400, String.valueOf(wrong.getMessage()));
    }
  }

  private static @Nullable String text(JsonNode sent, String field) {
    String text = sent.path(field).asText("");
    return text.isEmpty() ? null : text;
  }

  private static long number(JsonNode sent, String field, long missing, long least, long most) {
    if (!sent.has(field)) {
      return missing;
    }
    JsonNode value = sent.path(field);
    long number = value.canConvertToLong() ? value.asLong() : -1;
    require(
        number >= least && number <= most,
        field,
        value.toString(),
        "from " + least + " to " + most);
    return number;
  }

  private static void require(boolean holds, String field, String value, String expected) {
    if (!holds) {
      throw new ApiException(400, field + ": " + value + " (expected: " + expected + ")");
    }
  }
}
