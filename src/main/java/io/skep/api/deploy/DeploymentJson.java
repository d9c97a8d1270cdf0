package io.skep.api.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.api.inventory.ImageQueries;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.ImageStep;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.orchestrator.deploy.Progress;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Renders deployments as JSON. */
final class DeploymentJson {
  private DeploymentJson() {}

  /** Returns the fields for a list of deployments. The progress excludes steps of a rollback. */
  static ObjectNode summary(SwarmView view, DeploymentId id, Deployment deployment) {
    DeploymentSpec spec = deployment.spec();
    Meta origin = deployment.origin(); // the metadata of the request that started it
    ObjectNode json =
        Json.object()
            .put("id", id.value())
            .put("stack", spec.stack())
            .put("state", deployment.state().apiName())
            .put("message", spec.message())
            .put("commit", spec.commit())
            .put("principal", origin.principal().toString())
            .put("by", new DisplayNames(view).principal(origin.principal()))
            .put("startedAt", origin.time().toString());
    List<ServiceStep> changed =
        deployment.changes().services().stream().filter(ServiceStep::changesService).toList();
    json.putObject("progress")
        .put(
            "done",
            changed.stream()
                .filter(it -> deployment.finishedStep(it.name(), false).isPresent())
                .count())
        .put("total", changed.size());
    if (deployment.state().hasEnded()) {
      json.put("endedAt", deployment.updatedAt().toString());
    }
    Optional.ofNullable(origin.approver()).ifPresent(name -> json.put("approver", name));
    Optional.ofNullable(spec.undoes()).ifPresent(other -> json.put("undoes", other.value()));
    // stop, start or restart
    Optional.ofNullable(spec.operation()).ifPresent(it -> json.put("operation", it.apiName()));
    DeploymentFailed failure = deployment.failure();
    if (failure != null) {
      json.put("reason", failure.reason());
      deployment.changes().services().stream()
          .filter(step -> step.id().equals(failure.service()))
          .forEach(step -> json.put("failedService", step.name()));
    }
    return json;
  }

  /** Adds the images that are being or have been sent to nodes, with the running transfers. */
  static ObjectNode withImages(
      ObjectNode json,
      SwarmView view,
      Deployment deployment,
      List<ImageQueries.Transfer> transfers) {
    DisplayNames names = new DisplayNames(view);
    for (ImageStep step : ImageSteps.pending(deployment)) {
      ArrayNode running =
          json.withArrayProperty("images")
              .addObject()
              .put("name", step.image().tag())
              .put("state", "sending")
              .putArray("transfers");
      transfers.stream()
          .filter(each -> each.image().equals(step.image()))
          .sorted(Comparator.comparing(each -> names.node(each.to())))
          .forEach(
              each ->
                  running
                      .addObject()
                      .put("from", names.node(each.from()))
                      .put("to", names.node(each.to()))
                      .put("done", each.done())
                      .put("total", each.total()));
    }
    deployment.finished().stream()
        .map(DeploymentEvent.StepFinished::object) // the name of what the step changed
        .filter(object -> object.startsWith(ImageStep.STEP_NAME_PREFIX))
        .forEach(
            object ->
                json.withArrayProperty("images")
                    .addObject()
                    .put("name", object.substring(ImageStep.STEP_NAME_PREFIX.length()))
                    .put("state", "done")
                    .putArray("transfers"));
    return json;
  }

  /** Returns a deployment with the progress of each service. */
  static ObjectNode details(SwarmView view, FoundDeployment found, Instant now, Limits limits) {
    ObjectNode json = summary(view, found.id(), found.value());
    found.value().labels().forEach(json.putObject("labels")::put);
    ArrayNode services = json.putArray("services");
    for (Progress each : Progress.of(view, found.id(), found.value(), now, limits)) {
      services
          .addObject()
          .put("name", each.step().name())
          .put("action", each.step().action().apiName())
          .put("state", each.stage().lowerCaseName())
          .put("detail", each.detail());
    }
    found.value().finished().stream()
        .filter(step -> step.problem() != null)
        .map(step -> step.object() + ": " + step.problem())
        .forEach(json.putArray("problems")::add);
    if (found.value().hasFailed()) { // Its new cluster volumes stay, even after a rollback.
      new VolumeSteps(view, found.value().changes())
          .existingNames()
          .forEach(name -> json.withArrayProperty("keptVolumes").add(name));
    }
    return json;
  }
}
