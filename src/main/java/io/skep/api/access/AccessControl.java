package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.compose.ComposeClients;
import io.skep.api.exec.ContainerNames;
import io.skep.api.exec.ContainerReferences;
import io.skep.api.exec.TaskContainer;
import io.skep.api.exec.TaskProxy;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.volume.VolumeScope;
import io.skep.model.Principal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authenticates and authorizes every client request, whether this Skep daemon, the leader or a
 * Docker Engine will answer it. A trusted client, such as root on the socket, skips the permission
 * checks, but may still need a second person's approval. A route's {@link Scope} says for which
 * objects the client needs permissions; LOCAL routes issue the dashboard's login links. See {@code
 * docs/access.md}.
 */
public final class AccessControl implements RequestFilter {
  /** The header that passes the client's credential fingerprint to the container-create handler. */
  public static final String CREDENTIAL_HEADER = "Skep-Credential";

  private static final int MAX_PUBLIC_BODY_BYTES = 4096;

  private final SwarmLifecycle lifecycle;
  private final ManagerGate gate;
  private final Identities identities;
  private final TaskProxy tasks; // forwards requests to the node of a task's container
  private final ContainerNames names;
  private final ContainerReferences references; // rewrites task aliases such as web.1
  private final ComposeClients compose; // answers Docker Compose's requests about stacks
  private final VolumeScope volumes;
  private final AccessLog log;
  private final ApprovalFilter approvals;

  public AccessControl(
      SwarmLifecycle lifecycle, Identities identities, TaskProxy tasks, EngineProxy engine) {
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
    this.identities = identities;
    this.tasks = tasks;
    this.names = new ContainerNames(tasks.engines());
    this.references = new ContainerReferences(names);
    this.compose = new ComposeClients(tasks.engines(), engine);
    this.volumes = new VolumeScope(engine, lifecycle);
    this.log = new AccessLog(gate);
    this.approvals = new ApprovalFilter(new ApprovalLog(gate, log));
  }

  @Override
  public void apply(IncomingRequest request) throws IOException {
    request.setApproval(null);
    RouteRule rule = RouteRule.of(request.head().method(), request.target());
    if (rule.scope() == Scope.PUBLIC) {
      requireSmallBody(request);
      return;
    }
    boolean fromContainer =
        request.peer().container() && !Identities.hasToken(request.head().headers());
    authenticate(request);
    if (rule.scope() == Scope.LOCAL
        && !(request.peer().local() && request.principal().equals(request.peer().principal()))) {
      throw refuse(
          request,
          403,
          "authorization denied: links are for users of the socket; open /ui at the TLS port");
    }
    if (fromContainer && (rule.scope() == Scope.LOCAL || rule.scope() == Scope.APPROVAL)) {
      throw refuse(
          request,
          403,
          "authorization denied: this is for persons, not for "
              + (request.principal().isTask() ? "tasks" : "containers"));
    }
    boolean trusted = identities.isTrusted(request.principal());
    if (VolumeScope.isVolumePath(request.target())) {
      // Stores in the request whether it is about a local volume or a cluster volume.
      volumes.decide(request, trusted ? Rights.ALL : identities.rights(request.principal()));
      rule = RouteRule.of(request);
    }
    if (!trusted && request.principal().isTask() && gate.isWorker() && rule.worksOnWorkers()) {
      authorizer(request, rule).authorizeOnWorker();
      references.resolve(request);
      return;
    }
    ActiveSwarm swarm = trusted ? lifecycle.activeSwarm().orElse(null) : gate.activeSwarm();
    if (swarm == null) {
      references.resolve(request);
      return;
    }
    RequestTarget originalTarget = request.target();
    TaskContainer container = findTaskContainer(request, rule, swarm).orElse(null);
    if (!trusted) {
      RequestActions actions =
          authorizer(request, rule).authorize(gate, swarm, container, tasks.engines()::isLocal);
      approvals.require(request, rule, swarm, actions);
    } else if (identities.policy().ca() != null // Access control is on.
        && rule.kind() != Kind.ACCESS
        && ApprovalFilter.appliesTo(rule)) {
      // Catch up with the leader first for objects of the swarm. Networks and dry runs that accept
      // stale data are exempt, because they must work without a leader.
      boolean acceptsStale =
          ApprovalFilter.isDryRun(request, rule)
              && ManagerGate.acceptsStale(request.head().headers());
      if (rule.kind().isSwarmScoped() && rule.kind() != Kind.NETWORK && !acceptsStale) {
        ApiException.await(ManagerGate.upToDate(lifecycle));
      }
      approvals.require(
          request, rule, swarm, RequestReaders.read(request, rule, swarm, container, Rights.ALL));
    }
    if (rule.scope() == Scope.APPROVAL) {
      ApprovalFilter.markAsDecision(request, rule); // Waits until no request uses the approval.
    }
    Optional<ApiResponse> composeResponse =
        compose.intercept(
            request,
            originalTarget,
            swarm.view(),
            () -> trusted ? Rights.ALL : identities.rights(request.principal()));
    if (composeResponse.isPresent()) {
      request.respondWith(composeResponse.get());
      return;
    }
    if (rule.scope() != Scope.CONTAINER) {
      // These routes need permission for all containers, so container names can be resolved after
      // authorization.
      references.resolve(request);
    }
    if (container != null || !trusted) {
      log.recordContainerAccess(
          request,
          rule,
          container,
          lifecycle.localNodeId(),
          trusted && container != null && tasks.engines().isLocal(container.node()));
    }
    if (container != null) {
      tasks.route(request, container);
    }
  }

  private static void requireSmallBody(IncomingRequest request) throws IOException {
    if (!request.peer().local()
        && !(BodyFraming.of(request.head()) instanceof BodyFraming.Length(long bytes)
            && bytes <= MAX_PUBLIC_BODY_BYTES)) {
      throw new ApiException(413, "http: request body too large");
    }
  }

  private void authenticate(IncomingRequest request) {
    Headers headers = request.head().headers();
    Supplier<Optional<Principal>> lookup = () -> identities.authenticate(request.peer(), headers);
    Optional<Principal> client = lookup.get();
    if (client.filter(identities::isTrusted).isEmpty()) {
      // Catch up with the leader, so that a grant or revocation on any manager applies immediately.
      ApiException.await(ManagerGate.upToDate(lifecycle));
      client = lookup.get();
    }
    Principal principal =
        client.orElseThrow(() -> refuse(request, 401, log.unauthorizedMessage(request)));
    request.actAs(principal);
    String credential = Identities.fingerprint(request.peer(), headers);
    if (request.target().segments().equals(List.of("containers", "create"))) {
      request.setHeader(CREDENTIAL_HEADER, credential);
    }
    if (!credential.isEmpty()) {
      request.abortUnless(() -> lookup.get().isPresent()); // Cuts off a stream on revocation.
    }
  }

  private Optional<TaskContainer> findTaskContainer(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm) {
    return switch (rule.scope()) {
      case CONTAINER -> names.task(swarm.view().current(), rule.objectName(request.target()));
      case EXEC -> tasks.findExec(request.principal(), rule.objectName(request.target()));
      case PUBLIC, NAMED, LOCAL, SOME, LIST, HISTORY, TASKS, ALL, OBJECT, DEPLOYMENT, APPROVAL ->
          Optional.empty();
    };
  }

  private RequestAuthorizer authorizer(IncomingRequest request, RouteRule rule) {
    return new RequestAuthorizer(
        request,
        rule,
        () -> identities.rights(request.principal()),
        reason -> refuse(request, 403, reason));
  }

  private ApiException refuse(IncomingRequest request, int status, String reason) {
    log.recordRefusal(request, reason);
    return new ApiException(status, reason);
  }
}
