package io.skep.cli.tunnel;

import io.skep.cli.tunnel.SshProcesses.SshProcess;
import io.skep.external.files.Directories;
import io.skep.external.process.ExitHooks;
import io.skep.model.SwarmHeader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A local unix socket that is proxied to a Skep daemon or Docker Engine on another host. As with
 * the Docker CLI, each connection runs {@code docker system dial-stdio} there over SSH.
 */
public final class SshTunnel implements AutoCloseable {
  /** Keeps under the SSH rate limit of ufw, which blocks the sixth connection in 30 seconds. */
  private static final Duration LOGIN_RETRY_DELAY = Duration.ofSeconds(8);

  /** Short, because a host that is off never responds, and another manager can be tried. */
  private static final Duration FAILOVER_CONNECT_TIMEOUT = Duration.ofSeconds(6);

  private final Path tempDir;
  private final List<SshRoute> routes = new ArrayList<>(); // how to reach the daemon on each host
  private final Fallbacks fallbacks;
  private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();
  private volatile SshRoute route; // the one in use

  /** The ssh process that found the daemon. It keeps the shared SSH connection open. */
  private volatile @Nullable SshProcess loginProcess;

  private @Nullable IOException failure;
  private long failedAtNanos;

  /**
   * The hosts to try if the first one is not a responding manager of the swarm.
   *
   * @param swarm the ID of that swarm; empty to accept any daemon on the first host
   * @param onFailover receives a message that says which host is used instead, and why
   */
  public record Fallbacks(String swarm, List<SshAddress> hosts, Consumer<String> onFailover) {
    public static final Fallbacks NONE = new Fallbacks("", List.of(), _ -> {});
  }

  /**
   * Creates the socket, but does not log in yet. A shutdown hook closes the tunnel.
   *
   * @param skepSocket the socket to try if the user's {@code docker} on that host does not reach
   *     Skep; empty to accept a Docker Engine
   */
  public SshTunnel(
      SshAddress address, Fallbacks fallbacks, String skepSocket, Map<String, String> environment)
      throws IOException {
    this.fallbacks = fallbacks;
    // A private directory, with short file names because a socket's path length is limited.
    this.tempDir = Files.createTempDirectory("skep");
    Duration timeout =
        fallbacks.hosts().isEmpty() ? SshProcesses.CONNECT_TIMEOUT : FAILOVER_CONNECT_TIMEOUT;
    for (SshAddress host : Stream.concat(Stream.of(address), fallbacks.hosts().stream()).toList()) {
      Path controlSocket = tempDir.resolve("c" + routes.size());
      routes.add(
          new SshRoute(
              host, skepSocket, new SshProcesses(host, environment, controlSocket, timeout)));
    }
    this.route = routes.getFirst();
    ExitHooks.add(this::close);
    listeners.add(
        Relay.listen(
            UnixDomainSocketAddress.of(socket()),
            () -> {
              open();
              return Relay.Upstream.of(route.dial().process());
            }));
  }

  public Path socket() {
    return tempDir.resolve("s");
  }

  /** Logs in unless already logged in; throws with the error of ssh or the remote command. */
  public synchronized void open() throws IOException {
    SshProcess current = loginProcess;
    if (current != null && current.process().isAlive()) {
      return;
    }
    if (failure != null && System.nanoTime() - failedAtNanos < LOGIN_RETRY_DELAY.toNanos()) {
      throw failure;
    }
    try {
      loginProcess =
          fallbacks.swarm().isEmpty() ? route.findDaemon().loginProcess() : findManager();
    } catch (IOException e) {
      failure = e;
      failedAtNanos = System.nanoTime();
      throw e;
    }
  }

  /**
   * Finds a manager of the swarm, starting with the host last used. Falls back to a daemon that is
   * locked or in no swarm, so that its errors explain the problem, but never to another swarm.
   */
  private SshProcess findManager() throws IOException {
    List<String> problems = new ArrayList<>();
    SshRoute lastResort = null;
    for (SshRoute next : Stream.concat(Stream.of(route), routes.stream()).distinct().toList()) {
      try {
        SshRoute.FoundDaemon found = next.findDaemon();
        String swarm = found.header(SwarmHeader.NAME);
        boolean isOtherSwarm = !swarm.isEmpty() && !swarm.equals(fallbacks.swarm());
        if (!isOtherSwarm && found.header("Swarm").equals("active/manager")) {
          if (!problems.isEmpty()) {
            fallbacks.onFailover().accept(problems.getFirst() + "; using " + next.name());
          }
          route = next;
          return found.loginProcess();
        }
        problems.add(
            next.name()
                + (isOtherSwarm
                    ? " belongs to another swarm than this context"
                    : " is no manager at present (" + found.header("Swarm") + ")"));
        SshRoute.closeInput(found.loginProcess());
        var _ = found.loginProcess().exitCode(); // waits for ssh to exit
        lastResort = lastResort == null && !isOtherSwarm ? next : lastResort;
      } catch (IOException e) {
        problems.add(next.name() + " does not answer: " + e.getMessage());
      }
    }
    if (lastResort == null) {
      throw new IOException(String.join("; ", problems));
    }
    route = lastResort;
    return route.findDaemon().loginProcess();
  }

  /** Returns ssh's error output if the connection has ended. */
  public Optional<String> exitMessage() {
    return Optional.ofNullable(loginProcess)
        .map(started -> started.stderr().getNow(""))
        .filter(message -> !message.isEmpty());
  }

  /** Forwards a local port, which it returns, to the HTTP server at a remote ADDRESS:PORT. */
  public int forward(InetSocketAddress local, String target) throws IOException {
    open();
    SshProcess probe = route.ssh().forward(target);
    if (SshRoute.ping(probe).isEmpty()) {
      throw new IOException(
          probe.errorMessage() + " (expected: an SSH server that forwards ports)");
    }
    probe.process().destroy();
    ServerSocketChannel listener =
        Relay.listen(
            local,
            () -> {
              open();
              return Relay.Upstream.of(route.ssh().forward(target).process());
            });
    listeners.add(listener);
    return listener.socket().getLocalPort();
  }

  /** Blocks until the SSH connection ends; returns false if {@link #close} ended it. */
  public boolean awaitDisconnect() {
    Optional.ofNullable(loginProcess).ifPresent(started -> started.stderr().join());
    return listeners.getFirst().isOpen();
  }

  @Override
  public void close() {
    try {
      for (ServerSocketChannel listener : listeners) {
        listener.close();
      }
      routes.forEach(each -> each.ssh().stopAll());
      Directories.delete(tempDir);
    } catch (IOException _) {
      // Only a temporary directory is left behind.
    }
  }
}
