package io.skep.api.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.HistoryVisibility;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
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
import io.skep.model.stack.StackInterpretation;
import io.skep.model.stack.StackService;
import io.skep.orchestrator.deploy.draft.DeployedStacks;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.ImageFacts;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.OperationDraft;
import io.skep.orchestrator.deploy.draft.PlanningHistory;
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
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Parses a deployment request into a {@link Drafter} of its planned changes (the draft). */
public final class Drafts {
  private Drafts() {}

  /** Returns the running Compose project that the stack is to replace, if any. */
  public static Optional<ProjectOrigin> projectToTakeOver(JsonNode json) {
    DeployBody body = new DeployBody(json);
    return body.flag("takeOver", false) ? Optional.of(body.origin()) : Optional.empty();
  }

  /** Converts the Compose model of a request. An invalid model yields a draft with its problems. */
  public static Drafter ofStack(
      ActiveSwarm swarm,
      SwarmView view,
      String name,
      JsonNode json,
      // Given all services and one of them, returns what the client may do with its image.
      BiFunction<List<StackService>, StackService, StackImages.ImageAccess> imageRights) {
    DeployBody body = DeployBody.of(json, DeployBody.DEPLOY_FIELDS);
    try {
      DeployedStack deployed = DeployedStacks.in(view, name, body.origin().node());
      ComposeStack.requirePortsWithin(swarm.limits(), json, deployed);
      ComposeStack stack = ComposeStack.of(name, json, deployed);
      return new Drafter(
          new StackImages(
              view,
              stack.spec(),
              body.options(stack.interpretation().format()),
              body.imageHints(),
              service -> imageRights.apply(stack.spec().services(), service),
              ImageFacts.NONE), // the nodes have not been asked for their images yet
          (activeSwarm, currentView, images, meta) ->
              stackDraft(
                  activeSwarm,
                  currentView,
                  body.spec(currentView, name, null),
                  stack,
                  images.orElseThrow().optionsWithImagePins(),
                  meta));
    } catch (ComposeRefused refused) {
      return new Drafter(
          null,
          (_, currentView, _, _) ->
              new Draft(
                  body.spec(currentView, name, null),
                  new StackChanges(List.of(), List.of(), List.of(), List.of()),
                  currentView,
                  List.of(),
                  List.of(),
                  refused.problems(),
                  refused.interpretation().orElse(null)));
    }
  }

  private static Draft stackDraft(
      ActiveSwarm swarm,
      SwarmView view,
      DeploymentSpec spec,
      ComposeStack stack,
      StackOptions options,
      Meta meta) {
    Draft draft = StackDraft.of(view, spec, stack.spec(), options, draftContext(swarm, meta));
    List<String> warnings = new ArrayList<>(stack.warnings());
    for (ServiceStep step : draft.changes().services()) {
      failingServiceWarning(view, draft.changes(), step, meta.time()).ifPresent(warnings::add);
      Optional.ofNullable(step.to())
          .ifPresent(
              to ->
                  ServiceWarnings.forSpec(draft.view(), swarm, to.spec())
                      .forEach(warning -> warnings.add(step.name() + ": " + warning)));
    }
    warnings.addAll(draft.warnings());
    // The interpretation says whether the files were read as Compose or stack files, and why.
    Set<String> harmless = new HashSet<>(stack.interpretation().harmlessWarnings());
    warnings.stream().filter(KeptImages::isImageKeptWarning).forEach(harmless::add);
    return new Draft(
        spec.withFormat(stack.interpretation().format()),
        draft.changes(),
        draft.view(),
        draft.comparedObjects(),
        warnings,
        draft.problems(),
        new StackInterpretation(
            stack.interpretation().format(), stack.interpretation().reason(), harmless));
  }

  private static StackDraft.Context draftContext(ActiveSwarm swarm, Meta meta) {
    return new StackDraft.Context(
        swarm.secretBox(),
        swarm.ids()::next,
        Drafts::validate,
        new PlanningHistory(swarm.history()),
        meta);
  }

  /** Warns of a failing service that stays unchanged, because a successful deploy would hide it. */
  private static Optional<String> failingServiceWarning(
      SwarmView view, StackChanges changes, ServiceStep step, Instant now) {
    return Optional.of(step)
        .filter(
            it ->
                !it.changesService()
                    && !changes.createsVolumeFor(
                        view.service(it.id()).orElseThrow().value().spec()))
        .map(it -> ServiceHealth.of(view, it.id(), now).verdict())
        .filter(verdict -> verdict.state() == HealthVerdict.State.FAILING)
        .map(verdict -> step.name() + " stays as it is, and is failing: " + verdict.reason());
  }

  private static Optional<ServiceSpec> validate(
      SwarmView view, ServiceSpec sent, @Nullable ServiceId existing, Consumer<String> onProblem) {
    try {
      ServiceSpec spec =
          ServiceChanges.validatedSpec(
              view, sent, existing == null ? null : ObjectLookup.service(view, existing.value()));
      return Optional.of(SpecJson.roundTrip(spec, ServiceSpec.class));
    } catch (ApiException refused) {
      onProblem.accept(refused.message().replaceFirst("^rpc error: code = \\w+ desc = ", ""));
      return Optional.empty();
    }
  }

  public static Drafter ofUndo(String idOrPrefix, JsonNode json) {
    return new Drafter(
        null, (swarm, view, _, meta) -> undoDraft(swarm, view, idOrPrefix, json, meta));
  }

  private static Draft undoDraft(
      ActiveSwarm swarm, SwarmView view, String id, JsonNode json, Meta meta) {
    FoundDeployment found = FoundDeployment.named(swarm.history(), view, HistoryVisibility.ALL, id);
    DeploymentSpec spec =
        DeployBody.of(json, DeployBody.UNDO_FIELDS)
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
    return UndoDraft.of(
        view, spec, found.changes(swarm.history(), view), draftContext(swarm, meta));
  }

  /** Parses a request to stop, start or restart a stack, or some of its services. */
  public static Drafter ofOperation(Operation operation, String stack, JsonNode json) {
    return new Drafter(
        null, (swarm, view, _, _) -> operationDraft(swarm, view, operation, stack, json));
  }

  private static Draft operationDraft(
      ActiveSwarm swarm, SwarmView view, Operation operation, String stack, JsonNode json) {
    DeployBody body = DeployBody.of(json, DeployBody.OPERATION_FIELDS);
    if (!view.supports(Feature.STOPPED_SERVICES)) {
      throw ErrorResponses.of(Feature.STOPPED_SERVICES.unsupportedRejection());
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
        body.spec(view, stack, null).withOperation(operation),
        body.services(),
        new PlanningHistory(swarm.history()),
        Instant.now(),
        swarm.limits());
  }
}
