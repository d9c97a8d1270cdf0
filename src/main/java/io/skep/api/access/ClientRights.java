package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Shortfall;
import io.skep.access.Sight;
import io.skep.access.Verb;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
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
 * exact check then uses the objects that the request names.
 *
 * @param now returns the client's current rights, which may change during a long response
 * @param refusal records a denial, and returns the exception to throw
 */
record ClientRights(
    IncomingRequest request,
    RouteRule rule,
    Supplier<Rights> now,
    Function<String, ApiException> refusal) {
  private static final Action ANY_TASK = new Action(Verb.READ, Kind.SERVICE);

  /** Throws {@link ApiException} if denied; limits the response to what the client may read. */
  RequestActions authorize(
      Gate gate, ActiveSwarm swarm, @Nullable TaskContainer container, Predicate<NodeId> isLocal)
      throws IOException {
    List<Action> roughly = rule.actions(container == null ? rule.kind() : Kind.SERVICE, null);
    OwnObjects own = new OwnObjects(swarm.view().current(), now.get());
    if (!mayTry(roughly)) {
      own.passInspectOn(request);
      throw denial(
          roughly.stream().filter(each -> !now.get().allowSome(each)).findFirst().orElseThrow(),
          "");
    }
    request.continueWhile(() -> mayTry(roughly));
    if (!now.get().allow(new Action(Verb.PRIVILEGED, Kind.HOST))) {
      requireUnambiguous();
    }
    Optional<AsOf> moment = AsOf.of(request.query(), request.head().headers());
    if (moment.isPresent() && rule.scope() == Scope.OBJECT && rule.method().equals("GET")) {
      return inPast(gate, moment.get());
    }
    RequestActions exactly = RequestReaders.read(request, rule, swarm, container, now.get());
    Rights rights = now.get();
    for (Action action : exactly.actions()) {
      if (!rights.allow(action)) {
        if (!action.kind().isShared()) {
          own.passInspectOn(request);
        }
        throw denial(action, exactly.nameOf(action, rule));
      }
    }
    if (rule.scope() == Scope.TASKS && !roughly.stream().allMatch(rights::allow)) {
      own.listOwnContainers(request, isLocal);
    }
    if (rule.mayShowMoreThan(rights)) {
      request.showOnly(rights);
    }
    if (rule.scope() == Scope.HISTORY) {
      // A stream filters by the rights at its start, so cut it off if they shrink.
      boolean isWhole = rights.allow(Sight.WHOLE_HISTORY);
      request.continueWhile(
          () -> now.get().allow(Sight.WHOLE_HISTORY) || (!isWhole && now.get().readAllOf(rights)));
    }
    request.continueWhile(() -> exactly.actions().stream().allMatch(now.get()::allow));
    return exactly;
  }

  /** The coarse check: whether the client may use the route on at least one possible object. */
  private boolean mayTry(List<Action> roughly) {
    Rights rights = now.get();
    boolean hasAll = roughly.stream().allMatch(rights::allowSome);
    return switch (rule.scope()) {
      // Stack commands list every kind of object, and an empty list reveals nothing.
      case LIST -> !rights.rules().isEmpty();
      case DEPLOYMENT ->
          hasAll
              || (rule.operation().equals("deploy")
                  && roughly.stream().anyMatch(rights::allowSome));
      case SOME -> roughly.stream().anyMatch(rights::allowSome);
      case HISTORY -> new Sight(request.principal().subject(), rights).hasAnyObject();
      case TASKS -> hasAll || rights.allowSome(ANY_TASK);
      case PUBLIC, NAMED, LOCAL, ALL, OBJECT, CONTAINER, EXEC, APPROVAL -> hasAll;
    };
  }

  private RequestActions inPast(Gate gate, AsOf moment) throws IOException {
    Rights rights = now.get();
    if (!rule.actions(rule.kind(), null).stream().allMatch(rights::allow)) {
      Sight sight = new Sight(request.principal().subject(), rights);
      Labelled found = AskedObjects.pinInPast(gate, request, rule, moment, sight);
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
    if (!now.get().allow(action)) {
      throw denial(action, "");
    }
  }

  /** Rejects a request that the engine might parse differently than it was authorized. */
  private void requireUnambiguous() throws IOException {
    if (!RouteRule.isPlain(request.target()) || !request.head().protocol().equals("HTTP/1.1")) {
      throw new ApiException(
          400, "ambiguous request (expected: HTTP/1.1, and a path without .. and %2F)");
    }
    if (!request.head().method().equals("PUT")) {
      request.body();
    }
  }

  private ApiException denial(Action action, String name) {
    boolean isOfAll = action.equals(Sight.WHOLE_HISTORY) && rule.scope() == Scope.ALL;
    return refusal.apply(
        "authorization denied: %s lacks %s%s"
            .formatted(
                request.principal().subject(),
                Shortfall.of(now.get(), action, name),
                isOfAll
                    ? ": proofs, exports, what-if and subscriptions are about the objects of all"
                        + " teams"
                    : ""));
  }
}
