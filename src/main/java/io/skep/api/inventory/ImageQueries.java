package io.skep.api.inventory;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.image.PinnedImage;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.ImageCargo;
import io.skep.protocol.TransferProgress;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Queries nodes about their images, and the leader about image transfers between nodes. Works on
 * any manager, through the leader. The caller must have authorized its client to see the results.
 */
public record ImageQueries(ActiveSwarm swarm, Principal principal) {
  private static final String IMAGES_PATH = InternalRequest.PATH_PREFIX + "images";
  private static final String TRANSFERS_PATH = InternalRequest.PATH_PREFIX + "image-transfers";
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(20);

  public record NodeQuery(NodeId node, AgentQuestion question) {}

  /** The transfer of an image that is in no registry; {@code done} and {@code total} are bytes. */
  public record Transfer(PinnedImage image, NodeId from, NodeId to, long done, long total) {}

  private record Batch(List<NodeQuery> all) {}

  private record Answers(List<AgentAnswer> all) {}

  private record Transfers(List<Transfer> all) {}

  /** Adds the internal routes through which other managers query the leader. */
  public static void addTo(Router.Builder routes, ManagerGate gate) {
    routes.post(IMAGES_PATH, gate.onLeader(request -> queryAgents(gate.activeSwarm(), request)));
    routes.post(TRANSFERS_PATH, gate.onLeader(_ -> listTransfers(gate.activeSwarm())));
  }

  /** Returns an answer for each query, or an empty list if an older leader lacks the route. */
  public CompletionStage<List<AgentAnswer>> ask(List<NodeQuery> queries) {
    if (queries.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    return InternalRequest.call(
            swarm,
            principal,
            IMAGES_PATH,
            new Batch(queries),
            request -> queryAgents(swarm, request),
            Answers.class)
        .thenApply(Answers::all)
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof ApiException refusal && refusal.status() == 404
                    ? CompletableFuture.completedStage(List.of())
                    : CompletableFuture.failedStage(failure));
  }

  /** Returns the transfers in progress, or an empty list if the request to the leader fails. */
  public CompletionStage<List<Transfer>> transfers() {
    return InternalRequest.call(
            swarm,
            principal,
            TRANSFERS_PATH,
            new Batch(List.of()),
            _ -> listTransfers(swarm),
            Transfers.class)
        .thenApply(Transfers::all)
        .exceptionally(_ -> List.of());
  }

  private static CompletionStage<ApiResponse> listTransfers(ActiveSwarm swarm) {
    List<Transfer> transfers = new ArrayList<>();
    for (TransferProgress.Progress progress : swarm.progress().transfers()) {
      if (progress.cargo() instanceof ImageCargo(PinnedImage image)) {
        transfers.add(
            new Transfer(
                image,
                progress.from(),
                progress.to(),
                progress.doneBytes(),
                progress.totalBytes()));
      }
    }
    return CompletableFuture.completedStage(InternalRequest.response(new Transfers(transfers)));
  }

  private static CompletionStage<ApiResponse> queryAgents(ActiveSwarm swarm, ApiRequest request) {
    SwarmView view = swarm.view().current();
    List<CompletableFuture<AgentAnswer>> answers =
        InternalRequest.parseBody(request, Batch.class).all().stream()
            .map(
                query ->
                    view.node(query.node())
                        .map(Versioned::value)
                        .filter(node -> node.release().supports(Feature.IMAGE_SENDING))
                        .map(
                            _ ->
                                NodeInventories.askAgent(
                                    swarm, query.node(), query.question(), AGENT_TIMEOUT))
                        .orElse(
                            CompletableFuture.completedStage(
                                new AgentAnswer.Unable("it cannot be asked")))
                        .toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ ->
                InternalRequest.response(
                    new Answers(answers.stream().map(CompletableFuture::join).toList())));
  }
}
