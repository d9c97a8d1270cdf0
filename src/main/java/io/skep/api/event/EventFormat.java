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
 * The wire format of the {@code docker events} stream. {@code stripsLegacyFields} removes the
 * fields that API 1.52 dropped, for an engine that is too old to do so itself.
 */
record EventFormat(String contentType, boolean stripsLegacyFields) {

  private static final String JSON = "application/json";
  private static final String JSON_LINES = "application/jsonl";
  private static final String NDJSON = "application/x-ndjson";
  private static final String JSON_SEQ = "application/json-seq";
  private static final ByteString RECORD_SEPARATOR = ByteString.fromString("\u001e");
  private static final List<String> LEGACY_FIELDS = List.of("status", "id", "from");

  /** Chooses the format by the client's API version and the newest that the engine supports. */
  static EventFormat of(Headers request, ApiVersion clientVersion, ApiVersion engineVersion) {
    if (!clientVersion.atLeast(1, 52)) {
      return new EventFormat(JSON, false);
    }
    List<String> offers =
        clientVersion.atLeast(1, 53)
            ? List.of(JSON_LINES, NDJSON, JSON_SEQ)
            : List.of(NDJSON, JSON_SEQ);
    return new EventFormat(negotiate(request, offers), !engineVersion.atLeast(1, 52));
  }

  /** Returns the offer with the highest {@code Accept} weight; the first if none is accepted. */
  private static String negotiate(Headers request, List<String> offers) {
    List<String> ranges =
        request
            .values("Accept")
            .flatMap(value -> Stream.of(value.toLowerCase(Locale.ROOT).split(",", -1)))
            .toList();
    String best = offers.getFirst();
    double bestWeight = 0;
    for (String offer : offers) {
      for (String range : ranges) {
        double weight = weight(range, offer);
        if (weight > bestWeight) {
          bestWeight = weight;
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

  ByteString adaptEngineLine(ByteString line) {
    if (!stripsLegacyFields) {
      return line;
    }
    try {
      JsonNode event = Json.tree(line);
      return event instanceof ObjectNode object ? Json.line(object.remove(LEGACY_FIELDS)) : line;
    } catch (IOException malformed) {
      throw new UncheckedIOException("an event of the engine is no JSON", malformed);
    }
  }

  ByteString frame(ByteString line) {
    return contentType.equals(JSON_SEQ) ? RECORD_SEPARATOR.concat(line) : line;
  }
}
