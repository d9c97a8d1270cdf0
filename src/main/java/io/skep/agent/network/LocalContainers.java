package io.skep.agent.network;

import io.skep.agent.ContainerNetworks.PlainContainers;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.model.NodeId;
import io.skep.model.ObservedContainer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Caches this node's containers in swarm networks, as the engine last listed them. Also reports to
 * the managers when plain containers (those that are not tasks) change or are removed.
 */
final class LocalContainers {
  /**
   * How many refreshes list the containers after an event. One is not enough, because the engine
   * sends a connect event shortly before it lists the container in the network.
   */
  private static final int LOOKS = 2;

  /** Every Nth refresh checks for removed containers, in case an event was missed. */
  private static final int LOOK_FOR_REMOVED = 10;

  private final NetworkEngine engine;
  private final RemovedContainers removed;

  // Guarded by this.
  private int looks = LOOKS;

  private volatile List<NetworkedContainer> containers = List.of();
  private volatile @Nullable PlainContainers managers;

  // Used by one refresh at a time.
  private final ChangedContainers changes = new ChangedContainers();
  private Map<String, NetworkEngine.Listed> listed = Map.of();
  private int checks;

  LocalContainers(NodeId self, NetworkEngine engine) {
    this.engine = engine;
    this.removed = new RemovedContainers(self.value());
  }

  void reportTo(PlainContainers next) {
    managers = next;
  }

  /** Makes the next refreshes list the containers again. */
  synchronized void changed() {
    looks = LOOKS;
  }

  /** Whether a listing or a delayed report is pending. */
  synchronized boolean haveChanged() {
    return looks > 0 || (!listed.isEmpty() && changes.holdsBack());
  }

  private synchronized boolean look() {
    boolean look = looks > 0;
    looks = Math.max(0, looks - 1);
    return look;
  }

  List<NetworkedContainer> last() {
    return containers;
  }

  /** Runs {@link #refresh} on another thread. Only one may run at a time. */
  Future<Optional<EngineException>> refreshAside(NetworkState now) {
    FutureTask<Optional<EngineException>> listing = new FutureTask<>(() -> refresh(now));
    Thread.ofVirtual().name("network-containers").start(listing);
    return listing;
  }

  /** Waits for a refresh, and returns whether it has finished in time. */
  static boolean isDone(Future<?> listing, Duration limit) throws InterruptedException {
    try {
      listing.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return listing.isDone();
    }
  }

  /** Returns the engine's error from a refresh, if any. Cancels a refresh that has not finished. */
  static Optional<EngineException> result(Future<Optional<EngineException>> listing) {
    if (listing.cancel(true)) {
      return Optional.of(EngineException.unavailable("given up while containers are listed"));
    }
    if (listing.state() == Future.State.FAILED) {
      throw new IllegalStateException(listing.exceptionNow().toString(), listing.exceptionNow());
    }
    return listing.resultNow();
  }

  /**
   * Lists the containers if they may have changed, and returns the engine's error, if any. On an
   * error the cached list stays in use, as the kernel must still follow changes on other nodes.
   */
  private Optional<EngineException> refresh(NetworkState now) {
    boolean look = look();
    try {
      if (look) {
        containers = engine.networked();
      }
      PlainContainers to = managers;
      if (to != null) {
        report(removed.known(now), look, to);
      }
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(e);
    }
  }

  private void report(List<TaskEndpoint> plain, boolean look, PlainContainers to) {
    if (plain.isEmpty()) {
      listed = Map.of();
      return;
    }
    if (look || listed.isEmpty() || ++checks % LOOK_FOR_REMOVED == 0) {
      listed = engine.containers();
      for (TaskEndpoint gone : removed.among(plain, listed.keySet(), System.nanoTime())) {
        gone.addresses().keySet().forEach(network -> to.removed(gone.container(), network));
      }
    }
    changes
        .among(plain, listed, System.nanoTime())
        .forEach(
            (told, actual) -> {
              for (String network : told.addresses().keySet()) {
                to.changed(told.container(), network, observed(actual));
              }
            });
  }

  private ObservedContainer observed(NetworkEngine.Listed container) {
    Set<String> hostnames = new TreeSet<>(Set.of(TaskEndpoint.shortId(container.id())));
    engine.hostname(container.id()).ifPresent(hostnames::add);
    return new ObservedContainer(container.name(), List.copyOf(hostnames), container.running());
  }
}
