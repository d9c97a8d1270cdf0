package io.skep.api.access;

import io.skep.access.Rights;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.api.resource.ErrorResponses;
import io.skep.model.Immutable;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.state.SwarmView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input of the {@link RequestReaders}, which determine the permissions that a request needs.
 * The {@code actionsOn...} methods return the route's permissions for particular objects.
 *
 * @param container the task container that the request targets, if any
 * @param nameOrId the object's name or ID in the path, as the client sent it
 */
record RequestContext(
    IncomingRequest request,
    RouteRule rule,
    ActiveSwarm swarm,
    SwarmView view,
    Rights rights,
    @Nullable TaskContainer container,
    String nameOrId) {
  /** Replaces the object's name in the path by its ID, so that the handler gets the same object. */
  LabelledObject resolveObject() {
    return PathObjects.pin(view, request, rule);
  }

  /** Like {@link #resolveObject}, but rejects a future version, which was never authorized. */
  LabelledObject resolveForUpdate() {
    LabelledObject found = resolveObject();
    String version = request.query().text("version");
    if (!version.isEmpty()
        && (!version.matches("\\d{1,18}") || Long.parseLong(version) > view.index())) {
      throw ErrorResponses.of(new OutOfSequence());
    }
    return found;
  }

  /** For all objects of the route's kind. */
  RequestActions actionsOnAll() {
    return RequestActions.NONE.requiring(rule.actions(rule.kind(), null));
  }

  /** For the object in the path. */
  RequestActions actionsOn(LabelledObject found) {
    return actionsOnUpdated(found, found.labels());
  }

  /** For the object in the path, with its old and new labels. A denial names {@code nameOrId}. */
  RequestActions actionsOnUpdated(LabelledObject found, @Nullable Map<String, String> labels) {
    return RequestActions.forObject(found.name())
        .requiring(rule.actions(rule.kind(), found.labels()), _ -> nameOrId)
        .requiring(rule.actions(rule.kind(), Immutable.sortedOrEmpty(labels)), _ -> nameOrId);
  }

  RequestActions actionsOnNew(String name, @Nullable Map<String, String> labels) {
    return RequestActions.forObject(name).requiring(rule.actions(rule.kind(), labels), _ -> name);
  }

  /**
   * For an object that the swarm does not have. Rethrows unless the client has rights for all
   * objects, because the handler may still find a removed service or a local network.
   */
  RequestActions actionsIfNotFound(ApiException missing) {
    if (!actionsOnAll().actions().stream().allMatch(rights::allows)) {
      throw missing;
    }
    // The engine executes the request, so the event log will not show its result.
    return actionsOnAll().withEffect(RequestActions.Effect.BY_ENGINE);
  }
}
