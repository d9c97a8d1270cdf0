package io.skep.api.json;

import io.skep.api.http.ApiResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Creates responses from objects that are already encoded as JSON. */
public final class JsonResponses {
  private static final Optional<String> JSON = Optional.of("application/json");

  /** Lists with more objects or bytes than these limits are streamed. */
  private static final int MAX_BUFFERED_OBJECTS = 20_000;

  private static final long MAX_BUFFERED_BYTES = 8 << 20;
  private static final long CHUNK_BYTES = 128 << 10;

  private JsonResponses() {}

  /** Whether the list is so long that it is streamed, however small its objects are. */
  public static boolean isStreamed(List<?> objects) {
    return objects.size() > MAX_BUFFERED_OBJECTS;
  }

  /** A response with an array. A long array is encoded incrementally, as the client reads it. */
  public static <T> ApiResponse array(List<T> objects, Function<T, byte[]> json) {
    List<byte[]> encoded = new ArrayList<>();
    for (long bytes = 0;
        !isStreamed(objects) && bytes <= MAX_BUFFERED_BYTES;
        bytes += encoded.getLast().length) {
      if (encoded.size() == objects.size()) {
        return array(encoded);
      }
      encoded.add(json.apply(objects.get(encoded.size())));
    }
    return ApiResponse.stream(
        200,
        JSON,
        Source.from(objects)
            .map(each -> ByteString.fromArrayUnsafe(json.apply(each)))
            .intersperse(
                ByteString.fromString("["),
                ByteString.fromString(","),
                ByteString.fromString("]\n"))
            .groupedWeighted(CHUNK_BYTES, part -> (long) part.size())
            .map(parts -> parts.stream().reduce(ByteString.emptyByteString(), ByteString::concat)));
  }

  /** A response with one object, followed by a newline, as Go's encoder writes it. */
  public static ApiResponse one(byte[] object) {
    byte[] line = new byte[object.length + 1];
    System.arraycopy(object, 0, line, 0, object.length);
    line[object.length] = '\n';
    return buffered(line);
  }

  /** A response with an array of objects, followed by a newline, as Go's encoder writes it. */
  public static ApiResponse array(List<byte[]> objects) {
    int size = 3 + Math.max(0, objects.size() - 1);
    for (byte[] object : objects) {
      size += object.length;
    }
    byte[] encoded = new byte[size];
    int at = 0;
    encoded[at++] = '[';
    for (byte[] object : objects) {
      if (at > 1) {
        encoded[at++] = ',';
      }
      System.arraycopy(object, 0, encoded, at, object.length);
      at += object.length;
    }
    encoded[at++] = ']';
    encoded[at] = '\n';
    return buffered(encoded);
  }

  private static ApiResponse buffered(byte[] bytes) {
    return new ApiResponse(
        200, JSON, List.of(), new ApiResponse.InMemory(ByteString.fromArrayUnsafe(bytes)));
  }
}
