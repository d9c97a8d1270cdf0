package io.skep.api.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.Questions;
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
import io.skep.model.display.Masking;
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
 * (the changes to make), checks it against the nodes, and forecasts where the tasks would run.
 */
public final class DeployRoutes {
  private final Gate gate;
  private final Idempotency keyed;

  /** A draft before the node checks, and the fingerprint of the plan that the client confirmed. */
  private record Drafted(
      SwarmView view, NodeChecks checks, Optional<StackImages> images, String shown) {}

  private record Planned(Draft draft, DeploymentForecast.Outcome outcome) {}

  public DeployRoutes(Gate gate, Idempotency keyed) {
    this.gate = gate;
    this.keyed = keyed;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .post(
            "/skep/v1/stacks/{id}/deploy", planning(request -> planned(request, this::parseStack)))
        .post("/skep/v1/stacks/{id}/stop", handler(Operation.STOP))
        .post("/skep/v1/stacks/{id}/start", handler(Operation.START))
        .post("/skep/v1/stacks/{id}/restart", handler(Operation.RESTART))
        .post(
            "/skep/v1/deployments/{id}/undo",
            planning(request -> planned(request, DeployRoutes::parseUndo)));
  }

  private Drafter parseStack(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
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

  /** Stop, start and restart keep images, logins and volumes, so they query no node or registry. */
  private Handler handler(Operation operation) {
    return planning(
        request -> {
          ActiveSwarm swarm = gate.manager();
          return swarm
              .questions()
              .answer(
                  Questions.Kind.PLANS,
                  request,
                  () -> {
                    Drafter drafter =
                        request.attachment() instanceof Drafter authorized
                            ? authorized
                            : Drafts.ofOperation(
                                operation, request.variable("id"), request.jsonOrEmpty());
                    Drafted drafted = drafted(swarm, request, drafter);
                    return forecast(swarm, request, drafted, drafted.checks().draft());
                  });
        });
  }

  private Handler planning(Function<ApiRequest, CompletionStage<Planned>> planner) {
    Handler tried =
        gate.reading(
            request ->
                planner
                    .apply(request)
                    .thenApply(planned -> ApiResponse.json(200, json(request, planned))));
    Handler real =
        gate.leading(
            keyed.once(
                request ->
                    Mutations.run(
                        gate.manager(),
                        request,
                        EntityKind.DEPLOYMENT,
                        request.variable("id"),
                        () ->
                            planner
                                .apply(request)
                                .thenCompose(planned -> start(request, planned)))));
    return request -> {
      // A misspelt dry run must not deploy.
      if (!Stream.of(request.rawQuery().split("&", -1))
          .allMatch(each -> each.matches("|(dryRun|reveal)=.+"))) {
        throw new ApiException(
            400,
            "query: %s (expected: dryRun=true or reveal=true; options are in the body)"
                .formatted(request.rawQuery()));
      }
      return (request.isDryRun() ? tried : real).handle(request);
    };
  }

  /** Builds the plan in stages, so that no planning thread is blocked while the nodes respond. */
  private CompletionStage<Planned> planned(
      ApiRequest request, Function<ApiRequest, Drafter> parser) {
    ActiveSwarm swarm = gate.manager();
    Questions threads = swarm.questions();
    CompletionStage<Drafter> surveyed =
        request.attachment() instanceof Drafter authorized
            ? CompletableFuture.completedStage(authorized)
            : threads
                .answer(Questions.Kind.PLANS, request, () -> parser.apply(request))
                .thenCompose(drafter -> drafter.withImageSurvey(swarm, request));
    return surveyed
        .thenCompose(
            drafter ->
                threads.answer(
                    Questions.Kind.PLANS, request, () -> drafted(swarm, request, drafter)))
        .thenCompose(
            drafted ->
                answers(request, drafted)
                    .thenCompose(
                        answers ->
                            threads.answer(
                                Questions.Kind.PLANS,
                                request,
                                () ->
                                    forecast(
                                        swarm,
                                        request,
                                        drafted,
                                        drafted.checks().completed(answers)))))
        .thenCompose(planned -> withKeptImages(swarm, request, planned))
        .thenCompose(
            planned ->
                DraftLogins.working(swarm, planned.draft())
                    .thenApply(draft -> new Planned(draft, planned.outcome())));
  }

  /** Queries the nodes, except for a dry run that accepts stale data, which must need no leader. */
  private CompletionStage<Inventories> answers(ApiRequest request, Drafted drafted) {
    return request.isDryRun() && Gate.takesStale(request.headers())
        ? CompletableFuture.completedStage(
            new Inventories(
                Map.of(),
                drafted.view().nodes().keySet().stream()
                    .collect(Collectors.toMap(id -> id, _ -> "this plan may be outdated")),
                Set.of()))
        : new NodeInventories(gate).ask(request.principal(), drafted.checks().query());
  }

  /** Refuses a plan that goes back to pinned images that no node has any more. */
  private static CompletionStage<Planned> withKeptImages(
      ActiveSwarm swarm, ApiRequest request, Planned planned) {
    EarlierImages images = new EarlierImages(planned.draft());
    if (!planned.outcome().refusals().isEmpty()
        || images.names().isEmpty()
        || (request.isDryRun() && Gate.takesStale(request.headers()))) {
      return CompletableFuture.completedStage(planned);
    }
    return new ImageSurvey(swarm, request.principal())
        .find(images.names(), images.nodes())
        .thenApply(images::refusals)
        .thenApply(
            refusals ->
                refusals.isEmpty()
                    ? planned
                    : new Planned(
                        planned.draft(),
                        new DeploymentForecast.Outcome(Map.of(), Map.of(), refusals, false)));
  }

  private static Drafted drafted(ActiveSwarm swarm, ApiRequest request, Drafter drafter) {
    SwarmView view = swarm.view().current();
    Draft draft = drafter.draft(swarm, view, ErrorResponses.meta(request));
    DeploymentRules.againstStart(view, draft.spec().stack())
        .ifPresent(
            why -> {
              throw new ApiException(ErrorResponses.of(why).status(), why.message());
            });
    requireSame(AuthorizedDraft.fingerprint(request), draft);
    DeployBody body = new DeployBody(request.jsonOrEmpty());
    NodeChecks checks =
        new NodeChecks(
            draft, body.origin(), body.flag("takeOver", false), AuthorizedDraft.hidden(request));
    return new Drafted(view, checks, drafter.images(), body.text("plan"));
  }

  private static Planned forecast(
      ActiveSwarm swarm, ApiRequest request, Drafted drafted, Draft checked) {
    requireSame(drafted.shown(), checked);
    Draft draft = drafted.images().map(images -> images.completed(checked)).orElse(checked);
    return new Planned(
        draft,
        draft.problems().isEmpty() && draft.changes().any()
            ? DeploymentForecast.of(
                drafted.view(),
                draft.started(),
                ErrorResponses.meta(request),
                swarm.questions().effort(request))
            : new DeploymentForecast.Outcome(
                Map.of(), Map.of(), draft.problems(), draft.problems().isEmpty()));
  }

  private static void requireSame(String seen, Draft draft) {
    if (!seen.isEmpty() && !seen.equals(draft.fingerprint())) {
      throw new ApiException(
          409,
          "stack %s has changed since the plan was made, and nothing was done; repeat the command"
              .formatted(draft.spec().stack()));
    }
  }

  private static ObjectNode json(ApiRequest request, Planned planned) {
    return ApprovalHeader.announced(
        request,
        new DraftJson(planned.draft(), Masking.unless(request.query().flag("reveal")))
            .json(planned.outcome()));
  }

  private CompletionStage<ApiResponse> start(ApiRequest request, Planned planned) {
    if (!planned.outcome().refusals().isEmpty()) {
      throw new ApiException(
          400, "nothing was changed: " + String.join("; ", planned.outcome().refusals()));
    }
    ObjectNode answer = new DraftJson(planned.draft(), Masking.ON).addRemarks(Json.object());
    if (!planned.draft().changes().any()) {
      return CompletableFuture.completedStage(ApiResponse.json(200, answer));
    }
    ActiveSwarm swarm = gate.manager();
    DeploymentId id = new DeploymentId(swarm.ids().next());
    return swarm
        .commands()
        .deployment(
            id,
            new StartDeployment(ImageSteps.addTo(planned.draft().started(), planned.outcome())),
            ErrorResponses.meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.json(202, answer.put("id", id.value())));
  }
}
