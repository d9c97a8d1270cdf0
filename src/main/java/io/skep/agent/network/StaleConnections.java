package io.skep.agent.network;

import io.skep.agent.network.Connections.Ending;
import io.skep.agent.network.TrackedConnections.Connection;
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
 * entries the kernel walks the table of all, which takes milliseconds per container. So nothing
 * waits for that, and requests that queue up in the meantime share one walk. Thread-safe.
 */
final class StaleConnections {
  private static final Executor WALKER =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("stale-connections").factory());

  private final Map<Long, List<Map<InetAddress, Ending>>> waiting = new HashMap<>();

  /** Schedules a flush, by server address, in the network namespace of a process. */
  synchronized void add(long pid, Map<InetAddress, Ending> ending) {
    if (ending.isEmpty()) {
      return;
    }
    if (!waiting.containsKey(pid)) {
      WALKER.execute(() -> forget(pid));
    }
    waiting.computeIfAbsent(pid, key -> new ArrayList<>()).add(ending);
  }

  /** Flushes the matching entries in the network namespace of a process after a delay. */
  static void forgetAfter(Duration delay, long pid, Predicate<Connection> chosen) {
    CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, WALKER)
        .execute(() -> TrackedConnections.forget(pid, chosen));
  }

  private synchronized List<Map<InetAddress, Ending>> take(long pid) {
    return Objects.requireNonNullElse(waiting.remove(pid), List.of());
  }

  private void forget(long pid) {
    List<Map<InetAddress, Ending>> all = take(pid);
    TrackedConnections.forget(pid, each -> all.stream().anyMatch(ending -> ends(each, ending)));
  }

  static boolean ends(Connection connection, Map<InetAddress, Ending> ending) {
    Ending which = ending.get(connection.server());
    return which != null && which.covers(connection);
  }
}
