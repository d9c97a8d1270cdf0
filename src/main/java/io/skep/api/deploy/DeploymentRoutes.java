package io.skep.api.deploy;

import io.skep.access.HistoryVisibility;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.api.inventory.ImageQueries;
import io.skep.api.output.OutputRoutes;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.DeploymentCommand.CancelDeployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Lists, shows and cancels deployments (rollouts of a stack). A view is the swarm's state. */
public record DeploymentRoutes(ManagerGate gate, Executor diskExecutor) {
  private static final String PATH = "/skep/v1/deployments";

  public Router.Builder addTo(Router.Builder routes) {
    // Shows or deletes the saved log lines of the service that made the deployment fail.
    new OutputRoutes(gate, diskExecutor).addTo(routes, PATH + "/{id}/output", this::failedService);
    return routes
        .get(PATH, gate.consistentRead(gate.withView(this::list)))
        .get(PATH + "/{id}", gate.consistentRead(gate.withView(this::inspect)))
        .post(PATH + "/{id}/cancel", gate.onLeader(this::cancel));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> viewSupplier) {
    SwarmView view = viewSupplier.get();
    Deployments all = view.shared().deployments();
    HistoryVisibility visibility = ClientVisibility.of(request);
    String stack = request.query().text("stack");
    return CompletableFuture.completedStage(
        ApiResponse.json(
            200,
            all
                .newestFirst(
                    each ->
                        visibility.canSee(each.accessScope())
                            && (stack.isEmpty() || stack.equals(each.spec().stack())))
                .stream()
                .map(id -> DeploymentJson.summary(view, id, all.get(id).orElseThrow()))
                .toList()));
  }

  private FoundDeployment find(SwarmView view, ApiRequest request) {
    return FoundDeployment.named(
        gate.activeSwarm().history(), view, ClientVisibility.of(request), request.variable("id"));
  }

  private CompletionStage<ApiResponse> inspect(
      ApiRequest request, Supplier<SwarmView> viewSupplier) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = viewSupplier.get();
    // Nodes are asked about image transfers in progress, unless a stale or past state is wanted.
    boolean mayQueryNodes =
        !ManagerGate.acceptsStale(request.headers())
            && AsOf.of(request.query(), request.headers()).isEmpty();
    return CompletableFuture.supplyAsync(() -> find(view, request), diskExecutor)
        .thenCompose(
            found ->
                (ImageSteps.pending(found.value()).isEmpty() || !mayQueryNodes
                        ? CompletableFuture.completedStage(List.<ImageQueries.Transfer>of())
                        : new ImageQueries(swarm, request.principal()).transfers())
                    .thenApplyAsync(
                        transfers ->
                            ApiResponse.json(
                                200,
                                DeploymentJson.withImages(
                                    DeploymentJson.details(
                                        view,
                                        found,
                                        gate.effectiveTime(request, view),
                                        swarm.limits()),
                                    view,
                                    found.value(),
                                    transfers)),
                        diskExecutor));
  }

  private ServiceId failedService(SwarmView view, ApiRequest request) {
    FoundDeployment found = find(view, request);
    return Optional.ofNullable(found.value().failure())
        .map(DeploymentFailed::service)
        .orElseThrow(
            () -> new ApiException(404, "no service has failed in the deployment " + found.id()));
  }

  private CompletionStage<ApiResponse> cancel(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    DeployBody body = DeployBody.of(request.jsonOrEmpty(), DeployBody.CANCEL_FIELDS);
    String message = body.text("message");
    CancelDeployment command =
        new CancelDeployment(
            "cancelled by "
                + new DisplayNames(view).principal(request.principal())
                + (message.isEmpty() ? "" : ": " + message),
            body.flag("rollback", true));
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.DEPLOYMENT,
        request.variable("id"),
        () ->
            CompletableFuture.supplyAsync(() -> find(view, request).id(), diskExecutor)
                .thenCompose(
                    id ->
                        swarm
                            .commands()
                            .deployment(id, command, ErrorResponses.commandMeta(request))
                            .thenAccept(ErrorResponses::requireDone)
                            .thenApply(_ -> ApiResponse.json(202, Map.of("id", id.value())))));
  }
}
