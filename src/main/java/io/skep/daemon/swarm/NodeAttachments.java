package io.skep.daemon.swarm;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.host.ContainerNetworks;
import io.skep.api.control.ContainerAttachmentRoute;
import io.skep.api.control.ContainerAttachmentRoute.Attach;
import io.skep.api.control.ContainerAttachmentRoute.Detach;
import io.skep.api.control.ContainerAttachmentRoute.Detached;
import io.skep.api.control.ContainerAttachmentRoute.Observe;
import io.skep.api.control.ContainerAttachmentRoute.Observed;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.http.ApiException;
import io.skep.model.ObservedContainer;
import io.skep.node.SwarmState;
import io.skep.protocol.OverlayAttachment;
import io.skep.transport.ControlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Attaches this node's non-task containers to swarm networks, by requests to the leader. */
final class NodeAttachments implements ContainerAttachments, ContainerNetworks.ContainerReporter {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAttachments.class);
  private static final Executor VIRTUAL_THREADS =
      task -> Thread.ofVirtual().name("attachment").start(task);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  private final LeaderRequests requests;
  private final Supplier<SwarmState> swarmState;
  private final Engine engine;
  private final ContainerNetworks networks;

  NodeAttachments(
      LeaderRequests requests,
      Supplier<SwarmState> swarmState,
      Engine engine,
      ContainerNetworks networks) {
    this.requests = requests;
    this.swarmState = swarmState;
    this.engine = engine;
    this.networks = networks;
  }

  private interface BlockingCall<T> {
    T call() throws InterruptedException;
  }

  private static <T> CompletionStage<T> async(BlockingCall<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return call.call();
          } catch (ControlException e) {
            throw new ApiException(e.status(), String.valueOf(e.getMessage()));
          } catch (EngineException e) {
            throw new ApiException(500, e.message());
          } catch (InterruptedException e) {
            throw new ApiException(503, "this node is leaving its swarm");
          }
        },
        VIRTUAL_THREADS);
  }

  @Override
  public CompletionStage<Allocation> attach(
      String container,
      String name,
      String network,
      List<String> aliases,
      @Nullable String address) {
    Attach request = new Attach(container, name, network, aliases, address);
    return async(
        () -> {
          String error = networks.unavailableReason().orElse("");
          if (!error.isEmpty() || !(engine instanceof NetworkEngine networkEngine)) {
            throw new ApiException(
                501, "network " + network + " cannot be reached from this node: " + error);
          }
          OverlayAttachment attachment =
              LeaderRequests.retryDuringElection(
                  () ->
                      sendToLeader(
                          ContainerAttachmentRoute.ATTACH_PATH, request, OverlayAttachment.class),
                  ELECTION_TIMEOUT);
          try {
            Optional<String> unsupported = networks.unsupportedReason(attachment.network());
            if (unsupported.isPresent()) {
              throw new ApiException(501, unsupported.get());
            }
            EngineOverlay overlay = networkEngine.ensureOverlay(attachment.network());
            networks.awaitApplied(attachment);
            return new Allocation(attachment, overlay);
          } catch (ApiException | EngineException e) {
            Detach rollback = new Detach(container, attachment.network().id());
            sendToLeader(ContainerAttachmentRoute.DETACH_PATH, rollback, Detached.class);
            throw e;
          }
        });
  }

  /** Connects the container to the gateway network or disconnects it, as its networks require. */
  @Override
  public CompletionStage<Void> onNetworksChanged(String container) {
    return async(
            () -> {
              if (engine instanceof NetworkEngine networkEngine
                  && networkEngine.reconcileGateway(container)) {
                awaitNetworksApplied(container);
              }
              return true;
            })
        .thenAccept(done -> {});
  }

  @Override
  public CompletionStage<Void> prepareStart(String container) {
    return async(
            () -> {
              beforeStart(container);
              return true;
            })
        .thenAccept(done -> {});
  }

  /** Ignores temporary engine errors, because the start itself then reports them to the client. */
  private void beforeStart(String container) {
    try {
      networks.beforeStart(container);
    } catch (EngineException e) {
      if (!e.isTemporary()) {
        throw e;
      }
      LOG.debug("container {} starts with the links that it has", container, e);
    }
  }

  /** Waits until the node has applied the change. Only logs a failure, as the change is made. */
  private void awaitNetworksApplied(String container) {
    try {
      networks.awaitApplied();
    } catch (EngineException e) {
      LOG.warn("container {}: {}", container, e.message());
    }
  }

  @Override
  public CompletionStage<Void> detach(String container, String networkId) {
    Detach request = new Detach(container, networkId);
    return async(() -> sendToLeader(ContainerAttachmentRoute.DETACH_PATH, request, Detached.class))
        .thenAccept(done -> {});
  }

  @Override
  public void reportRemoved(String container, String network) {
    logFailure(container, detach(container, network));
  }

  @Override
  public void reportChanged(String container, String network, ObservedContainer observed) {
    Observe request = new Observe(container, network, observed);
    logFailure(
        container,
        async(() -> sendToLeader(ContainerAttachmentRoute.OBSERVE_PATH, request, Observed.class)));
  }

  private static void logFailure(String container, CompletionStage<?> report) {
    report.exceptionally(
        failure -> {
          LOG.debug("cannot report container {} to the managers", container, failure);
          return null;
        });
  }

  private <T> T sendToLeader(String path, Object body, Class<T> responseType)
      throws InterruptedException {
    SwarmState current = swarmState.get();
    List<String> managers = new ArrayList<>(current.managers());
    if (current.isManager()) {
      managers.add(current.controlAddress()); // this node may be the leader
    }
    return requests.firstResponse(
        requests.withLeaderFirst(managers),
        to -> requests.client().post(to, path, body, responseType),
        LeaderRequests.REQUEST_TIMEOUT);
  }
}
