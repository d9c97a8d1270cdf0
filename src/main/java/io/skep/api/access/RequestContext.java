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
 * What one of the {@link RequestReaders} works with.
 *
 * @param container that of a task, if the request is about one
 * @param asked the object in the path, as the client has named it
 */
record RequestContext(
    IncomingRequest request,
    RouteRule rule,
    ActiveSwarm swarm,
    SwarmView view,
    Rights rights,
    @Nullable TaskContainer container,
    String asked) {
  /** Finds the object in the path and puts its id there, so that the handler finds no other. */
  Labelled pinObject() {
    return AskedObjects.pin(view, request, rule);
  }

  /** The same for an update. A version of the future would name an object that was not judged. */
  Labelled pinObjectToUpdate() {
    Labelled found = pinObject();
    String version = request.query().text("version");
    if (!version.isEmpty()
        && (!version.matches("\\d{1,18}") || Long.parseLong(version) > view.index())) {
      throw ErrorResponses.of(new OutOfSequence());
    }
    return found;
  }

  /** The verbs of the route for all objects of its kind. */
  RequestActions onAll() {
    return RequestActions.NONE.needing(rule.actions(rule.kind(), null));
  }

  /** The verbs of the route for the object in the path. */
  RequestActions on(Labelled found) {
    return onUpdated(found, found.labels());
  }

  /** The verbs of the route for the object in the path, with its old and its new labels. */
  RequestActions onUpdated(Labelled found, @Nullable Map<String, String> labels) {
    return RequestActions.about(found.name())
        .needing(rule.actions(rule.kind(), found.labels()), _ -> asked)
        .needing(rule.actions(rule.kind(), Immutable.sortedOrEmpty(labels)), _ -> asked);
  }

  /** The verbs of the route for an object that it creates. */
  RequestActions onNew(String name, @Nullable Map<String, String> labels) {
    return RequestActions.about(name).needing(rule.actions(rule.kind(), labels), _ -> name);
  }

  /**
   * The verbs of the route for an object that the view lacks. Only clients with rights to all
   * objects reach the handler, which may know more: a removed service, a network of the engine.
   */
  RequestActions onMissing(ApiException missing) {
    if (!onAll().actions().stream().allMatch(rights::allow)) {
      throw missing;
    }
    return onAll().with(RequestActions.Effect.OF_ENGINE);
  }
}
