package io.skep.agent.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.agent.docker.PluginConnection.Reply;
import io.skep.model.display.PlainText;
import io.skep.model.spec.validation.PayloadSpecs;
import io.skep.protocol.secret.SecretAnswer;
import io.skep.protocol.secret.SecretRequest;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes requests to secret provider plugins and parses their responses. Error messages quote only
 * the field {@code Err}, because any other part of a response might be the secret.
 */
final class SecretProviderJson {
  private static final int MAX_ERROR_LENGTH = 500;

  private SecretProviderJson() {}

  static byte[] encode(SecretRequest request) {
    return EngineApi.JSON.valueToTree(request).toString().getBytes(UTF_8);
  }

  /** Checks the response to {@code /Plugin.Activate}. */
  static void requireProvider(Reply reply) throws PluginException {
    if (field(requireSuccess(reply), "Implements")
        .valueStream()
        .noneMatch(each -> each.asText().equals("secretprovider"))) {
      throw new PluginException("is no secret provider (expected: it implements secretprovider)");
    }
  }

  /** Parses a {@code GetSecret} response. Ignores {@code DoNotReuse}, as no value is reused. */
  static SecretAnswer parseValue(Reply reply) throws PluginException {
    JsonNode value = field(requireSuccess(reply), "Value");
    byte[] bytes =
        decodeBase64(value)
            .orElseThrow(() -> new PluginException("sent a Value that is not base64"));
    if (bytes.length == 0 || bytes.length >= PayloadSpecs.SECRET_LIMIT_BYTES) {
      throw new PluginException(
          "sent %s (expected: from 1 to %d bytes)"
              .formatted(
                  bytes.length == 0 ? "no value" : "a value of " + bytes.length + " bytes",
                  PayloadSpecs.SECRET_LIMIT_BYTES - 1));
    }
    return new SecretAnswer.Value(Base64.getEncoder().encodeToString(bytes));
  }

  private static JsonNode requireSuccess(Reply reply) throws PluginException {
    JsonNode json = parseOrMissing(reply.body);
    JsonNode error = field(json, "Err");
    if (error.isTextual() && !error.asText().isEmpty()) {
      throw new PluginException("failed: " + sanitizeError(error.asText(), field(json, "Value")));
    }
    if (reply.status != 200) {
      throw new PluginException("answered with status " + reply.status + " and no Err");
    }
    if (!json.isObject()) {
      throw new PluginException("sent an answer that is no JSON object");
    }
    if (!isAbsent(error) && !error.isTextual()) {
      throw new PluginException("sent an Err that is no string");
    }
    return json;
  }

  private static JsonNode parseOrMissing(byte[] body) {
    try {
      return EngineApi.JSON.readTree(body);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** Looks up a field ignoring case, as Go, the protocol's language, does. */
  private static JsonNode field(JsonNode object, String name) {
    return object
        .propertyStream()
        .filter(each -> each.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static boolean isAbsent(JsonNode field) {
    return field.isMissingNode() || field.isNull();
  }

  private static Optional<byte[]> decodeBase64(JsonNode value) {
    if (!value.isTextual()) {
      return isAbsent(value) ? Optional.of(new byte[0]) : Optional.empty();
    }
    try {
      return Optional.of(Base64.getDecoder().decode(value.asText().replaceAll("[\r\n]", "")));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String sanitizeError(String error, JsonNode value) {
    String plaintext =
        decodeBase64(value).map(bytes -> new String(bytes, UTF_8).strip()).orElse("");
    String message = redact(redact(error, value.asText("")), plaintext).strip();
    return PlainText.line(
        message.codePointCount(0, message.length()) > MAX_ERROR_LENGTH
            ? message.substring(0, message.offsetByCodePoints(0, MAX_ERROR_LENGTH)) + "..."
            : message);
  }

  private static String redact(String text, String value) {
    return value.isEmpty() ? text : text.replace(value, "***");
  }
}
