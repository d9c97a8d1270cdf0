package io.skep.api.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rights;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.service.ServiceChanges;
import io.skep.api.service.ServiceWarnings;
import io.skep.compose.ComposeRefused;
import io.skep.compose.ComposeStack;
import io.skep.compose.DeployedStack;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.display.PlainText;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.ProjectOrigin;
import io.skep.model.stack.StackReading;
import io.skep.model.stack.StackService;
import io.skep.orchestrator.deploy.draft.DeployedStacks;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.FormerObjects;
import io.skep.orchestrator.deploy.draft.ImageFacts;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.NodeChecks;
import io.skep.orchestrator.deploy.draft.OperationDraft;
import io.skep.orchestrator.deploy.draft.StackDraft;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.orchestrator.deploy.draft.UndoDraft;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads requests into drafts, for their handlers and for access control alike. May block. */
public final class Drafts {
  /** The header in which access control puts the fingerprint of what it has allowed. */
  public static final String JUDGED = "X-Judged-Plan";

  /** The header in which access control lists what the client may not know of the nodes. */
  public static final String HIDDEN = "X-Judged-Hidden";

  /** The header in which access control puts the {@link StackImages.Reach} of each service. */
  public static final String REACH = "X-Judged-Images";

  private static final List<StackImages.Reach> REACHES = List.of(StackImages.Reach.values());

  private Drafts() {}

  /**
   * Reads what a request says of its images; empty if its model is refused anyway.
   *
   * @param reach is given the services, and says for each how far the client's rights go
   */
  static Optional<StackImages> images(
      ActiveSwarm swarm,
      SwarmView view,
      String name,
      JsonNode json,
      BiFunction<List<StackService>, StackService, StackImages.Reach> reach) {
    DeployBody body = DeployBody.of(json, DeployBody.OF_DEPLOY);
    try {
      ComposeStack stack = converted(swarm, view, name, body);
      return Optional.of(
          new StackImages(
              view,
              stack.spec(),
              body.options(stack.reading().format()),
              body.imageHints(),
              service -> reach.apply(stack.spec().services(), service),
              ImageFacts.NONE));
    } catch (ComposeRefused refused) {
      return Optional.empty();
    }
  }

  private static ComposeStack converted(
      ActiveSwarm swarm, SwarmView view, String name, DeployBody body) {
    DeployedStack deployed = DeployedStacks.in(view, name, body.origin().node());
    ComposeStack.requirePortsWithin(swarm.limits(), body.json(), deployed);
    return ComposeStack.of(name, body.json(), deployed);
  }

  /** Returns the images of a request that these rights have, with the nodes' answers. Blocks. */
  public static Optional<StackImages> surveyed(
      ActiveSwarm swarm, SwarmView view, ApiRequest request, String name, Rights rights) {
    return ApiException.await(
        survey(
            swarm,
            request,
            images(
                swarm,
                view,
                name,
                request.jsonOrEmpty(),
                (_, service) -> StackImages.reach(view, service, rights))));
  }

  /** A dry run that accepts outdated data needs no leader, and so cannot ask the nodes. */
  static CompletionStage<Optional<StackImages>> survey(
      ActiveSwarm swarm, ApiRequest request, Optional<StackImages> images) {
    return images.isEmpty() || (request.isDryRun() && Gate.takesStale(request.headers()))
        ? CompletableFuture.completedStage(images)
        : new ImageSurvey(swarm, request.principal())
            .complete(images.get())
            .thenApply(Optional::of);
  }

  /** Returns the value of {@link #REACH}: a digit for each service. */
  public static String reach(StackImages images) {
    return images.stack().services().stream()
        .map(service -> String.valueOf(REACHES.indexOf(images.reach().apply(service))))
        .collect(Collectors.joining());
  }

  /** Reads {@link #REACH}, which only a client with all rights lacks. */
  static StackImages.Reach reach(ApiRequest request, List<StackService> all, StackService service) {
    String digits = request.headers().value(REACH).orElse("");
    return digits.matches("[012]{" + all.size() + "}")
        ? REACHES.get(digits.charAt(all.indexOf(service)) - '0')
        : digits.isEmpty() ? StackImages.Reach.PIN : StackImages.Reach.NOTHING;
  }

  /** Returns the project that a request takes over; empty if it takes none. */
  public static Optional<ProjectOrigin> takenOver(JsonNode json) {
    DeployBody body = new DeployBody(json);
    return body.flag("takeOver", false) ? Optional.of(body.origin()) : Optional.empty();
  }

  /** Returns what completes the draft of a request with the answers of the nodes. */
  static NodeChecks checks(Draft draft, ApiRequest request, JsonNode json) {
    String hidden = request.headers().value(HIDDEN).orElse("");
    return new NodeChecks(
        draft,
        new DeployBody(json).origin(),
        takenOver(json).isPresent(),
        Stream.of(NodeChecks.Hidden.values())
            .filter(each -> hidden.contains(each.name()))
            .collect(Collectors.toSet()));
  }

  /** Drafts the deployment of a Compose model. */
  public static Draft ofStack(
      ActiveSwarm swarm,
      SwarmView view,
      String name,
      JsonNode json,
      Optional<StackImages> images,
      Meta meta) {
    DeployBody body = DeployBody.of(json, DeployBody.OF_DEPLOY);
    DeploymentSpec spec = body.spec(view, name, null);
    try {
      ComposeStack stack = converted(swarm, view, name, body);
      StackOptions options =
          images.map(StackImages::pinned).orElseGet(() -> body.options(stack.reading().format()));
      Draft draft = StackDraft.of(view, spec, stack.spec(), options, tools(swarm, meta));
      List<String> warnings = new ArrayList<>(stack.warnings());
      for (ServiceStep step : draft.changes().services()) {
        failure(view, draft.changes(), step, meta.time()).ifPresent(warnings::add);
        Optional.ofNullable(step.to())
            .ifPresent(
                to ->
                    ServiceWarnings.in(draft.view(), swarm, to.spec())
                        .forEach(words -> warnings.add(step.name() + ": " + words)));
      }
      warnings.addAll(draft.warnings());
      Set<String> harmless = new HashSet<>(stack.reading().harmless());
      warnings.stream().filter(KeptImages::isNote).forEach(harmless::add);
      return new Draft(
          spec.readAs(stack.reading().format()),
          draft.changes(),
          draft.view(),
          draft.compared(),
          warnings,
          draft.problems(),
          new StackReading(stack.reading().format(), stack.reading().reason(), harmless));
    } catch (ComposeRefused refused) {
      return new Draft(
          spec,
          new StackChanges(List.of(), List.of(), List.of(), List.of()),
          view,
          List.of(),
          List.of(),
          refused.problems(),
          refused.reading().orElse(null));
    }
  }

  private static StackDraft.Tools tools(ActiveSwarm swarm, Meta meta) {
    return new StackDraft.Tools(
        swarm.secrets(),
        swarm.ids()::next,
        Drafts::checked,
        new FormerObjects(swarm.history()),
        meta);
  }

  /** A success must not pass for a sign that the services which it leaves alone are well. */
  private static Optional<String> failure(
      SwarmView view, StackChanges changes, ServiceStep step, Instant now) {
    return Optional.of(step)
        .filter(
            it ->
                !it.changes()
                    && !changes.providesFor(view.service(it.id()).orElseThrow().value().spec()))
        .map(it -> ServiceHealth.of(view, it.id(), now).verdict())
        .filter(verdict -> verdict.state() == HealthVerdict.State.FAILING)
        .map(verdict -> step.name() + " stays as it is, and is failing: " + verdict.reason());
  }

  private static Optional<ServiceSpec> checked(
      SwarmView view, ServiceSpec sent, @Nullable ServiceId existing, Consumer<String> problem) {
    try {
      ServiceSpec spec =
          ServiceChanges.checked(
              view, sent, existing == null ? null : ObjectLookup.service(view, existing.value()));
      return Optional.of(SpecJson.reread(spec, ServiceSpec.class));
    } catch (ApiException refused) {
      problem.accept(refused.words().replaceFirst("^rpc error: code = \\w+ desc = ", ""));
      return Optional.empty();
    }
  }

  /** Drafts the deployment that takes another one back. */
  public static Draft ofUndo(
      ActiveSwarm swarm, SwarmView view, FoundDeployment found, JsonNode json, Meta meta) {
    DeploymentSpec spec =
        DeployBody.of(json, DeployBody.OF_UNDO)
            .spec(view, found.value().spec().stack(), found.id());

    if (found.value().state() == DeploymentState.ROLLED_BACK) {
      throw new ApiException(
          400,
          "deployment %s has failed, and is rolled back already; to undo an earlier one, give its ID from 'skep deployment ls'"
              .formatted(found.id()));
    }
    if (found.value().spec().operation() == Operation.RESTART) {
      throw new ApiException(
          400, "deployment %s is a restart, which cannot be undone".formatted(found.id()));
    }
    return UndoDraft.of(view, spec, found.changes(swarm.history(), view), tools(swarm, meta));
  }

  /** Drafts the deployment that stops, starts or restarts a stack, or some of its services. */
  public static Draft ofOperation(
      ActiveSwarm swarm, SwarmView view, Operation operation, String stack, JsonNode json) {
    DeployBody body = DeployBody.of(json, DeployBody.OF_OPERATION);
    if (!view.allows(Feature.STOPPED_SERVICES)) {
      throw ErrorResponses.of(Feature.STOPPED_SERVICES.refusal());
    }
    Set<String> members = OperationDraft.members(view, stack).keySet();
    if (members.isEmpty()) {
      throw new ApiException(404, "stack %s not found".formatted(stack));
    }
    for (String name : body.services()) {
      if (!members.contains(name)) {
        throw new ApiException(
            404,
            "service %s not found (expected: the full name of a service of the stack %s)"
                .formatted(PlainText.quoted(name), stack));
      }
    }
    return OperationDraft.of(
        view,
        body.spec(view, stack, null).doing(operation),
        body.services(),
        new FormerObjects(swarm.history()),
        Instant.now(),
        swarm.limits());
  }
}
