package io.skep.agent.network;

import io.skep.agent.netlink.TcpSocket;
import io.skep.agent.network.dns.DnsResponses;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the stop signal of a task that no longer gets new connections, so that no request is lost.
 * Waiting is harmless while another task of the service is ready. Otherwise clients are refused in
 * the meantime, so the delay is short.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  /** The maximum wait for open requests if the service has no other ready task. */
  static final Duration LAST_TASK_TIMEOUT = Duration.ofSeconds(2);

  /** The time until all nodes and their DNS clients have dropped an unhealthy task. */
  private static final Duration WITHDRAWAL_DELAY = DnsResponses.CLIENT_CACHE_TIME.plusSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** What a stopping task waits for. */
  enum Awaited {
    /** Clients that may have its address in their DNS cache. */
    CLIENTS,
    /** All its open requests. */
    REQUESTS,
    /** Requests newer than {@link #LAST_TASK_TIMEOUT}; older ones may be idle WebSockets. */
    RECENT_REQUESTS,
    NOTHING
  }

  private Drain() {}

  /** Decides what a task still waits for, given the time since it was told to stop. */
  static Awaited awaited(NetworkState state, String id, Duration elapsed, Duration timeout) {
    if (elapsed.compareTo(timeout) >= 0) {
      return Awaited.NOTHING;
    }
    TaskEndpoint task = state.tasks().get(id);
    if (task == null || !hasOtherReadyTask(state, task)) {
      return elapsed.compareTo(LAST_TASK_TIMEOUT) < 0 ? Awaited.RECENT_REQUESTS : Awaited.NOTHING;
    }
    return hasDnsName(state, task) && elapsed.compareTo(DnsResponses.CLIENT_CACHE_TIME) < 0
        ? Awaited.CLIENTS
        : Awaited.REQUESTS;
  }

  /** Whether an unhealthy task must wait for nodes to drop it. Ignores requests, which may hang. */
  static boolean isWithdrawing(NetworkState state, String id, Duration elapsed, Duration timeout) {
    TaskEndpoint task = state.tasks().get(id);
    return elapsed.compareTo(WITHDRAWAL_DELAY) < 0
        && elapsed.compareTo(timeout) < 0
        && task != null
        && hasOtherReadyTask(state, task);
  }

  static void awaitUnhealthyDropped(Supplier<NetworkState> state, String task, Duration timeout)
      throws InterruptedException {
    long begin = System.nanoTime();
    while (isWithdrawing(state.get(), task, Duration.ofNanos(System.nanoTime() - begin), timeout)) {
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static boolean hasOtherReadyTask(NetworkState state, TaskEndpoint task) {
    return state.tasks().values().stream()
        .filter(other -> other.service().equals(task.service()) && !other.id().equals(task.id()))
        .anyMatch(state::isReady);
  }

  private static boolean hasDnsName(NetworkState state, TaskEndpoint task) {
    return task.addresses().keySet().stream()
        .map(state.networks()::get)
        .anyMatch(network -> network != null && !network.ingress());
  }

  /**
   * Waits until a healthy task, whose container has the main process {@code pid}, may be stopped.
   * Polls the state, because the other tasks may stop or fail too.
   */
  static void awaitIdle(Supplier<NetworkState> state, String task, long pid, Duration timeout)
      throws InterruptedException {
    long begin = System.nanoTime();
    // Two idle polls in a row are needed, as a connection may just have been forwarded.
    for (int idlePolls = 0; idlePolls < 2; ) {
      boolean busy =
          switch (awaited(
              state.get(), task, Duration.ofNanos(System.nanoTime() - begin), timeout)) {
            case CLIENTS -> true;
            case REQUESTS -> OpenRequests.count(connections(pid)) > 0;
            case RECENT_REQUESTS ->
                OpenRequests.countActiveWithin(connections(pid), LAST_TASK_TIMEOUT) > 0;
            case NOTHING -> false;
          };
      idlePolls = busy ? 0 : idlePolls + 1;
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static List<TcpSocket> connections(long pid) {
    try {
      return TcpSocket.read(pid);
    } catch (IOException e) {
      if (Files.exists(Path.of("/proc/" + pid + "/ns/net"))) {
        LOG.warn("cannot wait for a task's open requests (module tcp_diag): {}", e.getMessage());
      }
      return List.of();
    }
  }
}
