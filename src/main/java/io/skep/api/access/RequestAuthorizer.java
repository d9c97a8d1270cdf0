package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.access.MissingRight;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.AsOf;
import io.skep.api.http.IncomingRequest;
import io.skep.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes one request of a client that is not an admin of the host.
 *
 * <p>A coarse check comes first: whether the client may use the route on any object at all. The
 * exact check then uses the objects that the request names. The rule's {@link Scope} says on which
 * objects the client needs rights. An action with null labels is about all objects of a kind.
 */
record RequestAuthorizer(
    IncomingRequest request,
    RouteRule rule,
    Supplier<Rights> currentRights, // the client's; may change during a long response
    Function<String, ApiException> deny) { // records a denial; returns the exception to throw
  private static final Action READ_SERVICE = new Action(Verb.READ, Kind.SERVICE);

  /** Throws {@link ApiException} if denied; limits the response to what the client may read. */
  RequestActions authorize(
      ManagerGate gate,
      ActiveSwarm swarm,
      @Nullable TaskContainer container,
      Predicate<NodeId> isLocal)
      throws IOException {
    List<Action> routeActions = rule.actions(container == null ? rule.kind() : Kind.SERVICE, null);
    ReadableObjects readable = new ReadableObjects(swarm.view().current(), currentRights.get());
    // "docker inspect" tries one kind of object after another, and goes on only after a 404.
    if (!mayUseRoute(routeActions)) {
      readable.notFoundIfOtherKind(request);
      throw denial(
          routeActions.stream()
              .filter(each -> !currentRights.get().allowsOnSome(each))
              .findFirst()
              .orElseThrow(),
          "");
    }
    request.abortUnless(() -> mayUseRoute(routeActions));
    if (!currentRights.get().allows(new Action(Verb.PRIVILEGED, Kind.HOST))) {
      requireUnambiguous();
    }
    // Set if the request reads the swarm as it was at an earlier time.
    Optional<AsOf> asOf = AsOf.of(request.query(), request.head().headers());
    if (asOf.isPresent() && rule.scope() == Scope.OBJECT && rule.method().equals("GET")) {
      return authorizePastRead(gate, asOf.get());
    }
    RequestActions required =
        RequestReaders.read(request, rule, swarm, container, currentRights.get());
    Rights rights = currentRights.get();
    for (Action action : required.actions()) {
      if (!rights.allows(action)) {
        if (!action.kind().isSwarmScoped()) { // a kind that belongs to one host
          readable.notFoundIfOtherKind(request);
        }
        throw denial(action, required.nameOf(action, rule));
      }
    }
    if (rule.scope() == Scope.TASKS && !routeActions.stream().allMatch(rights::allows)) {
      readable.limitToOwnContainers(request, isLocal);
    }
    if (rule.mayShowMoreThan(rights)) {
      request.restrictReadsTo(rights);
    }
    if (rule.scope() == Scope.HISTORY) {
      // A stream filters by the rights at its start, so cut it off if they shrink.
      boolean readsAllHistory = rights.allows(HistoryVisibility.READ_ALL_HISTORY);
      request.abortUnless(
          () ->
              currentRights.get().allows(HistoryVisibility.READ_ALL_HISTORY)
                  || (!readsAllHistory && currentRights.get().includesReadsOf(rights)));
    }
    request.abortUnless(() -> required.actions().stream().allMatch(currentRights.get()::allows));
    return required;
  }

  /** The coarse check: whether the client may use the route on at least one possible object. */
  private boolean mayUseRoute(List<Action> routeActions) {
    Rights rights = currentRights.get();
    boolean hasAll = routeActions.stream().allMatch(rights::allowsOnSome);
    return switch (rule.scope()) {
      // Stack commands list every kind of object, and an empty list reveals nothing.
      case LIST -> !rights.rules().isEmpty();
      case DEPLOYMENT ->
          hasAll
              || (rule.operation().equals("deploy")
                  && routeActions.stream().anyMatch(rights::allowsOnSome));
      case SOME -> routeActions.stream().anyMatch(rights::allowsOnSome); // any one action suffices
      case HISTORY ->
          new HistoryVisibility(request.principal().subject(), rights).canSeeAnyObject();
      case TASKS -> hasAll || rights.allowsOnSome(READ_SERVICE); // the list of containers
      case PUBLIC, NAMED, LOCAL, ALL, OBJECT, CONTAINER, EXEC, APPROVAL -> hasAll;
    };
  }

  private RequestActions authorizePastRead(ManagerGate gate, AsOf asOf) throws IOException {
    Rights rights = currentRights.get();
    if (!rule.actions(rule.kind(), null).stream().allMatch(rights::allows)) {
      HistoryVisibility visibility = new HistoryVisibility(request.principal().subject(), rights);
      LabelledObject found = PathObjects.resolveInPast(gate, request, rule, asOf, visibility);
      rule.actions(rule.kind(), found.labels()).forEach(this::require);
    }
    return RequestActions.NONE;
  }

  /** Requires rights for all objects of the kind, because a worker cannot look up their labels. */
  void authorizeOnWorker() throws IOException {
    rule.actions(rule.kind(), null).forEach(this::require);
    requireUnambiguous();
  }

  private void require(Action action) {
    if (!currentRights.get().allows(action)) {
      throw denial(action, "");
    }
  }

  /** Rejects a request that the engine might parse differently than it was authorized. */
  private void requireUnambiguous() throws IOException {
    if (!RouteRule.hasUnambiguousPath(request.target())
        || !request.head().protocol().equals("HTTP/1.1")) {
      throw new ApiException(
          400, "ambiguous request (expected: HTTP/1.1, and a path without .. and %2F)");
    }
    if (!request.head().method().equals("PUT")) {
      request.body(); // reads it in full; a PUT may be a large upload
    }
  }

  private ApiException denial(Action action, String name) {
    boolean needsAllHistory =
        action.equals(HistoryVisibility.READ_ALL_HISTORY) && rule.scope() == Scope.ALL;
    return deny.apply(
        "authorization denied: %s lacks %s%s"
            .formatted(
                request.principal().subject(),
                MissingRight.describe(currentRights.get(), action, name),
                needsAllHistory
                    ? ": proofs, exports, what-if and subscriptions are about the objects of all"
                        + " teams"
                    : ""));
  }
}
