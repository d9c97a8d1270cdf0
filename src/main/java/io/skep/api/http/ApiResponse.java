package io.skep.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.api.http.message.Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The response to an API request; {@code headers} are added to those that all responses have. */
public record ApiResponse(
    int status, Optional<String> contentType, List<Headers.Header> headers, Body body) {

  private static final Optional<String> JSON = Optional.of("application/json");

  public ApiResponse {
    headers = List.copyOf(headers);
  }

  public sealed interface Body {}

  public record InMemory(ByteString bytes) implements Body {}

  /**
   * A streaming body; each element is flushed immediately. The stream is cancelled when the client
   * disconnects. If it fails, the connection is cut, so that the client notices the truncation.
   */
  public record Streamed(Source<ByteString, ?> bytes) implements Body {}

  public static ApiResponse json(int status, Object value) {
    return new ApiResponse(status, JSON, List.of(), new InMemory(Json.line(value)));
  }

  public static ApiResponse empty(int status) {
    return new ApiResponse(
        status, Optional.empty(), List.of(), new InMemory(ByteString.emptyByteString()));
  }

  /** An error response in Docker's format: {@code {"message": ...}}. */
  public static ApiResponse error(int status, String message) {
    return json(status, JsonNodeFactory.instance.objectNode().put("message", message));
  }

  public static ApiResponse text(int status, String text) {
    return new ApiResponse(
        status,
        Optional.of("text/plain; charset=utf-8"),
        List.of(),
        new InMemory(ByteString.fromArray(text.getBytes(StandardCharsets.UTF_8))));
  }

  public static ApiResponse stream(
      int status, Optional<String> contentType, Source<ByteString, ?> bytes) {
    return new ApiResponse(status, contentType, List.of(), new Streamed(bytes));
  }

  public ApiResponse with(String name, String value) {
    List<Headers.Header> more = new ArrayList<>(headers);
    more.add(new Headers.Header(name, value));
    return new ApiResponse(status, contentType, more, body);
  }
}
