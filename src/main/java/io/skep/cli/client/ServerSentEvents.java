package io.skep.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/**
 * Parses a stream of server-sent events (WHATWG HTML, section 9.2): blocks of {@code id:} and
 * {@code data:} lines, each followed by an empty line. An incomplete block at the end of the stream
 * is dropped.
 */
public final class ServerSentEvents {

  private ServerSentEvents() {}

  /** Passes each event's id and data to the consumer. Returns the last id seen, or "". */
  public static String read(InputStream stream, BiConsumer<String, String> consumer)
      throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
    String id = "";
    StringBuilder data = new StringBuilder();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      int colon = line.indexOf(':');
      String field = colon < 0 ? line : line.substring(0, colon);
      String value = colon < 0 ? "" : line.substring(colon + 1);
      value = value.startsWith(" ") ? value.substring(1) : value;
      if (line.isEmpty()) {
        if (!data.isEmpty()) {
          consumer.accept(id, data.substring(0, data.length() - 1));
          data.setLength(0);
        }
      } else if ("id".equals(field)) {
        id = value;
      } else if ("data".equals(field)) {
        data.append(value).append('\n');
      }
    }
    return id;
  }

  /** Parses an event's data as JSON; throws {@link CommandFailed} if it is malformed. */
  public static JsonNode json(String data) {
    try {
      return PlainJson.MAPPER.readTree(data);
    } catch (JsonProcessingException e) {
      throw new CommandFailed("not an event: " + data);
    }
  }
}
