package io.skep.api.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.Json;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.api.proxy.EngineClient;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * The container of a one-off task ({@code skep run}) on its node's Docker Engine. Blocks, and
 * throws {@link ApiException} if the engine refuses or cannot be reached.
 */
record RunContainer(EngineUpstream engine, boolean isLocal, String name) {
  /** The engine cannot disable detach keys, and its default would swallow Ctrl-P in editors. */
  private static final String UNLIKELY_DETACH_KEYS = "ctrl-%5E,ctrl-%40,ctrl-%5E,ctrl-%40,ctrl-_";

  /** A connection that the engine has upgraded to a raw stream. */
  record Attached(Duplex connection, MessageInput bytes) {}

  Attached attachOutput() {
    return attach("stdout=1&stderr=1");
  }

  /** Uses a separate connection, which breaks if the command exits before reading all input. */
  Duplex attachInput() {
    return attach("stdin=1&detachKeys=" + UNLIKELY_DETACH_KEYS).connection();
  }

  private Attached attach(String query) {
    Headers headers =
        Headers.NONE.with("Host", "docker").with("Connection", "Upgrade").with("Upgrade", "tcp");
    try {
      Duplex connection = engine.open();
      try {
        connection.write(
            new RequestHead("POST", path("attach?stream=1&" + query), "HTTP/1.1", headers).bytes());
        MessageInput bytes = new MessageInput(connection);
        int status = bytes.readResponseHead().status();
        if (status != 101) {
          throw new ApiException(409, "the engine refuses to attach, with status " + status);
        }
        return new Attached(connection, bytes);
      } catch (IOException | ApiException e) {
        connection.close();
        throw e;
      }
    } catch (IOException e) {
      throw engine.unreachableError(e);
    }
  }

  /** Returns when the container exited, by its node's clock; empty if it has not exited. */
  Optional<Instant> endedAt() {
    try {
      JsonNode state = Json.tree(call("GET", "json")).path("State");
      return Set.of("created", "running", "paused").contains(state.path("Status").asText())
          ? Optional.empty()
          : Optional.of(Instant.parse(state.path("FinishedAt").asText()));
    } catch (IOException | DateTimeParseException e) {
      throw engine.unreachableError(e);
    }
  }

  void resize(List<Long> rowsAndColumns) {
    var _ =
        call("POST", "resize?h=" + rowsAndColumns.getFirst() + "&w=" + rowsAndColumns.getLast());
  }

  void signal(String signal) {
    var _ = call("POST", "kill?signal=" + signal);
  }

  private ByteString call(String method, String operation) {
    EngineClient.Response response =
        EngineClient.call(engine, method, path(operation), ByteString.emptyByteString());
    if (response.head().status() >= 300) {
      throw new ApiException(409, "the engine refuses: " + response.body().utf8String().strip());
    }
    return response.body();
  }

  private String path(String operation) {
    return "/containers/" + name + "/" + operation;
  }
}
