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
 * Judges one request of a client that is no admin of the host by its rights.
 *
 * @param now returns the rights that it has at the moment
 * @param refusal records a denial, and returns its error
 */
record ClientRights(
    IncomingRequest request,
    RouteRule rule,
    Supplier<Rights> now,
    Function<String, ApiException> refusal) {
  private static final Action ANY_TASK = new Action(Verb.READ, Kind.SERVICE);

  /** Throws {@link ApiException} unless the request is allowed; limits what it may show. */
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
      // A stream goes on with the rights that it began with.
      boolean isWhole = rights.allow(Sight.WHOLE_HISTORY);
      request.continueWhile(
          () -> now.get().allow(Sight.WHOLE_HISTORY) || (!isWhole && now.get().readAllOf(rights)));
    }
    request.continueWhile(() -> exactly.actions().stream().allMatch(now.get()::allow));
    return exactly;
  }

  /** Whether the route may be of use to the client, whatever its object. */
  private boolean mayTry(List<Action> roughly) {
    Rights rights = now.get();
    boolean hasAll = roughly.stream().allMatch(rights::allowSome);
    return switch (rule.scope()) {
      // Commands for stacks list all kinds, and an empty list tells nothing.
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

  /** A worker knows no objects of the swarm, so a right must hold for all of their kind. */
  void authorizeOnWorker() throws IOException {
    rule.actions(rule.kind(), null).forEach(this::require);
    requireUnambiguous();
  }

  private void require(Action action) {
    if (!now.get().allow(action)) {
      throw denial(action, "");
    }
  }

  /** Leaves an engine no way to read the request otherwise than it was judged. */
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
