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

/** Finds the object in the path of a request as its handler would. */
final class AskedObjects {
  private static final int SHORT_ID = 12;

  private AskedObjects() {}

  /**
   * Finds it and puts its id into the path; throws {@link ApiException} if there is not exactly
   * one. A predefined network keeps its name, by which the engine knows it.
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
      // The name of a network of the engine comes before the start of an id.
      throw new ApiException(404, "network " + asked + " not found");
    }
    return found;
  }

  /** An explanation is also asked for by a slot, or by a service for its newest task. */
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
   * Finds the object at a past moment, among those that were in the client's sight then, and ties
   * the request to that object and that moment.
   */
  static Labelled pinInPast(
      Gate gate, IncomingRequest request, RouteRule rule, AsOf moment, Sight sight)
      throws IOException {
    SwarmView past = ApiException.await(gate.view(moment, request.toApiRequest()));
    Labelled found = find(ReadableViews.of(past, sight), rule, rule.asked(request.target()));
    request.pin(rule.position(), found.id());
    // The first value of a parameter counts.
    request.replaceQuery(AsOf.PARAMETER + "=" + past.index() + "&" + request.target().rawQuery());
    return found;
  }
}
