package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.access.Sight;
import io.skep.api.gate.Gate;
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
final class AskedObjects {
  private static final int SHORT_ID = 12;

  private AskedObjects() {}

  /**
   * Finds and pins the object; throws {@link ApiException} unless exactly one matches. A predefined
   * network keeps its name, because the engine knows it only by name.
   */
  static Labelled pin(SwarmView view, IncomingRequest request, RouteRule rule) {
    Labelled found = find(view, rule, rule.asked(request.target()));
    if (rule.kind() != Kind.NETWORK
        || !NetworkRoutes.find(view, found.id()).value().spec().predefined()) {
      request.pin(rule.position(), found.id());
    }
    return found;
  }

  private static Labelled find(SwarmView view, RouteRule rule, String asked) {
    if (rule.path().segments().contains("{task}")) {
      var task =
          ObjectLookup.task(view, rule.operation().equals("explain") ? slot(view, asked) : asked);
      return Labelled.task(view, task.id().value(), task.value());
    }
    Labelled found = Labelled.find(view, rule.kind(), asked);
    if (rule.kind() == Kind.NETWORK && !found.name().equals(asked) && asked.length() < SHORT_ID) {
      // Reject a short ID prefix, because it may be the name of a local network, which wins.
      throw new ApiException(404, "network " + asked + " not found");
    }
    return found;
  }

  /**
   * Resolves the argument of {@code explain}, which may also name a slot, or a service for its
   * newest task. Returns the task's ID, or the argument if it names neither.
   */
  private static String slot(SwarmView view, String asked) {
    return new DisplayNames(view)
        .taskIn(asked)
        .or(
            () ->
                view.tasks().entrySet().stream()
                    .filter(each -> each.getValue().value().serviceName().equals(asked))
                    .max(Comparator.comparing(each -> each.getValue().value().createdAt()))
                    .map(Map.Entry::getKey))
        .map(TaskId::value)
        .orElse(asked);
  }

  /**
   * Finds the object in a past state, among the objects that the client could see then, and pins
   * both the object and that state's event index.
   */
  static Labelled pinInPast(
      Gate gate, IncomingRequest request, RouteRule rule, AsOf moment, Sight sight)
      throws IOException {
    SwarmView past = ApiException.await(gate.view(moment, request.toApiRequest()));
    Labelled found = find(ReadableViews.of(past, sight), rule, rule.asked(request.target()));
    request.pin(rule.position(), found.id());
    // Prepended, because the first value of a parameter wins.
    request.replaceQuery(AsOf.PARAMETER + "=" + past.index() + "&" + request.target().rawQuery());
    return found;
  }
}
