package io.skep.api.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import org.apache.pekko.util.ByteString;

/** Writes JSON as Go's encoder does: on one line that ends with a newline. */
public final class Json {

  private static final ByteString NEWLINE = ByteString.fromString("\n");

  private Json() {}

  /** Encodes a value, followed by a newline. */
  public static ByteString line(Object value) {
    try {
      return ByteString.fromArrayUnsafe(PlainJson.MAPPER.writeValueAsBytes(value)).concat(NEWLINE);
    } catch (JsonProcessingException unwritable) {
      throw new IllegalStateException("no JSON form: " + value.getClass().getName(), unwritable);
    }
  }

  public static ObjectNode object() {
    return PlainJson.MAPPER.createObjectNode();
  }

  /** Parses a JSON value; throws if the bytes are not JSON. */
  public static JsonNode tree(ByteString bytes) throws IOException {
    return PlainJson.MAPPER.readTree(bytes.toArrayUnsafe());
  }
}
