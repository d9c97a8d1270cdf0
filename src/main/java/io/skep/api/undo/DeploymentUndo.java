package io.skep.api.undo;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.deploy.FoundDeployment;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Sights;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.Json;
import io.skep.audit.undo.StackCommand;
import io.skep.entity.deployment.Operation;
import io.skep.model.EntityKind;
import io.skep.model.stack.StackSpec;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Answers the question for an undo if it names a deployment, which is taken back in one step. */
record DeploymentUndo(ActiveSwarm swarm, SwarmView now, ApiRequest request, StackHistory stacks) {
  /** Returns the answer; empty if no deployment is named. */
  Optional<ObjectNode> plan() {
    List<String> ids = request.query().all("request");
    List<String> names = request.query().all("stack");
    Optional<FoundDeployment> found =
        Stream.concat(ids.stream().map(this::withId), names.stream().map(this::lastOf))
            .flatMap(Optional::stream)
            .findFirst();
    if (found.isPresent() && ids.size() + names.size() > 1) {
      throw new ApiException(
          400,
          "%s is a deployment (expected: no other request beside it; undo the newest first)"
              .formatted(found.get().id()));
    }
    return found.map(this::json);
  }

  private Optional<FoundDeployment> withId(String id) {
    return FoundDeployment.withId(swarm.history(), now, Sights.of(request), id);
  }

  /**
   * Returns the last deployment, unless Docker's client came after it. One that was taken back
   * counts too, or an undo after a failure would go back one release too far. A restart leaves
   * nothing to undo.
   */
  private Optional<FoundDeployment> lastOf(String stack) {
    Deployments all = now.shared().deployments();
    return all
        .newest(
            each ->
                each.spec().stack().equals(stack) && each.spec().operation() != Operation.RESTART)
        .stream()
        .findFirst()
        .filter(
            id ->
                stacks
                    .newest(
                        stack,
                        command -> stacks.changesSomething(command) && !isScaling(command),
                        requireNonNull(all.all().get(id)).index())
                    .isEmpty())
        .flatMap(id -> withId(id.value()));
  }

  /** A command that scales every service may have been a {@code docker stack deploy}. */
  private boolean isScaling(StackCommand command) {
    long services =
        now.services().values().stream()
            .flatMap(service -> service.value().spec().label(StackSpec.NAMESPACE).stream())
            .filter(command.stack()::equals)
            .count();
    return command.requests().size() < services && stacks.onlyScales(command);
  }

  /** The dry run of the step has the details, under the rights that the step takes. */
  private ObjectNode json(FoundDeployment found) {
    ObjectNode json = Json.object();
    json.putArray("steps")
        .addObject()
        .put("action", "update")
        .put("kind", EntityKind.DEPLOYMENT.toString())
        .put("id", found.id().value())
        .put("name", found.value().spec().stack())
        .put("changed", "all that it has changed")
        .put("method", "POST")
        .put("path", "/skep/v1/deployments/" + found.id() + "/undo")
        .putArray("differences");
    List.of("conflicts", "notes", "stacks").forEach(json::putArray);
    return json;
  }
}
