package io.skep.transport;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Reads and writes the JSON bodies of the port on which nodes call each other. Unknown fields are
 * ignored, since the peer may run another version.
 */
public final class ControlJson {
  /** Strings may have any length, because {@link ControlSettings#maxBody} limits the body. */
  private static final StreamReadConstraints UNLIMITED_STRINGS =
      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build();

  private static final ObjectMapper MAPPER =
      new ObjectMapper(JsonFactory.builder().streamReadConstraints(UNLIMITED_STRINGS).build())
          .registerModule(new Jdk8Module())
          .registerModule(new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private ControlJson() {}

  public static ByteString write(Object value) {
    try {
      return ByteString.fromArrayUnsafe(MAPPER.writeValueAsBytes(value));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "cannot be encoded as JSON: " + value.getClass().getName(), e);
    }
  }

  /** Parses a value; throws {@link ControlException} with status 400 if the JSON is not valid. */
  public static <T> T read(ByteString bytes, Class<T> type) {
    try {
      T value = MAPPER.readValue(bytes.toArrayUnsafe(), type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      throw new ControlException(400, "not a " + type.getSimpleName() + ": " + e.getMessage());
    }
    throw new ControlException(400, "null (expected: a " + type.getSimpleName() + ")");
  }

  public static HttpEntity.Strict entity(Object value) {
    return HttpEntities.create(ContentTypes.APPLICATION_JSON, write(value));
  }

  public static HttpResponse ok(Object value) {
    return HttpResponse.create().withEntity(entity(value));
  }

  /** An error response, which {@link ControlClient} turns into a {@link ControlException}. */
  public static HttpResponse error(int status, String message) {
    return HttpResponse.create().withStatus(status).withEntity(entity(Map.of("message", message)));
  }

  /** Returns the message of an error response, or the whole body if it has another format. */
  static String message(ByteString body) {
    try {
      return MAPPER.readTree(body.toArrayUnsafe()).path("message").asText(body.utf8String());
    } catch (IOException notJson) {
      return body.utf8String();
    }
  }
}
