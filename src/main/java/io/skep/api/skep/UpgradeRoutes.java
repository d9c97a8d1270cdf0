package io.skep.api.skep;

import io.skep.api.ErrorResponses;
import io.skep.api.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.model.Release;
import io.skep.state.UpgradeStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /skep/v1/upgrade}: the versions of all nodes, and the step after which none can go back.
 */
final class UpgradeRoutes {
  private final Gate gate;

  UpgradeRoutes(Gate gate) {
    this.gate = gate;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/upgrade", gate.viewing(this::status))
        .post("/skep/v1/upgrade/finish", gate.viewing(this::finish));
  }

  private CompletionStage<ApiResponse> status(ApiRequest request) {
    return CompletableFuture.completedFuture(
        ApiResponse.json(200, UpgradeStatus.of(gate.manager().view().current())));
  }

  /** Checks before the leader is asked, which may be of a release without this route. */
  private CompletionStage<ApiResponse> finish(ApiRequest request) {
    List<String> behind = UpgradeStatus.of(gate.manager().view().current()).behind();
    if (!behind.isEmpty()) {
      throw new ApiException(
          409,
          "not upgraded yet: %s (expected: Skep %s on all nodes; remove those that are gone)"
              .formatted(String.join(", ", behind), Release.CURRENT.version()));
    }
    return gate.leading(this::raise).handle(request);
  }

  private CompletionStage<ApiResponse> raise(ApiRequest request) {
    return gate.manager()
        .commands()
        .cluster(
            new ClusterCommand.FinishUpgrade(Release.CURRENT.format()),
            ErrorResponses.meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenCompose(done -> status(request));
  }
}
