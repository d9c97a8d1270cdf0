package io.skep.api.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/** Reads a request's whole body within the size limits, reserving memory for it as it arrives. */
record RequestBody(Limits limits, ClientQuotas.Reservation memory) {
  private static final int TOO_LARGE = 413;
  private static final int INITIAL_BUFFER_BYTES = 4096;

  /** Each byte is in memory four times: raw, in a JSON tree, in a Java record and in an event. */
  private static final long MEMORY_PER_BYTE = 4;

  /** The memory that a JSON value takes in a tree and in a record, besides its text. */
  private static final long MEMORY_PER_VALUE = 128;

  private static final byte[] CONTINUE_RESPONSE =
      "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final JsonFactory JSON = new JsonFactory();

  /** Throws {@link ApiException} at a limit; the rest of the body may be unread then. */
  ByteString read(RequestHead head, MessageInput input, Duplex client) throws IOException {
    BodyFraming framing = BodyFraming.of(head);
    if (framing.equals(BodyFraming.NONE)) {
      return ByteString.emptyByteString();
    }
    if (framing instanceof BodyFraming.Length(long bytes)) {
      requireWithinLimit(bytes);
    }
    if (head.headers().hasToken("Expect", "100-continue")) {
      client.write(CONTINUE_RESPONSE);
    }
    ByteArrayOutputStream buffer = new ByteArrayOutputStream(INITIAL_BUFFER_BYTES);
    input.decodeBody(framing, chunk -> append(buffer, chunk));
    byte[] body = buffer.toByteArray();
    long values = countValues(body);
    limits
        .check(Limit.JSON_VALUES, "values in the JSON", values)
        .ifPresent(
            excess -> {
              throw new ApiException(TOO_LARGE, excess.message());
            });
    memory.reserve(values * MEMORY_PER_VALUE);
    return ByteString.fromArrayUnsafe(body);
  }

  private void append(ByteArrayOutputStream buffer, ByteBuffer chunk) {
    requireWithinLimit((long) buffer.size() + chunk.remaining());
    memory.reserve(chunk.remaining() * MEMORY_PER_BYTE);
    byte[] bytes = new byte[chunk.remaining()];
    chunk.get(bytes);
    buffer.writeBytes(bytes);
  }

  private void requireWithinLimit(long bytes) {
    if (bytes > limits.max(Limit.REQUEST_BYTES)) {
      throw tooLarge(limits, bytes);
    }
  }

  /** The error for a body that is too large; its message starts like Docker's. */
  static ApiException tooLarge(Limits limits, long bytes) {
    return new ApiException(
        TOO_LARGE,
        "http: request body too large: "
            + limits.exceeded(Limit.REQUEST_BYTES, "bytes", bytes).message());
  }

  /** Counts the JSON values in the body and checks its nesting depth, without building a tree. */
  private long countValues(byte[] body) {
    long values = 0;
    int depth = 0;
    try (JsonParser parser = JSON.createParser(body)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        values += token.isStructStart() || token.isScalarValue() ? 1 : 0;
        if (depth > limits.max(Limit.JSON_DEPTH)) {
          throw new ApiException(
              400, limits.exceeded(Limit.JSON_DEPTH, "depth of the JSON", depth).message());
        }
        if (depth == 0) {
          break;
        }
      }
      return values;
    } catch (IOException noJson) {
      return values; // A handler that expects JSON reports the syntax error.
    }
  }
}
