package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.exec.TaskProxy;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Headers;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.Approval;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.access.Policy;
import io.skep.model.Principal;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one place where requests of clients are allowed or refused, whether this daemon, the leader
 * or an engine answers them. See {@code docs/access.md}.
 */
public final class AccessControl implements RequestFilter {
  private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);
  private static final int LARGEST_PUBLIC_BODY = 4096;
  private static final int APPROVAL_DIGITS = 32;

  private final SwarmLifecycle lifecycle;
  private final Gate gate;
  private final Identities identities;
  private final TaskProxy tasks;
  private final AccessLog log;

  /** Creates it for a daemon. */
  public AccessControl(SwarmLifecycle lifecycle, Identities identities, TaskProxy tasks) {
    this.lifecycle = lifecycle;
    this.gate = new Gate(lifecycle);
    this.identities = identities;
    this.tasks = tasks;
    this.log = new AccessLog(gate);
  }

  @Override
  public void apply(IncomingRequest request) throws IOException {
    RouteRule rule = RouteRule.of(request.head().method(), request.target());
    if (rule.scope() == Scope.PUBLIC) {
      requireSmall(request);
      return;
    }
    authenticate(request);
    if (rule.scope() == Scope.LOCAL
        && !(request.peer().local() && request.principal().equals(request.peer().principal()))) {
      throw refuse(
          request,
          403,
          "authorization denied: links are for users of the socket; open /ui at the TLS port");
    }
    if (request.principal().isTask()
        && (rule.scope() == Scope.LOCAL || rule.scope() == Scope.APPROVAL)) {
      throw refuse(request, 403, "authorization denied: this is for persons, not for tasks");
    }
    boolean trusted = identities.isTrusted(request.principal());
    if (!trusted && request.principal().isTask() && gate.isWorker() && rule.worksOnWorkers()) {
      authorizeOnWorker(request, rule);
      return;
    }
    ActiveSwarm swarm = trusted ? lifecycle.manager().orElse(null) : gate.manager();
    if (swarm == null) {
      return;
    }
    TaskContainer container = container(request, rule, swarm).orElse(null);
    if (!trusted) {
      requireApproved(request, rule, swarm, authorize(request, rule, swarm, container));
    } else if (identities.policy().ca() != null
        && rule.kind() != Kind.ACCESS
        && mayNeedApproval(request, rule)) {
      // The engine's own networks must work without a leader.
      if (rule.kind().isShared() && rule.kind() != Kind.NETWORK) {
        ApiException.await(Gate.upToDate(lifecycle));
      }
      requireApproved(request, rule, swarm, pinned(request, rule, swarm, container));
    }
    if (container != null || !trusted) {
      record(request, rule, container, trusted);
    }
    if (container != null) {
      tasks.route(request, container);
    }
  }

  private static void requireSmall(IncomingRequest request) throws IOException {
    if (!request.peer().local()
        && !(BodyFraming.of(request.head()) instanceof BodyFraming.Length(long bytes)
            && bytes <= LARGEST_PUBLIC_BODY)) {
      throw new ApiException(413, "http: request body too large");
    }
  }

  private void authenticate(IncomingRequest request) {
    Headers headers = request.head().headers();
    Supplier<Optional<Principal>> proof = () -> identities.authenticate(request.peer(), headers);
    Optional<Principal> client = proof.get();
    if (client.filter(identities::isTrusted).isEmpty()) {
      // What any manager has granted or revoked counts at once.
      ApiException.await(Gate.upToDate(lifecycle));
      client = proof.get();
    }
    Principal known =
        client.orElseThrow(
            () ->
                refuse(
                    request,
                    401,
                    "a valid token or client certificate is needed; see 'skep access --help'"));
    request.actAs(known);
    if (!known.equals(request.peer().principal())) {
      request.continueWhile(() -> proof.get().isPresent());
    }
  }

  private Optional<TaskContainer> container(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm) {
    return switch (rule.scope()) {
      case CONTAINER -> tasks.container(swarm.view().current(), rule.asked(request.target()));
      case EXEC -> tasks.exec(request.principal(), rule.asked(request.target()));
      case PUBLIC, NAMED, LOCAL, SOME, LIST, ALL, OBJECT, APPROVAL -> Optional.empty();
    };
  }

  private RequestActions authorize(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm, @Nullable TaskContainer container)
      throws IOException {
    Supplier<Rights> now = () -> identities.rights(request.principal());
    List<Action> roughly =
        rule.verbs().stream()
            .map(verb -> new Action(verb, container == null ? rule.kind() : Kind.SERVICE))
            .toList();
    // Commands for stacks list all kinds, and an empty list tells nothing.
    if (rule.scope() != Scope.LIST || now.get().rules().isEmpty()) {
      require(request, roughly, now.get()::allowSome);
      request.continueWhile(() -> roughly.stream().allMatch(now.get()::allowSome));
    }
    if (!now.get().allow(new Action(Verb.PRIVILEGED, Kind.HOST))) {
      requireUnambiguous(request);
    }
    RequestActions exactly = pinned(request, rule, swarm, container);
    Rights rights = now.get();
    if (exactly.missing().isPresent() && !roughly.stream().allMatch(rights::allow)) {
      throw exactly.missing().get();
    }
    require(request, exactly.actions(), rights::allow);
    if (rule.mayShowMoreThan(rights)) {
      request.showOnly(rights);
    }
    request.continueWhile(() -> exactly.actions().stream().allMatch(now.get()::allow));
    return exactly;
  }

  /** Works out what a request would do, and makes sure that what is judged is what is done. */
  private static RequestActions pinned(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm, @Nullable TaskContainer container)
      throws IOException {
    RequestActions wanted = RequestActions.of(request, rule, swarm, container);
    wanted.pinRequest();
    return wanted;
  }

  /** A worker knows no objects of the swarm, so a right must hold for all of their kind. */
  private void authorizeOnWorker(IncomingRequest request, RouteRule rule) throws IOException {
    List<Action> actions =
        rule.verbs().stream().map(verb -> new Action(verb, rule.kind())).toList();
    require(request, actions, identities.rights(request.principal())::allow);
    requireUnambiguous(request);
  }

  /** Leaves an engine no way to read the request otherwise than it was judged. */
  private static void requireUnambiguous(IncomingRequest request) throws IOException {
    if (!RouteRule.isPlain(request.target()) || !request.head().protocol().equals("HTTP/1.1")) {
      throw new ApiException(
          400, "ambiguous request (expected: HTTP/1.1, and a path without .. and %2F)");
    }
    if (!request.head().method().equals("PUT")) {
      request.body();
    }
  }

  private void require(IncomingRequest request, List<Action> actions, Predicate<Action> allowed) {
    for (Action action : actions) {
      if (!allowed.test(action)) {
        throw refuse(
            request,
            403,
            "authorization denied: %s lacks %s:%s%s"
                .formatted(
                    request.principal().subject(),
                    action.verb(),
                    action.kind(),
                    action.labels() == null ? "" : " for this " + action.kind()));
      }
    }
  }

  private ApiException refuse(IncomingRequest request, int status, String reason) {
    log.refused(request, reason);
    return new ApiException(status, reason);
  }

  /** Reads, dry runs and the later steps of an exec need none. */
  private static boolean mayNeedApproval(IncomingRequest request, RouteRule rule) {
    if (rule.scope() == Scope.CONTAINER) {
      return !entry(rule).isEmpty();
    }
    boolean dry =
        rule.kind() == Kind.SERVICE
            && rule.method().equals("POST")
            && request.query().flag("dryRun");
    return rule.kind().isShared() && !rule.method().equals("GET") && !dry;
  }

  private void requireApproved(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm, RequestActions wanted)
      throws IOException {
    Policy policy = identities.policy();
    AccessEnabled ca = policy.ca();
    List<Action> needed =
        policy.approvalsFor(wanted.actions(), () -> Labelled.all(swarm.view().current()));
    if (ca == null || needed.isEmpty() || !mayNeedApproval(request, rule)) {
      return;
    }
    // With a secret in it, so that the id tells nothing about the body.
    String id =
        Tokens.fingerprint(ClientCaKey.of(swarm, ca) + wanted.identity())
            .substring(0, APPROVAL_DIGITS);
    Instant now = Instant.now();
    if (policy.approval(id, now).map(Approval::approver).isEmpty()) {
      ApiException.await(
          log.asked(
              request,
              new ApprovalRequested(
                  id,
                  request.principal().subject(),
                  wanted.words().replaceAll("\\p{Cc}", " "),
                  needed,
                  now)));
      throw new ApiException(
          403,
          "this needs a second person, who runs 'skep access approve "
              + id
              + "'; then repeat the command");
    }
  }

  /** How the route leads into a container; empty if it does not. */
  private static String entry(RouteRule rule) {
    return switch (rule.method() + " " + rule.operation()) {
      case "POST exec" -> "exec";
      case "POST attach", "GET ws" -> "attach";
      case "GET archive" -> "copy from";
      case "PUT archive" -> "copy to";
      case "POST kill" -> "kill";
      default -> "";
    };
  }

  /**
   * Nobody enters a container without a record, except an admin of the host who could use its
   * engine anyway, and may have to while the swarm is broken.
   */
  private void record(
      IncomingRequest request, RouteRule rule, @Nullable TaskContainer container, boolean trusted)
      throws IOException {
    String action = entry(rule);
    if (action.isEmpty()) {
      return;
    }
    List<String> command =
        action.equals("exec")
            ? Objects.requireNonNullElse(ExecConfig.of(request).cmd(), List.of())
            : request.query().all(action.equals("kill") ? "signal" : "path");
    ContainerEntered entered =
        container == null
            ? new ContainerEntered(action, rule.asked(request.target()), "", command)
            : new ContainerEntered(
                action, container.name(), container.task().serviceId().value(), command);
    CompletableFuture<Void> written = log.entered(request, entered).toCompletableFuture();
    if (trusted && container != null && tasks.engines().isLocal(container.node())) {
      written =
          written
              .orTimeout(1, TimeUnit.SECONDS)
              .exceptionally(
                  failure -> {
                    LOG.warn(
                        "the {} of {} in {} may be missing in the events: {}",
                        action,
                        request.principal(),
                        container.name(),
                        failure.toString());
                    return null;
                  });
    }
    ApiException.await(written);
  }
}
