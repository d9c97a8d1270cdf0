package io.skep.daemon.swarm;

import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.http.ApiException;
import io.skep.ca.NodeCertificate;
import io.skep.daemon.peers.ManagerDiscovery;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.node.AdvertiseAddress;
import io.skep.node.DataDirectory;
import io.skep.transport.JoinClient;
import io.skep.transport.JoinedNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins this daemon to a swarm. At most one join is in progress. */
final class SwarmJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmJoiner.class);

  private final DaemonOptions options;
  private final DataDirectory data;
  private final ActorSystem<?> system;
  private final SwarmOperations door;
  private volatile @Nullable PendingJoin pending;

  /**
   * The operations of the daemon that a join needs.
   *
   * @param requireOutside throws an {@link ApiException} if the daemon is in a swarm or joining one
   * @param enter registers the started node
   * @param leave makes the node leave the swarm, if it is still in it
   * @param later runs a task after the current operation
   */
  record SwarmOperations(
      Runnable requireOutside,
      Consumer<SwarmNode> enter,
      Consumer<SwarmNode> leave,
      Supplier<NodeDependencies> around,
      Consumer<Runnable> later) {}

  SwarmJoiner(
      DaemonOptions options, DataDirectory data, ActorSystem<?> system, SwarmOperations door) {
    this.options = options;
    this.data = data;
    this.system = system;
    this.door = door;
  }

  /** The status of the join in progress; null if there is none. */
  @Nullable LocalNodeStatus localStatus() {
    PendingJoin joining = pending;
    return joining == null ? null : joining.localStatus();
  }

  /** Whether a manager has admitted this node, which is still starting. */
  boolean isAdmitted() {
    return Optional.ofNullable(pending).filter(PendingJoin::isAdmitted).isPresent();
  }

  Optional<String> obstacle() {
    return Optional.ofNullable(pending).flatMap(PendingJoin::obstacle);
  }

  /** Cancels the join; returns whether there was one. */
  boolean cancel() {
    PendingJoin joining = pending;
    pending = null;
    if (joining != null) {
      joining.cancel();
    }
    return joining != null;
  }

  /** Starts a join. {@code done} completes when the node is ready, or fails on a refusal. */
  void begin(SwarmJoin request, CompletableFuture<Void> done) {
    try {
      door.requireOutside().run();
      NodeEnrollment nodeEnrollment =
          NodeEnrollment.of(
              new ManagerDiscovery(options.settings().discovery()).resolve(request),
              options.defaultAdvertiseAddress());
      PendingJoin joining = new PendingJoin(nodeEnrollment, options, system, done);
      pending = joining;
      joining.start(
          joinedNode -> door.later().accept(() -> finish(joining, joinedNode)),
          () -> forget(joining));
    } catch (AdvertiseAddress.Unusable e) {
      done.completeExceptionally(new ApiException(400, String.valueOf(e.getMessage())));
    } catch (ApiException refused) {
      done.completeExceptionally(refused);
    }
  }

  /**
   * Replaces the invalid certificate of a swarm member; blocks. Unlike a join, it does not continue
   * in the background, because the node could show neither progress nor a refusal.
   */
  void rejoin(SwarmJoin request, SwarmNode node) {
    List<String> managers =
        new ManagerDiscovery(options.settings().discovery()).resolve(request).managers();
    JoinClient.Attempt<NodeCertificate> attempt =
        new JoinClient(system, options.settings().control())
            .rejoin(request.token(), node.credentials().certified(), managers);
    NodeCertificate renewed;
    try {
      renewed =
          attempt
              .result()
              .toCompletableFuture()
              .orTimeout(PendingJoin.CLIENTS_WAIT.toMillis(), TimeUnit.MILLISECONDS)
              .join();
    } catch (CompletionException e) {
      attempt.cancel();
      throw e.getCause() instanceof TimeoutException
          ? new ApiException(
              503, "no manager renewed the certificate: " + attempt.obstacle().orElse("no answer"))
          : PendingJoin.words(e);
    }
    if (node.isClosed()) {
      throw new ApiException(503, "this node has restarted or left meanwhile; try again");
    }
    node.credentials().replace(renewed);
    LOG.info("certificate renewed for a join token, valid until {}", node.credentials().notAfter());
  }

  private void forget(PendingJoin joining) {
    if (joining == pending) {
      pending = null;
    }
  }

  private void leave(SwarmNode made, Runnable then) {
    try {
      door.leave().accept(made);
    } finally {
      then.run();
    }
  }

  private void finish(PendingJoin joining, JoinedNode joinedNode) {
    if (joining != pending) {
      return;
    }
    try {
      data.dropUnfinishedSwarm();
      SwarmNode made = joining.settle(joinedNode, door.around().get());
      door.enter().accept(made);
      pending = null;
      LOG.info("node {} joined swarm {}", made.state().nodeId(), made.state().clusterId());
      JoinCheck.begin(made);
      joining.await(made, then -> door.later().accept(() -> leave(made, then)));
    } catch (IOException | RuntimeException e) {
      LOG.error("this machine was admitted to a swarm but could not start as its node", e);
      pending = null;
      joining
          .done()
          .completeExceptionally(
              new ApiException(500, "could not start this node in the swarm: " + e.getMessage()));
    }
  }
}
