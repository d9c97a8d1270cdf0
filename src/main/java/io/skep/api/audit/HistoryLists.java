package io.skep.api.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Builds JSON responses with a list that is read lazily from the event history. A large list is
 * streamed at the client's pace, so that it need not fit in memory.
 *
 * @param reader runs tasks that read from disk
 */
public record HistoryLists(Executor reader) {
  private static final Optional<String> JSON = Optional.of("application/json");
  private static final ByteString COMMA = ByteString.fromString(",");
  private static final long LARGE = 8 << 20;

  /** Returns a response with a JSON array; reads from disk. */
  ApiResponse array(Iterator<? extends JsonNode> elements) {
    return answer(ByteString.fromString("["), elements, ByteString.fromString("]\n"));
  }

  /** Returns a response with the object, and the array as its last field; reads from disk. */
  public ApiResponse within(
      ObjectNode object, String field, Iterator<? extends JsonNode> elements) {
    ByteString end = ByteString.fromString("]}\n");
    object.putArray(field);
    return answer(Json.line(object).dropRight(end.size()), elements, end);
  }

  private ApiResponse answer(
      ByteString start, Iterator<? extends JsonNode> elements, ByteString end) {
    List<ByteString> pieces = new ArrayList<>(List.of(start));
    for (long bytes = 0; bytes <= LARGE && elements.hasNext(); bytes += pieces.getLast().size()) {
      ByteString element = encoded(elements.next());
      pieces.add(pieces.size() == 1 ? element : COMMA.concat(element));
    }
    if (!elements.hasNext()) {
      ByteString all = pieces.stream().reduce(ByteString.emptyByteString(), ByteString::concat);
      return new ApiResponse(200, JSON, List.of(), new ApiResponse.Whole(all.concat(end)));
    }
    return ApiResponse.stream(
        200, JSON, Source.from(pieces).concat(rest(elements)).concat(Source.single(end)));
  }

  private Source<ByteString, ?> rest(Iterator<? extends JsonNode> elements) {
    return Source.unfoldAsync(
        elements,
        rest ->
            CompletableFuture.supplyAsync(
                () ->
                    rest.hasNext()
                        ? Optional.of(Pair.create(rest, COMMA.concat(encoded(rest.next()))))
                        : Optional.empty(),
                reader));
  }

  private static ByteString encoded(JsonNode element) {
    return Json.line(element).dropRight(1);
  }
}
