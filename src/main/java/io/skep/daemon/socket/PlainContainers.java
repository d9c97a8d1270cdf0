package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.host.HostSockets;
import io.skep.api.access.AccessControl;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.model.Default;
import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.DockerSocketLabels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * Rewrites requests for plain containers (those that are not tasks) that mount Docker's socket.
 * They get a socket of the swarm's API instead (a "passed" socket), with their creator's rights.
 * {@code served} has all open API sockets, also those of tasks. {@code defaultsFormat} identifies
 * the release whose default behaviours the swarm has adopted.
 */
record PlainContainers(
    Supplier<HostSockets> host,
    ServedSockets served,
    PassedSockets passed,
    IntSupplier defaultsFormat) {
  private static final ByteString SOURCE_LABEL_PREFIX =
      ByteString.fromString(SocketSources.SOURCE_LABEL_PREFIX);
  private static final String ROLE_IGNORED_WARNING =
      DockerSocketLabels.ROLE
          + " limits only services; this container has the rights of its creator";

  CompletionStage<ApiResponse> handleCreate(ApiRequest request, Handler next) {
    if (request.body().isEmpty() || !(request.json() instanceof ObjectNode container)) {
      return next.handle(request);
    }
    // A task may also name its own socket, whose real path it sees by inspecting itself.
    Set<Path> callerSockets = served.pathsOf(request.principal());
    Predicate<String> isSocket =
        socketMatcher()
            .or(source -> callerSockets.stream().anyMatch(path -> isSamePath(source, path)));
    if (SocketSources.bindSources(container).stream().noneMatch(isSocket)) {
      return next.handle(request);
    }
    // Replace only if a label asks for it, the client is a task, or the swarm has this default.
    if (!container.path("Labels").has(DockerSocketLabels.SOCKET)
        && !Default.PLAIN_SOCKETS.isAdoptedIn(defaultsFormat.getAsInt())
        && !request.principal().isTask()) {
      return next.handle(request);
    }
    if (wantsEngine(container)) {
      Path engine = host.get().engine();
      if (engine != null) {
        SocketSources.replace(
            container, isSocket.and(source -> !isSamePath(source, engine)), engine::toString);
      }
      return next.handle(request.withBody(Json.line(container)));
    }
    SocketOwner owner = ownerOf(request);
    CompletionStage<ApiResponse> created =
        passed.withSocket(
            owner,
            socket -> {
              owner.writeLabels(SocketSources.replace(container, isSocket, socket::toString));
              return next.handle(request.withBody(Json.line(container)));
            });
    return container.path("Labels").has(DockerSocketLabels.ROLE)
        ? created.thenApply(
            response ->
                transform(
                    response, body -> body.withArrayProperty("Warnings").add(ROLE_IGNORED_WARNING)))
        : created;
  }

  /** Restores the originally requested mount sources in an inspect or list response. */
  ApiResponse restoreSources(ApiResponse response) {
    if (!(response.body() instanceof ApiResponse.InMemory(ByteString bytes))
        || !bytes.containsSlice(SOURCE_LABEL_PREFIX)) {
      return response;
    }
    Predicate<String> isSocket = socketMatcher();
    return transform(response, container -> SocketSources.restoreSources(container, isSocket));
  }

  /** Matches passed sockets too, so that a copied container gets the rights of its copier. */
  private Predicate<String> socketMatcher() {
    HostSockets hostSockets = host.get();
    return source -> hostSockets.isDockerSocket(source) || SocketOwner.isPassedSocket(source);
  }

  private static boolean isSamePath(String source, Path socket) {
    return SocketPaths.same(source, socket.toString());
  }

  private static boolean wantsEngine(JsonNode container) {
    String value = container.path("Labels").path(DockerSocketLabels.SOCKET).asText("swarm");
    if (!value.equals("swarm") && !value.equals("engine")) {
      throw new ApiException(
          400, DockerSocketLabels.SOCKET + ": " + value + " (expected: swarm or engine)");
    }
    return value.equals("engine");
  }

  private SocketOwner ownerOf(ApiRequest request) {
    return request.principal().isTask()
        ? served
            .ownerOf(request.principal())
            .orElseThrow(() -> new ApiException(403, "authorization denied: the task has ended"))
        : new SocketOwner(
            request.principal(),
            null,
            request.headers().value(AccessControl.CREDENTIAL_HEADER).orElse(""));
  }

  /** Applies a change to the JSON object, or to each object, of a successful response. */
  private static ApiResponse transform(ApiResponse response, Consumer<ObjectNode> change) {
    if (response.status() >= 300
        || !(response.body() instanceof ApiResponse.InMemory(ByteString bytes))) {
      return response;
    }
    try {
      JsonNode body = Json.tree(bytes);
      for (JsonNode each : body.isArray() ? body : List.of(body)) {
        if (each instanceof ObjectNode object) {
          change.accept(object);
        }
      }
      return ApiResponse.json(response.status(), body);
    } catch (IOException malformed) {
      throw new UncheckedIOException("the engine's answer is no JSON", malformed);
    }
  }
}
