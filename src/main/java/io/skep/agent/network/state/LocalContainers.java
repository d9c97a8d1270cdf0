package io.skep.agent.network.state;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.host.ContainerNetworks.ContainerReporter;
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
 * Caches this node's containers in swarm networks, as Docker Engine last listed them. Also reports
 * to the managers when standalone containers (those that are not tasks) change or are removed.
 */
public final class LocalContainers {
  /**
   * How many refreshes list the containers after an event. One is not enough, because the engine
   * sends a connect event shortly before it lists the container in the network.
   */
  private static final int LISTINGS_PER_EVENT = 2;

  /** Every Nth refresh checks for removed containers, in case an event was missed. */
  private static final int REMOVAL_CHECK_PERIOD = 10;

  private final NetworkEngine engine;
  private final RemovedContainers removalDetector;

  // Guarded by this.
  private int pendingListings = LISTINGS_PER_EVENT;

  private volatile List<NetworkedContainer> containers = List.of();
  private volatile @Nullable ContainerReporter managerReporter;

  // Used by one refresh at a time.
  private final ChangedContainers changeDetector = new ChangedContainers();
  private Map<String, NetworkEngine.ListedContainer> listed = Map.of();
  private int refreshCount;

  public LocalContainers(NodeId self, NetworkEngine engine) {
    this.engine = engine;
    this.removalDetector = new RemovedContainers(self.value());
  }

  public void reportTo(ContainerReporter reporter) {
    managerReporter = reporter;
  }

  public synchronized void invalidate() {
    pendingListings = LISTINGS_PER_EVENT;
  }

  /** Whether a listing is pending, or the delayed report of a container that has yet to start. */
  public synchronized boolean hasPendingWork() {
    return pendingListings > 0 || (!listed.isEmpty() && changeDetector.hasDelayedReport());
  }

  private synchronized boolean takePendingListing() {
    boolean relist = pendingListings > 0;
    pendingListings = Math.max(0, pendingListings - 1);
    return relist;
  }

  public List<NetworkedContainer> cached() {
    return containers;
  }

  /** Runs {@link #refresh} on another thread. Only one may run at a time. */
  public Future<Optional<EngineException>> refreshAsync(NetworkState state) {
    FutureTask<Optional<EngineException>> listing = new FutureTask<>(() -> refresh(state));
    Thread.ofVirtual().name("network-containers").start(listing);
    return listing;
  }

  /** Waits for a refresh, and returns whether it has finished in time. */
  public static boolean await(Future<?> listing, Duration timeout) throws InterruptedException {
    try {
      listing.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return listing.isDone();
    }
  }

  /** Returns the engine's error from a refresh, if any. Cancels a refresh that has not finished. */
  public static Optional<EngineException> error(Future<Optional<EngineException>> listing) {
    if (listing.cancel(true)) {
      return Optional.of(EngineException.unavailable("interrupted while containers are listed"));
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
  private Optional<EngineException> refresh(NetworkState state) {
    boolean relist = takePendingListing();
    try {
      if (relist) {
        containers = engine.networkedContainers();
      }
      ContainerReporter reporter = managerReporter;
      if (reporter != null) {
        report(removalDetector.standaloneIn(state), relist, reporter);
      }
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(e);
    }
  }

  private void report(List<TaskEndpoint> standalone, boolean relist, ContainerReporter reporter) {
    if (standalone.isEmpty()) {
      listed = Map.of();
      return;
    }
    if (relist || listed.isEmpty() || ++refreshCount % REMOVAL_CHECK_PERIOD == 0) {
      listed = engine.containers();
      for (TaskEndpoint gone :
          removalDetector.findRemoved(standalone, listed.keySet(), System.nanoTime())) {
        gone.addresses()
            .keySet()
            .forEach(network -> reporter.reportRemoved(gone.container(), network));
      }
    }
    changeDetector
        .findChanged(standalone, listed, System.nanoTime())
        .forEach(
            (expected, actual) -> {
              for (String network : expected.addresses().keySet()) {
                reporter.reportChanged(expected.container(), network, observed(actual));
              }
            });
  }

  private ObservedContainer observed(NetworkEngine.ListedContainer container) {
    Set<String> hostnames = new TreeSet<>(Set.of(TaskEndpoint.shortId(container.id())));
    engine.hostname(container.id()).ifPresent(hostnames::add);
    return new ObservedContainer(container.name(), List.copyOf(hostnames), container.running());
  }
}
