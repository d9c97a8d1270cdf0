package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.HostSockets;
import io.skep.api.access.AccessControl;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.model.Default;
import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.SocketLabels;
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
 * They get a socket of the swarm's API instead, with the rights of the container's creator.
 */
record PlainContainers(
    Supplier<HostSockets> host, ServedSockets served, PassedSockets passed, IntSupplier defaults) {
  private static final ByteString ANY_LABEL = ByteString.fromString(SocketSources.WRITTEN);
  private static final String NO_ROLE =
      SocketLabels.ROLE + " limits only services; this container has the rights of its creator";

  CompletionStage<ApiResponse> create(ApiRequest request, Handler creation) {
    if (request.body().isEmpty() || !(request.json() instanceof ObjectNode container)) {
      return creation.handle(request);
    }
    // A task may also name its own socket, whose real path it sees by inspecting itself.
    Set<Path> own = served.pathsOf(request.principal());
    Predicate<String> isSocket =
        sockets().or(source -> own.stream().anyMatch(path -> isAt(source, path)));
    if (SocketSources.of(container).stream().noneMatch(isSocket)) {
      return creation.handle(request);
    }
    if (!container.path("Labels").has(SocketLabels.SOCKET)
        && !Default.PLAIN_SOCKETS.isIn(defaults.getAsInt())
        && !request.principal().isTask()) {
      return creation.handle(request);
    }
    if (wantsEngine(container)) {
      Path engine = host.get().engine();
      if (engine != null) {
        SocketSources.replace(
            container, isSocket.and(source -> !isAt(source, engine)), engine::toString);
      }
      return creation.handle(request.withBody(Json.line(container)));
    }
    Holder holder = holder(request);
    CompletionStage<ApiResponse> created =
        passed.lend(
            holder,
            socket -> {
              holder.label(SocketSources.replace(container, isSocket, socket::toString));
              return creation.handle(request.withBody(Json.line(container)));
            });
    return container.path("Labels").has(SocketLabels.ROLE)
        ? created.thenApply(
            answer -> changed(answer, body -> body.withArrayProperty("Warnings").add(NO_ROLE)))
        : created;
  }

  /** Restores the originally requested mount sources in an inspect or list response. */
  ApiResponse shown(ApiResponse answer) {
    if (!(answer.body() instanceof ApiResponse.Whole(ByteString bytes))
        || !bytes.containsSlice(ANY_LABEL)) {
      return answer;
    }
    Predicate<String> isSocket = sockets();
    return changed(answer, container -> SocketSources.showAsWritten(container, isSocket));
  }

  /** Matches passed sockets too, so that a copied container acts for whoever copied it. */
  private Predicate<String> sockets() {
    HostSockets now = host.get();
    return source -> now.isDockers(source) || Holder.isPassed(source);
  }

  private static boolean isAt(String source, Path socket) {
    return SocketPaths.same(source, socket.toString());
  }

  private static boolean wantsEngine(JsonNode container) {
    String value = container.path("Labels").path(SocketLabels.SOCKET).asText("swarm");
    if (!value.equals("swarm") && !value.equals("engine")) {
      throw new ApiException(
          400, SocketLabels.SOCKET + ": " + value + " (expected: swarm or engine)");
    }
    return value.equals("engine");
  }

  private Holder holder(ApiRequest request) {
    return request.principal().isTask()
        ? served
            .holder(request.principal())
            .orElseThrow(() -> new ApiException(403, "authorization denied: the task has ended"))
        : new Holder(
            request.principal(),
            null,
            request.headers().value(AccessControl.CREDENTIAL).orElse(""));
  }

  /** Applies a change to the JSON object, or to each object, of a successful response. */
  private static ApiResponse changed(ApiResponse answer, Consumer<ObjectNode> change) {
    if (answer.status() >= 300 || !(answer.body() instanceof ApiResponse.Whole(ByteString bytes))) {
      return answer;
    }
    try {
      JsonNode body = Json.tree(bytes);
      for (JsonNode each : body.isArray() ? body : List.of(body)) {
        if (each instanceof ObjectNode object) {
          change.accept(object);
        }
      }
      return ApiResponse.json(answer.status(), body);
    } catch (IOException malformed) {
      throw new UncheckedIOException("the engine's answer is no JSON", malformed);
    }
  }
}
