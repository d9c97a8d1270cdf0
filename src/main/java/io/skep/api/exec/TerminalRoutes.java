package io.skep.api.exec;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.Router;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an exec with a TTY for browsers, which cannot hijack a connection as Docker's client does:
 * the output is one long response, and the input arrives in separate requests.
 */
public final class TerminalRoutes {
  private static final String PATH = "/skep/v1/exec/{id}/";
  private static final byte[] START_BODY = "{\"Tty\":true}".getBytes(StandardCharsets.US_ASCII);

  /** Ctrl-C and Ctrl-D, sent on disconnect because the engine would leave the shell running. */
  private static final byte[] HANG_UP_KEYS = {3, 4};

  private static final Logger LOG = LoggerFactory.getLogger(TerminalRoutes.class);

  private final Map<String, Duplex> openTerminals = new ConcurrentHashMap<>();
  private final TaskProxy tasks;
  private final Executor blockingExecutor;

  public TerminalRoutes(TaskProxy tasks, Executor blockingExecutor) {
    this.tasks = tasks;
    this.blockingExecutor = blockingExecutor;
  }

  public void addTo(Router.Builder routes) {
    routes
        .post(
            PATH + "terminal",
            request -> CompletableFuture.supplyAsync(() -> start(request), blockingExecutor))
        .post(
            PATH + "input",
            request -> CompletableFuture.supplyAsync(() -> sendInput(request), blockingExecutor));
  }

  private EngineUpstream engineOfExec(ApiRequest request) {
    String id = request.variable("id");
    return tasks
        .engines()
        .of(
            tasks
                .findExec(request.principal(), id)
                .orElseThrow(() -> new ApiException(404, "No such exec instance: " + id))
                .node());
  }

  private ApiResponse start(ApiRequest request) {
    String id = request.variable("id");
    EngineUpstream engine = engineOfExec(request);
    try {
      Duplex terminal = engine.open();
      MessageInput output = upgrade(terminal, id);
      openTerminals.put(id, terminal);
      return ApiResponse.stream(
          200,
          Optional.of("application/octet-stream"),
          Source.unfoldAsync(
                  output,
                  input ->
                      CompletableFuture.supplyAsync(
                          () -> readChunk(input).map(bytes -> Pair.create(input, bytes)),
                          blockingExecutor))
              .watchTermination(
                  (_, done) ->
                      done.whenCompleteAsync(
                          (end, failure) -> hangUp(id, terminal), blockingExecutor)));
    } catch (IOException e) {
      throw engine.unreachableError(e);
    }
  }

  private static MessageInput upgrade(Duplex terminal, String id) throws IOException {
    Headers headers =
        Headers.NONE
            .with("Host", "docker")
            .with("Connection", "Upgrade")
            .with("Upgrade", "tcp")
            .with("Content-Type", "application/json")
            .with("Content-Length", Integer.toString(START_BODY.length));
    try {
      terminal.write(
          new RequestHead("POST", "/exec/" + id + "/start", "HTTP/1.1", headers).bytes());
      terminal.write(START_BODY);
      MessageInput output = new MessageInput(terminal);
      int status = output.readResponseHead().status();
      if (status != 101) {
        throw new ApiException(409, "the engine refuses to start the exec, with status " + status);
      }
      return output;
    } catch (IOException | ApiException e) {
      terminal.close();
      throw e;
    }
  }

  private static Optional<ByteString> readChunk(MessageInput output) {
    try {
      return output.readSome().map(ByteString::fromByteBuffer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void hangUp(String id, Duplex terminal) {
    openTerminals.remove(id, terminal);
    try (terminal) {
      for (byte key : HANG_UP_KEYS) {
        terminal.write(new byte[] {key});
        LockSupport.parkNanos(Duration.ofMillis(200).toNanos()); // Ctrl-C flushes the TTY's input.
      }
    } catch (IOException e) {
      LOG.debug("exec {} has ended by itself", id, e);
    }
  }

  private ApiResponse sendInput(ApiRequest request) {
    EngineUpstream engine = engineOfExec(request);
    Duplex terminal = openTerminals.get(request.variable("id"));
    if (terminal == null) {
      throw new ApiException(409, "the terminal is not open");
    }
    try {
      terminal.write(request.body().toArrayUnsafe());
      return ApiResponse.empty(204);
    } catch (IOException e) {
      throw engine.unreachableError(e);
    }
  }
}
