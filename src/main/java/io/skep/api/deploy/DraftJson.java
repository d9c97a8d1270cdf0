package io.skep.api.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.model.LeftData;
import io.skep.model.display.SecretMasking;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.Dependency;
import io.skep.model.stack.StackInterpretation;
import io.skep.model.stack.WarningGroup;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.deploy.DeploymentForecast;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a draft, the plan of a deployment that has not started, as JSON or as text. */
public record DraftJson(Draft draft, SecretMasking masking) {
  /** Returns one line for each change, for the person who approves the deployment. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    objects()
        .forEach(
            each ->
                lines.add(
                    Stream.of("action", "kind", "name")
                        .map(field -> each.path(field).asText())
                        .collect(Collectors.joining(" "))));
    for (ServiceStep step : draft.changes().services()) {
      String prefix = step.action().apiName() + " service " + step.name();
      List<Difference> differences = differences(step);
      differences.forEach(each -> lines.add(prefix + ": " + each.text()));
      if (step.changesService() && differences.isEmpty()) {
        lines.add(prefix + (step.to() == null ? "" : ": " + summary(step)));
      }
    }
    return lines;
  }

  ObjectNode json(DeploymentForecast.Outcome outcome) {
    ObjectNode json =
        Json.object()
            .put("dryRun", true)
            .put("stack", draft.spec().stack())
            .put("plan", draft.fingerprint())
            .put("changes", draft.changes().hasChanges());
    Optional.ofNullable(draft.spec().undoes()).ifPresent(id -> json.put("undoes", id.value()));
    Optional.ofNullable(draft.spec().operation())
        .ifPresent(it -> json.put("operation", it.apiName()));
    json.set("objects", objects());
    ArrayNode services = json.putArray("services");
    draft.changes().services().stream()
        .filter(step -> step.changesService() || draft.view().service(step.id()).isPresent())
        .forEach(step -> service(services.addObject(), step, outcome));
    addWarnings(json);
    outcome.refusals().forEach(json.putArray("refusals")::add);
    return json.put("whole", outcome.ranToEnd()); // whether the simulation ran to the end
  }

  /** Adds the warnings, and whether the files were read as Compose or as stack files. */
  ObjectNode addWarnings(ObjectNode json) {
    StackInterpretation interpretation = draft.interpretation();
    if (interpretation != null) {
      json.put("readAs", interpretation.format()).put("readAsReason", interpretation.reason());
    }
    Set<String> harmless = interpretation == null ? Set.of() : interpretation.harmlessWarnings();
    draft.warnings().stream()
        .sorted(Comparator.comparing(harmless::contains))
        .forEach(json.putArray("warnings")::add);
    ArrayNode groups = json.putArray("warningGroups");
    for (WarningGroup group : WarningGroup.of(draft.warnings(), harmless)) {
      ObjectNode each =
          groups
              .addObject()
              .put("text", group.text())
              .put("changesBehaviour", group.changesBehaviour());
      group.subjects().forEach(each.putArray("subjects")::add);
    }
    return json;
  }

  private ArrayNode objects() {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    BiConsumer<String, SharedObject> add =
        (action, object) ->
            all.addObject()
                .put("action", action)
                .put("kind", object.kind().toString())
                .put("name", object.name());
    draft.changes().objectsToCreate().forEach(each -> add.accept("create", each));
    draft.changes().volumes().forEach(each -> add.accept("create", each.object()));
    draft.changes().payloads().stream()
        .filter(each -> each.from() != null) // existing secrets and configs
        .forEach(each -> add.accept("relabel", each.object()));
    draft.changes().removals().forEach(each -> add.accept("remove", each));
    BiConsumer<String, ContainerStep> addContainer =
        (action, container) ->
            all.addObject()
                .put("action", action)
                .put("kind", "container")
                .put("name", container.name())
                .put("node", container.host());
    draft.changes().stops().forEach(each -> addContainer.accept("stop", each));
    draft.changes().starts().forEach(each -> addContainer.accept("start", each));
    return all;
  }

  private void service(ObjectNode json, ServiceStep step, DeploymentForecast.Outcome outcome) {
    // The field "told" is a one-line summary.
    json.put("name", step.name()).put("action", step.action().apiName()).put("told", summary(step));
    json.set("differences", Difference.json(differences(step)));
    step.dependencies().stream().map(Dependency::service).forEach(json.putArray("after")::add);
    ArrayNode moves = json.putArray("moves"); // the simulated task starts and stops
    DisplayNames names = new DisplayNames(draft.view());
    for (Forecast.Action taskAction : outcome.taskActions().getOrDefault(step.name(), List.of())) {
      ObjectNode each =
          moves
              .addObject()
              .put("action", taskAction.kind() == Forecast.Action.Kind.START ? "start" : "stop")
              .put("slot", taskAction.slot());
      Optional.ofNullable(taskAction.node())
          .ifPresent(node -> each.put("node", node.value()).put("name", names.node(node)));
      if (taskAction.canary()) {
        each.put("canary", true);
      }
      if (!taskAction.volumesLeftBehind().isEmpty()) {
        each.put("warning", LeftData.describe(taskAction.volumesLeftBehind()));
      }
    }
    ArrayNode pending = json.putArray("pending");
    outcome
        .unplaced()
        .getOrDefault(step.name(), List.of())
        .forEach(
            task -> pending.addObject().put("slot", task.slot()).put("error", task.status().err()));
  }

  private String summary(ServiceStep step) {
    ServiceStep.Version to = step.to();
    if (to == null) {
      return "";
    }
    if (step.from() == null) {
      String image = to.spec().image();
      return "image "
          + PinnedImage.of(image)
              .map(PinnedImage::name)
              .orElseGet(() -> ImageName.withoutDigest(image));
    }
    List<Difference> differences = differences(step);
    if (!differences.isEmpty()) {
      return Difference.summary(differences);
    }
    if (step.stopsService()) {
      return "it is stopped already, but not all its tasks are";
    }
    return to.spec().runsToCompletion()
        ? "the job runs again"
        : "the same spec, to store registry credentials, or to try again, which replaces outdated tasks";
  }

  /** Compares the current spec with the resulting one, in which automation's changes are kept. */
  private List<Difference> differences(ServiceStep step) {
    ServiceStep.Version to = step.to();
    if (to == null) {
      return List.of();
    }
    Differences specs = Differences.of(masking, draft.view());
    return draft
        .view()
        .service(step.id())
        .map(Versioned::value)
        .map(
            current ->
                specs.between(
                    current.spec(),
                    step.action() == ServiceStep.Action.REVERT
                        ? to.spec()
                        : AutomatedSpecs.afterUpdate(
                            current, new UpdateService(to.spec(), current.revision(), null))))
        .orElseGet(
            () ->
                specs.between(
                    new ServiceSpec(step.name(), null, null, null, null, null, null, null),
                    to.spec()));
  }
}
