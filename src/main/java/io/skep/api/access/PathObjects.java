package io.skep.api.access;

import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.AsOf;
import io.skep.api.http.IncomingRequest;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.model.TaskId;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;

/**
 * Resolves the object named in a request's path, by the same rules as the route's handler. To pin
 * an object is to replace its name in the path by its ID, so that the handler acts on the object
 * that was authorized.
 */
final class PathObjects {
  private static final int SHORT_ID_LENGTH = 12;

  private PathObjects() {}

  /**
   * Finds and pins the object; throws {@link ApiException} unless exactly one matches. A predefined
   * network keeps its name, because the engine knows it only by name.
   */
  static LabelledObject pin(SwarmView view, IncomingRequest request, RouteRule rule) {
    LabelledObject found = find(view, rule, rule.objectName(request.target()));
    if (rule.kind() != Kind.NETWORK
        || !NetworkRoutes.find(view, found.id()).value().spec().predefined()) {
      request.replacePathSegment(rule.objectSegment(), found.id());
    }
    return found;
  }

  private static LabelledObject find(SwarmView view, RouteRule rule, String nameOrId) {
    if (rule.path().segments().contains("{task}")) {
      var task =
          ObjectLookup.task(
              view, rule.operation().equals("explain") ? taskToExplain(view, nameOrId) : nameOrId);
      return LabelledObject.task(view, task.id().value(), task.value());
    }
    LabelledObject found = LabelledObject.find(view, rule.kind(), nameOrId);
    if (rule.kind() == Kind.NETWORK
        && !found.name().equals(nameOrId)
        && nameOrId.length() < SHORT_ID_LENGTH) {
      // Reject a short ID prefix: it may be the name of a local network, which takes precedence.
      throw new ApiException(404, "network " + nameOrId + " not found");
    }
    return found;
  }

  /** Maps the name of a slot or service to its newest task's ID; returns other text unchanged. */
  private static String taskToExplain(SwarmView view, String nameOrId) {
    return new DisplayNames(view)
        .newestTaskInSlot(nameOrId)
        .or(
            () ->
                view.tasks().entrySet().stream()
                    .filter(each -> each.getValue().value().serviceName().equals(nameOrId))
                    .max(Comparator.comparing(each -> each.getValue().value().createdAt()))
                    .map(Map.Entry::getKey))
        .map(TaskId::value)
        .orElse(nameOrId);
  }

  /**
   * Finds the object in a past state, among the objects that the client could see then, and pins
   * both the object and that state's event index.
   */
  static LabelledObject resolveInPast(
      ManagerGate gate,
      IncomingRequest request,
      RouteRule rule,
      AsOf moment,
      HistoryVisibility visibility)
      throws IOException {
    SwarmView past = ApiException.await(gate.view(moment, request.toApiRequest()));
    LabelledObject found =
        find(ReadableViews.of(past, visibility), rule, rule.objectName(request.target()));
    request.replacePathSegment(rule.objectSegment(), found.id());
    // Prepended, because the first value of a parameter wins.
    request.replaceQuery(AsOf.PARAMETER + "=" + past.index() + "&" + request.target().rawQuery());
    return found;
  }
}
