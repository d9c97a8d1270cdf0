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
  private final DataDirectory dataDirectory;
  private final ActorSystem<?> system;
  private final SwarmOperations operations;
  private volatile @Nullable PendingJoin pending;

  /**
   * The operations of the daemon that a join needs. {@code activate} registers the started node,
   * {@code leave} does nothing if it has left already, and {@code enqueue} runs a task after the
   * current operation. {@code requireNotInSwarm} also throws during a join.
   */
  record SwarmOperations(
      Runnable requireNotInSwarm,
      Consumer<SwarmNode> activate,
      Consumer<SwarmNode> leave,
      Supplier<NodeDependencies> dependencies,
      Consumer<Runnable> enqueue) {}

  SwarmJoiner(
      DaemonOptions options,
      DataDirectory dataDirectory,
      ActorSystem<?> system,
      SwarmOperations operations) {
    this.options = options;
    this.dataDirectory = dataDirectory;
    this.system = system;
    this.operations = operations;
  }

  @Nullable LocalNodeStatus localStatus() {
    PendingJoin joining = pending;
    return joining == null ? null : joining.localStatus();
  }

  /** Whether a manager has admitted this node, which is still starting. */
  boolean isAdmitted() {
    return Optional.ofNullable(pending).filter(PendingJoin::isAdmitted).isPresent();
  }

  Optional<String> lastFailure() {
    return Optional.ofNullable(pending).flatMap(PendingJoin::lastFailure);
  }

  boolean cancel() {
    PendingJoin joining = pending;
    pending = null;
    if (joining != null) {
      joining.cancel();
    }
    return joining != null;
  }

  /** Starts a join. {@code done} completes when the node is ready, or fails on a refusal. */
  void start(SwarmJoin request, CompletableFuture<Void> done) {
    try {
      operations.requireNotInSwarm().run();
      NodeEnrollment nodeEnrollment =
          NodeEnrollment.of(
              new ManagerDiscovery(options.settings().discovery()).resolve(request),
              options.defaultAdvertiseAddress());
      PendingJoin joining = new PendingJoin(nodeEnrollment, options, system, done);
      pending = joining;
      joining.start(
          joinedNode -> operations.enqueue().accept(() -> finish(joining, joinedNode)),
          () -> clearPending(joining));
    } catch (AdvertiseAddress.InvalidAddressException e) {
      done.completeExceptionally(new ApiException(400, String.valueOf(e.getMessage())));
    } catch (ApiException refused) {
      done.completeExceptionally(refused);
    }
  }

  /**
   * Replaces the invalid certificate of a swarm member; blocks. Unlike a join, this does not go on
   * in the background, because the node's status could show neither progress nor a refusal.
   */
  void rejoin(SwarmJoin request, SwarmNode node) {
    List<String> managers =
        new ManagerDiscovery(options.settings().discovery()).resolve(request).managers();
    JoinClient.Attempt<NodeCertificate> attempt =
        new JoinClient(system, options.settings().control())
            .rejoin(request.token(), node.credentials().nodeCertificate(), managers);
    NodeCertificate renewed;
    try {
      renewed =
          attempt
              .result()
              .toCompletableFuture()
              .orTimeout(PendingJoin.CLIENT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .join();
    } catch (CompletionException e) {
      attempt.cancel();
      throw e.getCause() instanceof TimeoutException
          ? new ApiException(
              503,
              "no manager renewed the certificate: " + attempt.lastFailure().orElse("no answer"))
          : PendingJoin.toApiException(e);
    }
    if (node.isClosed()) {
      throw new ApiException(503, "this node has restarted or left meanwhile; try again");
    }
    node.credentials().replace(renewed);
    LOG.info("certificate renewed for a join token, valid until {}", node.credentials().notAfter());
  }

  private void clearPending(PendingJoin joining) {
    if (joining == pending) {
      pending = null;
    }
  }

  private void leave(SwarmNode node, Runnable afterwards) {
    try {
      operations.leave().accept(node);
    } finally {
      afterwards.run();
    }
  }

  private void finish(PendingJoin joining, JoinedNode joinedNode) {
    if (joining != pending) {
      return;
    }
    try {
      dataDirectory.dropUnfinishedSwarm(); // deletes the files of an interrupted "swarm init"
      SwarmNode node = joining.startNode(joinedNode, operations.dependencies().get());
      operations.activate().accept(node);
      pending = null;
      LOG.info("node {} joined swarm {}", node.state().nodeId(), node.state().clusterId());
      JoinNetworkCheck.start(node); // logs a warning if other nodes are unreachable
      // The callback leaves again, if the other managers cannot reach this new manager.
      joining.completeWhenReady(
          node, afterwards -> operations.enqueue().accept(() -> leave(node, afterwards)));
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
