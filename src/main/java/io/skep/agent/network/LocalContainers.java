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
 * This node's containers in networks of the swarm, as its engine last listed them. Also tells the
 * managers what has become of plain containers.
 */
final class LocalContainers {
  /**
   * In how many rounds containers are listed after an event. Once is not enough: the engine tells
   * that a container was connected a moment before it lists the container in the network.
   */
  private static final int LOOKS = 2;

  /** In how many rounds removed containers are looked for once, in case an event was missed. */
  private static final int LOOK_FOR_REMOVED = 10;

  private final NetworkEngine engine;
  private final RemovedContainers removed;

  // Guarded by this.
  private int looks = LOOKS;

  private volatile List<NetworkedContainer> containers = List.of();
  private volatile @Nullable PlainContainers managers;

  // Used by one round at a time.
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

  /** Containers may have changed, and are listed in the next rounds. */
  synchronized void changed() {
    looks = LOOKS;
  }

  /** Whether the next round lists them, or has one to report soon. */
  synchronized boolean haveChanged() {
    return looks > 0 || (!listed.isEmpty() && changes.holdsBack());
  }

  private synchronized boolean look() {
    boolean look = looks > 0;
    looks = Math.max(0, looks - 1);
    return look;
  }

  /** The containers that were listed last. */
  List<NetworkedContainer> last() {
    return containers;
  }

  /** Begins to {@link #refresh} on another thread; the next may begin when that is done. */
  Future<Optional<EngineException>> refreshAside(NetworkState now) {
    FutureTask<Optional<EngineException>> listing = new FutureTask<>(() -> refresh(now));
    Thread.ofVirtual().name("network-containers").start(listing);
    return listing;
  }

  /** Waits for a refresh, and returns whether it is done. */
  static boolean isDone(Future<?> listing, Duration limit) throws InterruptedException {
    try {
      listing.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return listing.isDone();
    }
  }

  /** Returns why the engine did not answer; gives up a refresh that is not done. */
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
   * Looks at the containers, if they may have changed. Without the engine, the last ones count: the
   * kernel must still follow what happens on other nodes.
   *
   * @return why the engine did not answer; empty if it did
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
