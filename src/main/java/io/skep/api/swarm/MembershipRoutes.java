package io.skep.api.swarm;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.ca.UnlockKey;
import io.skep.entity.node.ManagerStatus;
import io.skep.model.EntityKind;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The routes to create, join, leave or unlock a swarm; never forwarded to another manager. */
public record MembershipRoutes(SwarmLifecycle lifecycle, ManagerGate gate) {
  private static final String LAST_MANAGER_MESSAGE =
      "You are attempting to leave the swarm on a node that is participating as a manager."
          + " Removing the last manager erases all current state of the swarm. Use `--force` to"
          + " ignore this message. ";
  private static final String MANAGER_MESSAGE =
      "You are attempting to leave the swarm on a node that is participating as a manager. ";
  private static final String LOST_CONSENSUS_MESSAGE =
      "The only way to restore a swarm that has lost consensus is to reinitialize it with"
          + " `--force-new-cluster`. Use `--force` to suppress this message.";
  private static final String LOCKED_MESSAGE =
      "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this"
          + " message.";

  private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(20);

  public void addTo(Router.Builder routes) {
    routes
        .post("/swarm/init", this::init)
        .post("/swarm/join", this::join)
        .post("/swarm/leave", this::leave)
        .post("/swarm/unlock", this::unlock);
  }

  private CompletionStage<ApiResponse> init(ApiRequest request) {
    InitRequest body = DockerMapper.read(request.json(), InitRequest.class);
    // Forcing needs an active manager (else activeSwarm throws), or one yet to read its log.
    boolean reinitialize = body.forceNewCluster() && lifecycle.state() != LocalNodeState.INACTIVE;
    if (!reinitialize) {
      gate.requireNotInSwarm();
    } else if (!lifecycle.localStatus().error().startsWith(LocalNodeStatus.LOG_UNREAD_ERROR)) {
      gate.activeSwarm();
    }
    SwarmInit checked = InitChecks.check(body, request.receivedAt());
    return (reinitialize
            ? lifecycle.forceNewCluster(checked, ErrorResponses.commandMeta(request))
            : lifecycle.init(checked, ErrorResponses.commandMeta(request)))
        .thenApply(node -> ApiResponse.json(200, node.value()));
  }

  private CompletionStage<ApiResponse> join(ApiRequest request) {
    JoinRequest body = DockerMapper.read(request.json(), JoinRequest.class);
    // A node without a valid certificate may join its swarm again.
    if (!lifecycle.mayRejoin()) {
      gate.requireNotInSwarm();
    }
    return lifecycle
        .join(InitChecks.check(body), ErrorResponses.commandMeta(request))
        .thenApply(done -> ApiResponse.empty(200));
  }

  private CompletionStage<ApiResponse> leave(ApiRequest request) {
    boolean force = request.query().flag("force");
    // "docker node demote" returns before the node has become a worker.
    return force || !isBeingDemoted()
        ? leave(request, force)
        : ManagerGate.waitWhile(
                this::isBeingDemoted, System.nanoTime() + DEMOTION_TIMEOUT.toNanos())
            .thenCompose(_ -> leave(request, false));
  }

  private CompletionStage<ApiResponse> leave(ApiRequest request, boolean force) {
    gate.requireInSwarm();
    if (!force && lifecycle.state() == LocalNodeState.LOCKED) {
      throw new ApiException(503, LOCKED_MESSAGE);
    }
    if (!force && lifecycle.activeSwarm().isPresent()) {
      ActiveSwarm swarm = gate.activeSwarm();
      return Mutations.runAudited(
          swarm,
          request,
          EntityKind.SWARM,
          "",
          () -> CompletableFuture.failedFuture(new ApiException(503, leaveRefusal(swarm))));
    }
    return lifecycle
        .leave(force, ErrorResponses.commandMeta(request))
        .thenApply(done -> ApiResponse.empty(200));
  }

  /** Whether this node should be a worker, but still runs as a manager. */
  private boolean isBeingDemoted() {
    return lifecycle
        .activeSwarm()
        .flatMap(swarm -> lifecycle.localNodeId().flatMap(swarm.view().current()::node))
        .filter(node -> NodeRole.WORKER.is(node.value().spec().role()))
        .isPresent();
  }

  private String leaveRefusal(ActiveSwarm swarm) {
    if (isBeingDemoted()) {
      return MANAGER_MESSAGE
          + "Its demotion has not finished yet. Check `skep health`, and try again.";
    }
    List<ManagerStatus> managers =
        swarm.view().current().nodes().values().stream()
            .map(node -> node.value().managerStatus())
            .filter(Objects::nonNull)
            .toList();
    long reachable =
        managers.stream()
            .filter(manager -> Reachability.REACHABLE.is(manager.reachability()))
            .count();
    if (managers.size() <= 1) {
      return LAST_MANAGER_MESSAGE;
    }
    // Whether this manager's data is current, and the other reachable managers are no majority.
    boolean losesQuorum =
        swarm.leader().staleReason().isEmpty() && reachable - 2 <= managers.size() - reachable;
    String quorumWarning =
        ("Removing this node leaves %d managers out of %d."
                + " Without a Raft quorum your swarm will be inaccessible. ")
            .formatted(reachable - 1, managers.size());
    return MANAGER_MESSAGE + (losesQuorum ? quorumWarning : "") + LOST_CONSENSUS_MESSAGE;
  }

  private record UnlockRequest(@JsonProperty("UnlockKey") @Nullable String key) {}

  private CompletionStage<ApiResponse> unlock(ApiRequest request) {
    UnlockRequest body = DockerMapper.read(request.json(), UnlockRequest.class);
    if (lifecycle.state() == LocalNodeState.INACTIVE) { // Throws "not a swarm manager".
      gate.activeSwarm();
    }
    if (lifecycle.state() != LocalNodeState.LOCKED) {
      throw new ApiException(409, "swarm is not locked");
    }
    return lifecycle
        .unlock(
            UnlockKey.parse(body.key() == null ? "" : body.key())
                .orElseThrow(() -> new ApiException(400, "invalid key string")))
        .thenApply(done -> ApiResponse.empty(200));
  }
}
