package io.skep.api.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.deploy.Progress;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Optional;

/** Shows deployments. */
final class DeploymentJson {
  private DeploymentJson() {}

  /** Returns what a list has of a deployment. */
  static ObjectNode brief(SwarmView view, DeploymentId id, Deployment deployment) {
    DeploymentSpec spec = deployment.spec();
    Meta origin = deployment.origin();
    ObjectNode json =
        Json.object()
            .put("id", id.value())
            .put("stack", spec.stack())
            .put("state", deployment.state().word())
            .put("message", spec.message())
            .put("commit", spec.commit())
            .put("principal", origin.principal().toString())
            .put("by", new DisplayNames(view).who(origin.principal()))
            .put("startedAt", origin.time().toString());
    if (deployment.state().hasEnded()) {
      json.put("endedAt", deployment.updatedAt().toString());
    }
    Optional.ofNullable(origin.approver()).ifPresent(name -> json.put("approver", name));
    Optional.ofNullable(spec.undoes()).ifPresent(other -> json.put("undoes", other.value()));
    DeploymentFailed failure = deployment.failure();
    if (failure != null) {
      json.put("reason", failure.reason());
      deployment.changes().services().stream()
          .filter(step -> step.id().equals(failure.service()))
          .forEach(step -> json.put("failedService", step.name()));
    }
    return json;
  }

  /** Returns a deployment with the progress of each service. */
  static ObjectNode whole(SwarmView view, FoundDeployment found, Instant now, Limits limits) {
    ObjectNode json = brief(view, found.id(), found.value());
    ArrayNode services = json.putArray("services");
    for (Progress each : Progress.of(view, found.id(), found.value(), now, limits)) {
      services
          .addObject()
          .put("name", each.step().name())
          .put("action", each.step().action().word())
          .put("state", each.stage().word())
          .put("detail", each.detail());
    }
    found.value().finished().stream()
        .filter(step -> step.problem() != null)
        .map(step -> step.object() + ": " + step.problem())
        .forEach(json.putArray("problems")::add);
    if (found.value().goesBack()) {
      new VolumeSteps(view, found.value().changes())
          .existing()
          .forEach(name -> json.withArrayProperty("keptVolumes").add(name));
    }
    return json;
  }
}
