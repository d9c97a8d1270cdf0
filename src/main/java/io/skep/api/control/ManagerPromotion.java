package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.model.Cause;
import io.skep.model.Failures;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Reachability;
import io.skep.node.NodeKeys;
import io.skep.raft.MembershipException;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds a new manager: sends it the managers' encryption keys, then adds it to the Raft group. */
public final class ManagerPromotion {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerPromotion.class);

  public static final String KEYS_PATH = "/control/v1/keys";
  public static final String READY_PATH = "/control/v1/ready";

  /** The status when a new manager is not reachable at the address that it advertises. */
  public static final int MANAGER_UNREACHABLE = 424;

  /**
   * Sent by a new manager when its journal is ready to join the Raft group.
   *
   * @param raft host and port of its Raft server
   * @param control host and port of its control port
   * @param format the newest storage format that it can read; 0 if unknown
   */
  public record Ready(String raft, String control, int format) {}

  /** The response to {@link Ready}: the new manager is a member of the Raft group. */
  public record Taken(boolean member) {}

  private final LocalManager manager;
  private final NodeKeys nodeKeys;
  private final String journalLocation;
  private final InstantSource clock;
  private final IdSource ids;

  public ManagerPromotion(
      LocalManager manager,
      NodeKeys keys,
      String journalLocation,
      InstantSource clock,
      IdSource ids) {
    this.manager = manager;
    this.nodeKeys = keys;
    this.journalLocation = journalLocation;
    this.clock = clock;
    this.ids = ids;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with("GET", KEYS_PATH, Access.MANAGER, this::keys)
        .with("POST", READY_PATH, Access.MANAGER, this::ready);
  }

  /**
   * Sends the shared keys. Only a leader with a quorum does so, because another manager may not
   * know yet that the requesting node was demoted or removed.
   */
  private CompletionStage<HttpResponse> keys(ControlRequest request) {
    request.discardBody();
    requireLeading();
    LOG.info("sending the managers' shared keys to node {}", request.identity().node());
    return CompletableFuture.completedFuture(
        ControlJson.ok(nodeKeys.exportShared(journalLocation)));
  }

  private CompletionStage<HttpResponse> ready(ControlRequest request) {
    NodeId node = request.identity().node();
    requireLeading();
    return request
        .json(Ready.class)
        .thenCompose(ready -> addToGroup(node, ready))
        .thenApply(done -> ControlJson.ok(new Taken(true)));
  }

  private void requireLeading() {
    if (!manager.isActiveLeader() || !manager.raftGroup().hasQuorum()) {
      throw new ControlException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
  }

  private boolean hasManagerRole(NodeId node) {
    return manager
        .view()
        .current()
        .node(node)
        .filter(entry -> NodeRole.MANAGER.is(entry.value().spec().role()))
        .isPresent();
  }

  /** Rethrows a membership failure as an error response, which the new manager reports. */
  private static Void rethrow(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    if (cause instanceof MembershipException refused) {
      boolean notReached = refused.reason() == MembershipException.Reason.NOT_REACHED;
      throw new ControlException(
          notReached ? MANAGER_UNREACHABLE : 503, String.valueOf(refused.getMessage()));
    }
    throw new CompletionException(cause);
  }

  private CompletionStage<Void> addToGroup(NodeId node, Ready ready) {
    if (manager.view().current().node(node).isEmpty()) {
      throw new ControlException(404, "node " + node + " not found");
    }
    if (!hasManagerRole(node)) {
      throw new ControlException(409, "node " + node + " should be a worker");
    }
    int format = manager.view().current().storageFormat();
    if (Math.max(ready.format(), Release.V0_1.format()) < format) { // Unknown counts as the oldest.
      throw new ControlException(
          409,
          "node %s cannot read the swarm's events of format %d: upgrade it to Skep %s"
              .formatted(node, format, Release.CURRENT.version()));
    }
    Commands commands = manager.commands();
    Meta meta =
        new Meta(
            clock.instant(),
            Principal.node(node),
            Cause.command(ids.next(), "join the managers' group at " + ready.raft()));
    return manager
        .raftGroup()
        .add(node.value(), ready.raft())
        .exceptionally(ManagerPromotion::rethrow)
        .thenCompose(
            added ->
                commands.node(
                    node,
                    new SetManagerStatus(
                        new ManagerStatus(false, Reachability.REACHABLE, ready.control())),
                    meta))
        .thenAccept(
            commandResult -> {
              if (!(commandResult instanceof CommandResult.Done)) {
                throw new ControlException(
                    503, "node " + node + " could not be updated: " + commandResult);
              }
            });
  }
}
