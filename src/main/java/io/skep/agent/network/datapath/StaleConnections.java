package io.skep.agent.network.datapath;

import io.skep.agent.network.datapath.ConnectionTargets.FlushScope;
import io.skep.agent.network.datapath.TrackedConnections.Connection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Flushes stale conntrack entries in containers on a background thread. To list one namespace's
 * entries, the kernel walks the table of all namespaces, which takes milliseconds per container. So
 * no caller waits, and requests that queue up in the meantime share one walk. Thread-safe.
 */
public final class StaleConnections {
  private static final Executor FLUSH_THREAD =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("stale-connections").factory());

  private final Map<Long, List<Map<InetAddress, FlushScope>>> pending = new HashMap<>();

  /** Schedules a flush in a process's network namespace; {@code stale} is by server address. */
  synchronized void add(long pid, Map<InetAddress, FlushScope> stale) {
    if (stale.isEmpty()) {
      return;
    }
    if (!pending.containsKey(pid)) {
      FLUSH_THREAD.execute(() -> flush(pid));
    }
    pending.computeIfAbsent(pid, key -> new ArrayList<>()).add(stale);
  }

  public static void flushAfter(Duration delay, long pid, Predicate<Connection> filter) {
    CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, FLUSH_THREAD)
        .execute(() -> TrackedConnections.flush(pid, filter));
  }

  private synchronized List<Map<InetAddress, FlushScope>> take(long pid) {
    return Objects.requireNonNullElse(pending.remove(pid), List.of());
  }

  private void flush(long pid) {
    List<Map<InetAddress, FlushScope>> all = take(pid);
    TrackedConnections.flush(pid, each -> all.stream().anyMatch(stale -> isStale(each, stale)));
  }

  static boolean isStale(Connection connection, Map<InetAddress, FlushScope> stale) {
    FlushScope scope = stale.get(connection.server());
    return scope != null && scope.covers(connection);
  }
}
