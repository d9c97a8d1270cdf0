package io.skep.api.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * The wire format of the {@code docker events} stream.
 *
 * @param bare whether to remove the fields that API 1.52 dropped from the engine's events, because
 *     the engine is too old to do so itself
 */
record EventForm(String contentType, boolean bare) {

  private static final String PLAIN = "application/json";
  private static final String LINES = "application/jsonl";
  private static final String LINES_OF_52 = "application/x-ndjson";
  private static final String SEQUENCE = "application/json-seq";
  private static final ByteString RECORD = ByteString.fromString("\u001e");
  private static final List<String> GIVEN_UP = List.of("status", "id", "from");

  /** Chooses the format by the client's API version and the newest that the engine supports. */
  static EventForm of(Headers request, ApiVersion asked, ApiVersion engine) {
    if (!asked.atLeast(1, 52)) {
      return new EventForm(PLAIN, false);
    }
    List<String> offers =
        asked.atLeast(1, 53)
            ? List.of(LINES, LINES_OF_52, SEQUENCE)
            : List.of(LINES_OF_52, SEQUENCE);
    return new EventForm(accepted(request, offers), !engine.atLeast(1, 52));
  }

  /** Returns the offer with the highest {@code Accept} weight; the first if none is accepted. */
  private static String accepted(Headers request, List<String> offers) {
    List<String> ranges =
        request
            .values("Accept")
            .flatMap(value -> Stream.of(value.toLowerCase(Locale.ROOT).split(",", -1)))
            .toList();
    String best = offers.getFirst();
    double liked = 0;
    for (String offer : offers) {
      for (String range : ranges) {
        double weight = weight(range, offer);
        if (weight > liked) {
          liked = weight;
          best = offer;
        }
      }
    }
    return best;
  }

  /** The {@code q} value of a media range if it names this type, else 0. */
  private static double weight(String range, String offer) {
    List<String> parts = Stream.of(range.split(";", -1)).map(String::strip).toList();
    return !parts.getFirst().equals(offer)
        ? 0
        : parts.stream()
            .filter(part -> part.matches("q=[01](\\.[0-9]{0,3})?"))
            .mapToDouble(part -> Double.parseDouble(part.substring(2)))
            .findFirst()
            .orElse(1);
  }

  ByteString engines(ByteString line) {
    if (!bare) {
      return line;
    }
    try {
      JsonNode event = Json.tree(line);
      return event instanceof ObjectNode object ? Json.line(object.remove(GIVEN_UP)) : line;
    } catch (IOException malformed) {
      throw new UncheckedIOException("an event of the engine is no JSON", malformed);
    }
  }

  ByteString written(ByteString line) {
    return contentType.equals(SEQUENCE) ? RECORD.concat(line) : line;
  }
}
