package io.skep.api.audit;

import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.http.message.Headers;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.eventtree.Export;
import io.skep.audit.eventtree.SignedTree;
import io.skep.audit.eventtree.TreeUnavailableException;
import io.skep.audit.proof.TilePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code /skep/v1/proof/...}, the event log as a Merkle tree in the C2SP {@code tlog-tiles} format,
 * and {@code GET /skep/v1/export}.
 *
 * <p>Responses include all events acknowledged before the request. Without a leader they include
 * the events that this manager has, because an export is needed most when the swarm is broken.
 */
public final class ProofRoutes {
  private static final String PREFIX = "/skep/v1/proof/";
  private static final Duration TREE_BUILD_TIMEOUT = Duration.ofSeconds(10);

  private final ManagerGate gate;
  private final Supplier<Optional<EventTree>> tree; // empty unless this node is a manager
  private final Executor diskExecutor;

  public ProofRoutes(
      SwarmLifecycle lifecycle, Supplier<Optional<EventTree>> tree, Executor diskExecutor) {
    this.gate = new ManagerGate(lifecycle);
    this.tree = tree;
    this.diskExecutor = diskExecutor;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get(PREFIX + "key", request -> readAsync(() -> text(tree().verifierKey() + "\n")))
        .get(
            PREFIX + "checkpoint",
            withSignedTree((request, signedTree) -> text(signedTree.checkpoint())))
        .get(
            PREFIX + "add-checkpoint",
            withSignedTree(
                (request, signedTree) ->
                    text(signedTree.witnessRequest(number("old", request.query().text("old"))))))
        .get(
            PREFIX + "events/{index}",
            withSignedTree(
                (request, signedTree) ->
                    text(signedTree.inclusionProof(number("index", request.variable("index"))))))
        .get(PREFIX + "tile/entries/{tile*}", tileHandler((request, path) -> tree().entries(path)))
        .get(
            PREFIX + "tile/{level}/{tile*}",
            tileHandler((request, path) -> tree().tile(level(request.variable("level")), path)))
        .get(
            "/skep/v1/export",
            withSignedTree((request, signedTree) -> export(signedTree.export())));
  }

  private EventTree tree() {
    return tree.get().orElseThrow(gate::notManagerError);
  }

  private Handler withSignedTree(BiFunction<ApiRequest, SignedTree, ApiResponse> respond) {
    return request ->
        gate.upToDate(request)
            .exceptionally(withoutLeader -> null)
            .thenCompose(ignored -> readAsync(() -> respond.apply(request, signedTree())));
  }

  private SignedTree signedTree() {
    try {
      return tree().awaitSigned(TREE_BUILD_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "this manager is stopping");
    }
  }

  private Handler tileHandler(BiFunction<ApiRequest, TilePath, Optional<byte[]>> findTile) {
    return request ->
        readAsync(
            () -> {
              TilePath path = TilePath.parse(request.variable("tile"));
              byte[] bytes =
                  findTile
                      .apply(request, path)
                      .orElseThrow(() -> new ApiException(404, "the tree has no tile " + path));
              return new ApiResponse(
                  200,
                  Optional.of("application/octet-stream"),
                  List.of(new Headers.Header("Cache-Control", "max-age=31536000, immutable")),
                  new ApiResponse.InMemory(ByteString.fromArrayUnsafe(bytes)));
            });
  }

  private CompletionStage<ApiResponse> readAsync(Supplier<ApiResponse> respond) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return respond.get();
          } catch (IllegalArgumentException e) {
            throw new ApiException(400, String.valueOf(e.getMessage()));
          } catch (TreeUnavailableException e) {
            throw new ApiException(503, String.valueOf(e.getMessage()));
          }
        },
        diskExecutor);
  }

  private static ApiResponse text(String text) {
    return ApiResponse.text(200, text).with("Cache-Control", "no-cache");
  }

  private ApiResponse export(Export export) {
    return ApiResponse.stream(
        200,
        Optional.of("application/gzip"),
        Source.unfoldAsync(
            export,
            remaining ->
                CompletableFuture.supplyAsync(
                    () ->
                        remaining
                            .next()
                            .map(
                                bytes -> Pair.create(remaining, ByteString.fromArrayUnsafe(bytes))),
                    diskExecutor)));
  }

  private static int level(String text) {
    if (!text.matches("[0-9]|[1-5][0-9]|6[0-3]")) {
      throw new IllegalArgumentException("level: " + text + " (expected: 0 to 63)");
    }
    return Integer.parseInt(text);
  }

  private static long number(String name, String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new IllegalArgumentException(name + ": '" + text + "' (expected: a number)");
    }
    return Long.parseLong(text);
  }
}
