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
 * Builds JSON responses with a list that is read lazily from the event history on disk. A large
 * list is streamed as fast as the client reads it, so that it need not fit in memory.
 */
public record HistoryLists(Executor diskExecutor) {
  private static final Optional<String> JSON = Optional.of("application/json");
  private static final ByteString COMMA = ByteString.fromString(",");
  private static final long MAX_BUFFERED_BYTES = 8 << 20;

  /** Returns a response with a JSON array; reads from disk. */
  ApiResponse array(Iterator<? extends JsonNode> elements) {
    return respond(ByteString.fromString("["), elements, ByteString.fromString("]\n"));
  }

  /** Returns a response with the object, and the array as its last field; reads from disk. */
  public ApiResponse objectWithArray(
      ObjectNode object, String field, Iterator<? extends JsonNode> elements) {
    ByteString suffix = ByteString.fromString("]}\n");
    object.putArray(field);
    return respond(Json.line(object).dropRight(suffix.size()), elements, suffix);
  }

  private ApiResponse respond(
      ByteString prefix, Iterator<? extends JsonNode> elements, ByteString suffix) {
    List<ByteString> chunks = new ArrayList<>(List.of(prefix));
    for (long bytes = 0;
        bytes <= MAX_BUFFERED_BYTES && elements.hasNext();
        bytes += chunks.getLast().size()) {
      ByteString element = encode(elements.next());
      chunks.add(chunks.size() == 1 ? element : COMMA.concat(element));
    }
    if (!elements.hasNext()) {
      ByteString all = chunks.stream().reduce(ByteString.emptyByteString(), ByteString::concat);
      return new ApiResponse(200, JSON, List.of(), new ApiResponse.InMemory(all.concat(suffix)));
    }
    return ApiResponse.stream(
        200,
        JSON,
        Source.from(chunks).concat(streamRemaining(elements)).concat(Source.single(suffix)));
  }

  private Source<ByteString, ?> streamRemaining(Iterator<? extends JsonNode> elements) {
    return Source.unfoldAsync(
        elements,
        remaining ->
            CompletableFuture.supplyAsync(
                () ->
                    remaining.hasNext()
                        ? Optional.of(
                            Pair.create(remaining, COMMA.concat(encode(remaining.next()))))
                        : Optional.empty(),
                diskExecutor));
  }

  private static ByteString encode(JsonNode element) {
    return Json.line(element).dropRight(1);
  }
}
