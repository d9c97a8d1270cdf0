package io.skep.agent.network;

import io.skep.agent.netlink.TcpSocket;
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
 * Waiting costs nothing while another task of the service is ready. Otherwise clients are refused
 * in the meantime, so the delay is short.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  /** The maximum wait for open requests if the service has no other ready task. */
  static final Duration LAST_REQUESTS = Duration.ofSeconds(2);

  /** The time until all nodes and their DNS clients have dropped an unhealthy task. */
  private static final Duration WITHDRAWAL = NameAnswers.REMEMBERED.plusSeconds(1);

  private static final Duration LOOK = Duration.ofMillis(50);

  /** What a stopping task waits for. */
  enum Awaited {
    /** Clients that may have its address in their DNS cache. */
    CLIENTS,
    /** All its open requests. */
    REQUESTS,
    /** Requests within {@link #LAST_REQUESTS}; an idle WebSocket looks like an old request. */
    RECENT_REQUESTS,
    NOTHING
  }

  private Drain() {}

  /** Decides what a task still waits for, given the time since it was told to stop. */
  static Awaited awaited(NetworkState state, String id, Duration elapsed, Duration limit) {
    if (elapsed.compareTo(limit) >= 0) {
      return Awaited.NOTHING;
    }
    TaskEndpoint task = state.tasks().get(id);
    if (task == null || !anotherServes(state, task)) {
      return elapsed.compareTo(LAST_REQUESTS) < 0 ? Awaited.RECENT_REQUESTS : Awaited.NOTHING;
    }
    return hasNames(state, task) && elapsed.compareTo(NameAnswers.REMEMBERED) < 0
        ? Awaited.CLIENTS
        : Awaited.REQUESTS;
  }

  /** Whether an unhealthy task must still wait. Ignores its open requests, which may hang. */
  static boolean withdraws(NetworkState state, String id, Duration elapsed, Duration limit) {
    TaskEndpoint task = state.tasks().get(id);
    return elapsed.compareTo(WITHDRAWAL) < 0
        && elapsed.compareTo(limit) < 0
        && task != null
        && anotherServes(state, task);
  }

  /** Waits until an unhealthy task may be stopped. */
  static void withdraw(Supplier<NetworkState> state, String task, Duration limit)
      throws InterruptedException {
    long begin = System.nanoTime();
    while (withdraws(state.get(), task, Duration.ofNanos(System.nanoTime() - begin), limit)) {
      Thread.sleep(LOOK);
    }
  }

  private static boolean anotherServes(NetworkState state, TaskEndpoint task) {
    return state.tasks().values().stream()
        .filter(other -> other.service().equals(task.service()) && !other.id().equals(task.id()))
        .anyMatch(state::isReady);
  }

  private static boolean hasNames(NetworkState state, TaskEndpoint task) {
    return task.addresses().keySet().stream()
        .map(state.networks()::get)
        .anyMatch(network -> network != null && !network.ingress());
  }

  /**
   * Waits until a healthy task may be stopped.
   *
   * @param state is polled, because the other tasks may stop or fail too
   * @param pid the main process of the task's container
   */
  static void run(Supplier<NetworkState> state, String task, long pid, Duration limit)
      throws InterruptedException {
    long begin = System.nanoTime();
    // Two idle polls in a row are needed, as a connection may just have been forwarded.
    for (int quiet = 0; quiet < 2; ) {
      boolean busy =
          switch (awaited(state.get(), task, Duration.ofNanos(System.nanoTime() - begin), limit)) {
            case CLIENTS -> true;
            case REQUESTS -> OpenRequests.count(connections(pid)) > 0;
            case RECENT_REQUESTS -> OpenRequests.countRecent(connections(pid), LAST_REQUESTS) > 0;
            case NOTHING -> false;
          };
      quiet = busy ? 0 : quiet + 1;
      Thread.sleep(LOOK);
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
