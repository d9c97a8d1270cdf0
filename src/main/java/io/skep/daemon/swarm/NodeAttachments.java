package io.skep.daemon.swarm;

import io.skep.agent.ContainerNetworks;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NetworkEngine;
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
final class NodeAttachments implements ContainerAttachments, ContainerNetworks.PlainContainers {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAttachments.class);
  private static final Executor THREADS = task -> Thread.ofVirtual().name("attachment").start(task);
  private static final Duration ELECTION = Duration.ofSeconds(10);

  private final LeaderRequests requests;
  private final Supplier<SwarmState> state;
  private final Engine engine;
  private final ContainerNetworks networks;

  NodeAttachments(
      LeaderRequests requests,
      Supplier<SwarmState> state,
      Engine engine,
      ContainerNetworks networks) {
    this.requests = requests;
    this.state = state;
    this.engine = engine;
    this.networks = networks;
  }

  private interface Asked<T> {
    T ask() throws InterruptedException;
  }

  private static <T> CompletionStage<T> async(Asked<T> question) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return question.ask();
          } catch (ControlException e) {
            throw new ApiException(e.status(), String.valueOf(e.getMessage()));
          } catch (EngineException e) {
            throw new ApiException(500, e.words());
          } catch (InterruptedException e) {
            throw new ApiException(503, "this node is leaving its swarm");
          }
        },
        THREADS);
  }

  @Override
  public CompletionStage<Place> attach(
      String container,
      String name,
      String network,
      List<String> aliases,
      @Nullable String address) {
    Attach wanted = new Attach(container, name, network, aliases, address);
    return async(
        () -> {
          String trouble = networks.trouble().orElse("");
          if (!trouble.isEmpty() || !(engine instanceof NetworkEngine here)) {
            throw new ApiException(
                501, "network " + network + " cannot be reached from this node: " + trouble);
          }
          OverlayAttachment attachment =
              LeaderRequests.duringElection(
                  () -> ask(ContainerAttachmentRoute.ATTACH, wanted, OverlayAttachment.class),
                  ELECTION);
          try {
            Optional<String> obstacle = networks.obstacle(attachment.network());
            if (obstacle.isPresent()) {
              throw new ApiException(501, obstacle.get());
            }
            EngineOverlay overlay = here.ensure(attachment.network());
            networks.settle(attachment);
            return new Place(attachment, overlay);
          } catch (ApiException | EngineException e) {
            Detach unused = new Detach(container, attachment.network().id());
            ask(ContainerAttachmentRoute.DETACH, unused, Detached.class);
            throw e;
          }
        });
  }

  @Override
  public CompletionStage<Void> rewired(String container) {
    return async(
            () -> {
              if (engine instanceof NetworkEngine here && here.alignGateway(container)) {
                settle(container);
              }
              return true;
            })
        .thenAccept(done -> {});
  }

  @Override
  public CompletionStage<Void> starting(String container) {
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

  /** Only logs a failure, because the container's networks have already been changed. */
  private void settle(String container) {
    try {
      networks.settle();
    } catch (EngineException e) {
      LOG.warn("container {}: {}", container, e.words());
    }
  }

  @Override
  public CompletionStage<Void> detach(String container, String networkId) {
    Detach gone = new Detach(container, networkId);
    return async(() -> ask(ContainerAttachmentRoute.DETACH, gone, Detached.class))
        .thenAccept(done -> {});
  }

  @Override
  public void removed(String container, String network) {
    logFailure(container, detach(container, network));
  }

  @Override
  public void changed(String container, String network, ObservedContainer observed) {
    Observe seen = new Observe(container, network, observed);
    logFailure(container, async(() -> ask(ContainerAttachmentRoute.OBSERVE, seen, Observed.class)));
  }

  private static void logFailure(String container, CompletionStage<?> report) {
    report.exceptionally(
        notNow -> {
          LOG.debug("the managers lack news of container {}", container, notNow);
          return null;
        });
  }

  private <T> T ask(String path, Object body, Class<T> answer) throws InterruptedException {
    SwarmState now = state.get();
    List<String> managers = new ArrayList<>(now.managers());
    if (now.isManager()) {
      managers.add(now.advertised()); // this node may be the leader
    }
    return requests.first(
        requests.leadersFirst(managers),
        to -> requests.client().post(to, path, body, answer),
        LeaderRequests.ASKING);
  }
}
