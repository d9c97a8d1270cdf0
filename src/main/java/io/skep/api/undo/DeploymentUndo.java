package io.skep.api.undo;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.deploy.FoundDeployment;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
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

/**
 * Plans the undo of a deployment (one {@code skep deploy}); the plan is a single request. The view
 * is a snapshot of the swarm's state. A {@link StackCommand} is one {@code docker stack deploy} or
 * {@code docker stack rm}, made of several requests.
 */
record DeploymentUndo(
    ActiveSwarm swarm, SwarmView view, ApiRequest request, StackHistory stackHistory) {
  /** Returns the undo plan as JSON; empty if the query names no deployment. */
  Optional<ObjectNode> plan() {
    List<String> ids = request.query().all("request");
    List<String> names = request.query().all("stack");
    Optional<FoundDeployment> found =
        Stream.concat(ids.stream().map(this::findById), names.stream().map(this::findNewest))
            .flatMap(Optional::stream)
            .findFirst();
    if (found.isPresent() && ids.size() + names.size() > 1) {
      throw new ApiException(
          400,
          "%s is a deployment (expected: no other request beside it; undo the newest first)"
              .formatted(found.get().id()));
    }
    return found.map(this::planJson);
  }

  private Optional<FoundDeployment> findById(String id) {
    return FoundDeployment.withId(swarm.history(), view, ClientVisibility.of(request), id);
  }

  /**
   * Returns the stack's newest deployment, unless a Docker CLI command has changed the stack since.
   * A rolled-back deployment counts too, so that an undo after a failure does not go back one
   * release too far. Restarts are skipped, because they leave nothing to undo.
   */
  private Optional<FoundDeployment> findNewest(String stack) {
    Deployments all = view.shared().deployments();
    return all
        .newestFirst(
            each ->
                each.spec().stack().equals(stack) && each.spec().operation() != Operation.RESTART)
        .stream()
        .findFirst()
        .filter(
            id ->
                stackHistory
                    .newest(
                        stack,
                        command -> stackHistory.changesSomething(command) && !isScaling(command),
                        requireNonNull(all.all().get(id)).index())
                    .isEmpty())
        .flatMap(id -> findById(id.value()));
  }

  /**
   * Whether the command only scaled services, and not all of the stack's services. A command that
   * scales all of them may have been a {@code docker stack deploy}.
   */
  private boolean isScaling(StackCommand command) {
    long services =
        view.services().values().stream()
            .flatMap(service -> service.value().spec().label(StackSpec.NAMESPACE).stream())
            .filter(command.stack()::equals)
            .count();
    return command.requests().size() < services && stackHistory.onlyScales(command);
  }

  /** Returns a one-step plan without details; the client gets those from the step's dry run. */
  private ObjectNode planJson(FoundDeployment found) {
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
