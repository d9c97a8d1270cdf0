package io.skep.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Router;
import io.skep.api.record.AuditDetails;
import io.skep.api.resource.ErrorResponses;
import io.skep.audit.record.AuditRecordWriter;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.ContainerEntered;
import io.skep.model.Approved;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends access decisions to the leader, which stores them in the event log: denied requests,
 * container access (exec, attach, copy, kill) and requests for approval. Which events can be stored
 * depends on the swarm's storage format version, which rises when an upgrade is finished.
 */
public final class AccessLog {
  private static final String PATH = InternalRequest.PATH_PREFIX + "access";
  private static final String CREDENTIAL_REQUIRED =
      "a valid token or client certificate is needed; see 'skep access --help'";
  private static final int MAX_TEXT_LENGTH = 300;

  /** The message to the leader: a refusal, a container access, or a request for approval. */
  private record Note(
      String request,
      @Nullable String refusal,
      @Nullable ContainerEntered entered,
      @Nullable ApprovalRequested asked, // the request for approval
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Approved approved) {}

  /** Limits the refusals in flight, because unauthenticated clients can cause them. */
  private final Semaphore refusalPermits = new Semaphore(16);

  private final ExpiredCredentials expiredCredentials = new ExpiredCredentials();
  private final ManagerGate gate;

  public AccessLog(ManagerGate gate) {
    this.gate = gate;
  }

  /** Adds the internal route on which the leader receives the messages of other managers. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.onLeader(this::write));
  }

  /** Records a denied request asynchronously. Drops the record if too many are in flight. */
  void recordRefusal(IncomingRequest request, String reason) {
    // The dashboard sends this request to find out whether to show its sign-in page.
    boolean isSignInProbe =
        reason.equals(CREDENTIAL_REQUIRED)
            && request.sentPath().equals("/skep/v1/access/self")
            && request.head().headers().value("Authorization").isEmpty();
    if (!isSignInProbe && refusalPermits.tryAcquire()) {
      // Record the path as sent, not with resolved IDs: the client can read its own refusals, and
      // must not learn the IDs of objects that it may not read.
      String requestLine = sanitize(request.head().method() + " " + request.sentPath());
      send(request, new Note(requestLine, sanitize(reason), null, null, null))
          .whenComplete((done, failure) -> refusalPermits.release());
    }
  }

  /** Returns the 401 message, which says so if the credential has expired or was revoked. */
  String unauthorizedMessage(IncomingRequest request) {
    try {
      return expiredCredentials
          .explain(gate.activeSwarm(), request.peer(), request.head().headers(), Instant.now())
          .map(why -> why + ": " + CREDENTIAL_REQUIRED)
          .orElse(CREDENTIAL_REQUIRED);
    } catch (ApiException noManager) {
      return gate.isWorker()
          ? "this node is a worker, which takes no tokens or certificates"
          : CREDENTIAL_REQUIRED + ". This node cannot check it now: " + noManager.message();
    }
  }

  private static String accessKindOrEmpty(RouteRule rule) {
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
   * Records an exec, attach, copy or kill, and throws if that fails, so no access goes unlogged.
   *
   * <p>An admin of the container's host is never blocked, because they can use Docker Engine
   * directly and may need access while the swarm is broken. The node's own request records cover
   * their access. If the storage format lacks those records, a reachable leader is tried for one
   * second.
   */
  void recordContainerAccess(
      IncomingRequest request,
      RouteRule rule,
      @Nullable TaskContainer container,
      Optional<NodeId> localNode,
      boolean isHostAdmin)
      throws IOException {
    if (accessKindOrEmpty(rule).isEmpty()) {
      return;
    }
    ActiveSwarm swarm = gate.activeSwarm();
    boolean hasRequestRecords = swarm.view().current().supports(Feature.REQUEST_RECORDS);
    if (isHostAdmin && (hasRequestRecords || swarm.leader().staleReason().isPresent())) {
      return;
    }
    ContainerEntered entered = describe(request, rule, container, localNode, hasRequestRecords);
    CompletableFuture<Void> written =
        send(
                request,
                new Note(
                    requestLine(request),
                    null,
                    entered,
                    null,
                    ApprovalHeader.authorizingApproval(request.head().headers())))
            .toCompletableFuture();
    try {
      ApiException.await(
          isHostAdmin ? written.completeOnTimeout(null, 1, TimeUnit.SECONDS) : written);
      request.markRecorded();
    } catch (ApiException failure) {
      if (!isHostAdmin) {
        throw failure;
      }
    }
  }

  /** Omits newer fields before storage format 3, because an older leader would reject them. */
  private ContainerEntered describe(
      IncomingRequest request,
      RouteRule rule,
      @Nullable TaskContainer container,
      Optional<NodeId> localNode,
      boolean hasRequestRecords)
      throws IOException {
    String action = accessKindOrEmpty(rule);
    ExecConfig exec = action.equals("exec") ? ExecConfig.of(request) : null;
    List<String> command =
        exec != null
            ? Objects.requireNonNullElse(exec.cmd(), List.of())
            : request.query().all(action.equals("kill") ? "signal" : "path");
    String name = container == null ? rule.objectName(request.target()) : container.name();
    String service =
        container == null ? "" : OneOffNames.realServiceId(container.task().serviceId()).value();
    if (!hasRequestRecords) {
      return new ContainerEntered(action, name, service, command);
    }
    return new ContainerEntered(
        action,
        name,
        service,
        command,
        exec == null ? List.of() : AuditDetails.ofExec(request.json()),
        container == null ? "" : name.substring(name.lastIndexOf('.') + 1), // the task's ID
        (container == null ? localNode : Optional.of(container.node()))
            .map(NodeId::value)
            .orElse(null),
        Instant.now(),
        null);
  }

  CompletionStage<Void> recordApprovalRequest(IncomingRequest request, ApprovalRequested asked) {
    return send(request, new Note(requestLine(request), null, null, asked, null));
  }

  private static String requestLine(IncomingRequest request) {
    return sanitize(request.head().method() + " " + request.target().path());
  }

  /** Truncates untrusted text and replaces control characters, because terminals will show it. */
  private static String sanitize(String text) {
    return text.substring(0, Math.min(MAX_TEXT_LENGTH, text.length())).replaceAll("\\p{Cc}", "?");
  }

  private CompletionStage<Void> send(IncomingRequest request, Note note) {
    return CompletableFuture.completedFuture(note)
        .thenCompose(
            body -> InternalRequest.send(gate, request.principal(), PATH, body, this::write));
  }

  private CompletionStage<ApiResponse> write(ApiRequest request) {
    Note note = InternalRequest.parseBody(request, Note.class);
    ActiveSwarm swarm = gate.activeSwarm();
    Meta meta =
        new Meta(
            request.receivedAt(),
            request.principal(),
            Cause.command(request.id(), note.request()),
            note.approved()); // the approval that authorized the access
    if (note.refusal() != null) {
      swarm.refusals().recordRefusal(meta, EntityKind.ACCESS, note.request(), note.refusal());
      return CompletableFuture.completedFuture(ApiResponse.empty(204));
    }
    if (note.entered() != null && !swarm.view().current().supports(Feature.EXEC_RECORDS)) {
      recordAsRefusal(swarm, meta, note.entered());
    }
    return (note.entered() != null
            ? swarm.commands().recordExec(entityIdFor(swarm, note.entered()), note.entered(), meta)
            : swarm.commands().changeAccess(Objects.requireNonNull(note.asked()), meta))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(done -> ApiResponse.empty(204));
  }

  /** Returns the ID to store the event under: one per task for some actions, else a new one. */
  private static String entityIdFor(ActiveSwarm swarm, ContainerEntered entered) {
    return AuditRecordWriter.sharedEntityId(
            entered.action(), Objects.requireNonNullElse(entered.task(), ""))
        .orElseGet(swarm.ids()::next);
  }

  /** Records the access as a refused command, because storage format 1 has no event for it. */
  private static void recordAsRefusal(ActiveSwarm swarm, Meta meta, ContainerEntered entered) {
    String summary =
        sanitize((entered.action() + " " + String.join(" ", entered.command())).strip());
    swarm
        .refusals()
        .recordRefusal(
            meta,
            EntityKind.EXEC,
            sanitize(entered.container()),
            "the record of '%s', which may have run: it needs 'skep upgrade finish'"
                .formatted(summary));
  }
}
