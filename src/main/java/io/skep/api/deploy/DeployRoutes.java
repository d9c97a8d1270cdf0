package io.skep.api.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.inventory.NodeInventories;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.command.admission.DeploymentRules;
import io.skep.entity.deployment.DeploymentCommand.StartDeployment;
import io.skep.entity.deployment.Operation;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.model.inventory.Inventories;
import io.skep.orchestrator.deploy.DeploymentForecast;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.EarlierImages;
import io.skep.orchestrator.deploy.draft.NodeChecks;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The routes that start a deployment, or return its plan as a dry run. Planning computes a draft
 * (the changes to make) from a view (the swarm's state), checks it against the nodes' inventories
 * (what exists on their hosts), and forecasts where the tasks would run. A {@link Drafter} is the
 * parsed request; the authorization filter may have attached one already. A draft's fingerprint
 * must match the one that was authorized, and the one that the client confirmed.
 */
public final class DeployRoutes {
  private final ManagerGate gate; // routes requests to the leader
  private final Idempotency idempotency;

  private record PendingDraft(
      SwarmView view,
      NodeChecks checks,
      Optional<StackImages> images,
      String confirmedFingerprint) {}

  private record Plan(Draft draft, DeploymentForecast.Outcome outcome) {}

  public DeployRoutes(ManagerGate gate, Idempotency idempotency) {
    this.gate = gate;
    this.idempotency = idempotency;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .post(
            "/skep/v1/stacks/{id}/deploy",
            planHandler(request -> buildPlan(request, this::parseStack)))
        .post("/skep/v1/stacks/{id}/stop", operationHandler(Operation.STOP))
        .post("/skep/v1/stacks/{id}/start", operationHandler(Operation.START))
        .post("/skep/v1/stacks/{id}/restart", operationHandler(Operation.RESTART))
        .post(
            "/skep/v1/deployments/{id}/undo",
            planHandler(request -> buildPlan(request, DeployRoutes::parseUndo)));
  }

  private Drafter parseStack(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    return Drafts.ofStack(
        swarm,
        swarm.view().current(),
        request.variable("id"),
        request.jsonOrEmpty(),
        (services, service) -> AuthorizedDraft.imageRights(request, services, service));
  }

  private static Drafter parseUndo(ApiRequest request) {
    return Drafts.ofUndo(request.variable("id"), request.jsonOrEmpty());
  }

  /** Stop, start and restart change no image or volume, so they query no node or registry. */
  private Handler operationHandler(Operation operation) {
    return planHandler(
        request -> {
          ActiveSwarm swarm = gate.activeSwarm();
          return swarm
              .queryPools()
              .submit(
                  QueryPools.Kind.PLANS,
                  request,
                  () -> {
                    Drafter drafter =
                        request.attachment() instanceof Drafter authorized
                            ? authorized
                            : Drafts.ofOperation(
                                operation, request.variable("id"), request.jsonOrEmpty());
                    PendingDraft pending = createDraft(swarm, request, drafter);
                    return forecast(swarm, request, pending, pending.checks().draft());
                  });
        });
  }

  private Handler planHandler(Function<ApiRequest, CompletionStage<Plan>> planner) {
    Handler dryRun =
        gate.consistentRead(
            request ->
                planner
                    .apply(request)
                    .thenApply(plan -> ApiResponse.json(200, json(request, plan))));
    Handler deploy =
        gate.onLeader(
            idempotency.oncePerKey(
                request ->
                    Mutations.runAudited(
                        gate.activeSwarm(),
                        request,
                        EntityKind.DEPLOYMENT,
                        request.variable("id"),
                        () -> planner.apply(request).thenCompose(plan -> start(request, plan)))));
    return request -> {
      // A misspelt dry run must not deploy.
      if (!Stream.of(request.rawQuery().split("&", -1))
          .allMatch(each -> each.matches("|(dryRun|reveal)=.+"))) {
        throw new ApiException(
            400,
            "query: %s (expected: dryRun=true or reveal=true; options are in the body)"
                .formatted(request.rawQuery()));
      }
      return (request.isDryRun() ? dryRun : deploy).handle(request);
    };
  }

  /** Builds the plan in stages, so that no planning thread is blocked while the nodes respond. */
  private CompletionStage<Plan> buildPlan(
      ApiRequest request, Function<ApiRequest, Drafter> parser) {
    ActiveSwarm swarm = gate.activeSwarm();
    QueryPools threads = swarm.queryPools();
    CompletionStage<Drafter> withImageFacts =
        request.attachment() instanceof Drafter authorized
            ? CompletableFuture.completedStage(authorized)
            : threads
                .submit(QueryPools.Kind.PLANS, request, () -> parser.apply(request))
                .thenCompose(drafter -> drafter.withImageSurvey(swarm, request));
    return withImageFacts
        .thenCompose(
            drafter ->
                threads.submit(
                    QueryPools.Kind.PLANS, request, () -> createDraft(swarm, request, drafter)))
        .thenCompose(
            pending ->
                queryInventories(request, pending)
                    .thenCompose(
                        inventories ->
                            threads.submit(
                                QueryPools.Kind.PLANS,
                                request,
                                () ->
                                    forecast(
                                        swarm,
                                        request,
                                        pending,
                                        pending.checks().completeDraft(inventories)))))
        .thenCompose(plan -> checkPinnedImages(swarm, request, plan))
        .thenCompose(
            plan ->
                DraftLogins.withWorkingLogins(swarm, plan.draft())
                    .thenApply(draft -> new Plan(draft, plan.outcome())));
  }

  /** Queries the nodes, except for a dry run that accepts stale data, which must need no leader. */
  private CompletionStage<Inventories> queryInventories(ApiRequest request, PendingDraft pending) {
    return request.isDryRun() && ManagerGate.acceptsStale(request.headers())
        ? CompletableFuture.completedStage(
            new Inventories(
                Map.of(),
                pending.view().nodes().keySet().stream()
                    .collect(Collectors.toMap(id -> id, _ -> "this plan may be outdated")),
                Set.of()))
        : new NodeInventories(gate).ask(request.principal(), pending.checks().query());
  }

  /** Refuses a plan that reverts to an image, pinned by its ID, that no node has any more. */
  private static CompletionStage<Plan> checkPinnedImages(
      ActiveSwarm swarm, ApiRequest request, Plan plan) {
    EarlierImages images = new EarlierImages(plan.draft());
    if (!plan.outcome().refusals().isEmpty()
        || images.imageNames().isEmpty()
        || (request.isDryRun() && ManagerGate.acceptsStale(request.headers()))) {
      return CompletableFuture.completedStage(plan);
    }
    return new ImageSurvey(swarm, request.principal())
        .findOnNodes(images.imageNames(), images.nodesToSearch())
        .thenApply(images::refusals)
        .thenApply(
            refusals ->
                refusals.isEmpty()
                    ? plan
                    : new Plan(
                        plan.draft(),
                        new DeploymentForecast.Outcome(Map.of(), Map.of(), refusals, false)));
  }

  private static PendingDraft createDraft(ActiveSwarm swarm, ApiRequest request, Drafter drafter) {
    SwarmView view = swarm.view().current();
    Draft draft = drafter.draft(swarm, view, ErrorResponses.commandMeta(request));
    DeploymentRules.checkStart(view, draft.spec().stack())
        .ifPresent(
            rejection -> {
              throw new ApiException(ErrorResponses.of(rejection).status(), rejection.message());
            });
    requireFingerprint(AuthorizedDraft.fingerprint(request), draft);
    DeployBody body = new DeployBody(request.jsonOrEmpty());
    NodeChecks checks =
        new NodeChecks(
            // The origin is the client's Compose project; "takeOver" replaces its containers.
            draft,
            body.origin(),
            body.flag("takeOver", false),
            AuthorizedDraft.hiddenFromClient(request));
    return new PendingDraft(view, checks, drafter.images(), body.text("plan"));
  }

  private static Plan forecast(
      ActiveSwarm swarm, ApiRequest request, PendingDraft pending, Draft checked) {
    requireFingerprint(pending.confirmedFingerprint(), checked);
    Draft draft = pending.images().map(images -> images.addFindings(checked)).orElse(checked);
    return new Plan(
        draft,
        draft.problems().isEmpty() && draft.changes().hasChanges()
            ? DeploymentForecast.of(
                pending.view(),
                draft.startEvent(),
                ErrorResponses.commandMeta(request),
                swarm.queryPools().planBudget(request))
            : new DeploymentForecast.Outcome(
                Map.of(), Map.of(), draft.problems(), draft.problems().isEmpty()));
  }

  private static void requireFingerprint(String expected, Draft draft) {
    if (!expected.isEmpty() && !expected.equals(draft.fingerprint())) {
      throw new ApiException(
          409,
          "stack %s has changed since the plan was made, and nothing was done; repeat the command"
              .formatted(draft.spec().stack()));
    }
  }

  private static ObjectNode json(ApiRequest request, Plan plan) {
    return ApprovalHeader.markIfApprovalNeeded(
        request,
        new DraftJson(plan.draft(), SecretMasking.unlessRevealed(request.query().flag("reveal")))
            .json(plan.outcome()));
  }

  private CompletionStage<ApiResponse> start(ApiRequest request, Plan plan) {
    if (!plan.outcome().refusals().isEmpty()) {
      throw new ApiException(
          400, "nothing was changed: " + String.join("; ", plan.outcome().refusals()));
    }
    ObjectNode response = new DraftJson(plan.draft(), SecretMasking.ON).addWarnings(Json.object());
    if (!plan.draft().changes().hasChanges()) {
      return CompletableFuture.completedStage(ApiResponse.json(200, response));
    }
    ActiveSwarm swarm = gate.activeSwarm();
    DeploymentId id = new DeploymentId(swarm.ids().next());
    return swarm
        .commands()
        .deployment(
            id,
            new StartDeployment(ImageSteps.addTo(plan.draft().startEvent(), plan.outcome())),
            ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.json(202, response.put("id", id.value())));
  }
}
