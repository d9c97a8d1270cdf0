package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.skep.cli.tunnel.SshProcesses.Started;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A unix socket of this process that leads to a daemon on another host. As with the Docker CLI,
 * each connection is a run of {@code docker system dial-stdio} there.
 */
public final class SshTunnel implements AutoCloseable {
  /** The limit of ufw blocks the sixth connection within 30 seconds. */
  private static final Duration BETWEEN_LOGINS = Duration.ofSeconds(8);

  private static final int LONGEST_HEAD = 8192;

  /** The exit codes of a shell that cannot start docker, and that of ssh itself. */
  private static final List<Integer> NOT_STARTED = List.of(126, 127, 255);

  private final SshAddress given;
  private final String skepSocket;
  private final Path folder;
  private final SshProcesses ssh;
  private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();
  private volatile SshAddress reached;

  /** The process that has found the daemon. It stays, and so keeps the login open. */
  private volatile @Nullable Started held;

  private @Nullable IOException failure;
  private long failedAt;

  /**
   * Creates the socket, but does not log in yet. The tunnel is closed when this process ends.
   *
   * @param skepSocket where to look for Skep if the user's {@code docker} on that host does not
   *     lead to it; empty if a Docker Engine is wanted
   */
  public SshTunnel(SshAddress address, String skepSocket, Map<String, String> environment)
      throws IOException {
    this.given = address;
    this.reached = address;
    this.skepSocket = skepSocket;
    // Only this user can enter the folder. Its names are short, as a socket's path is limited.
    this.folder = Files.createTempDirectory("skep");
    this.ssh = new SshProcesses(address, environment, folder.resolve("c"));
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    listeners.add(
        Relay.listen(
            UnixDomainSocketAddress.of(socket()),
            () -> {
              open();
              return Relay.Peer.of(ssh.session(reached.dial()).process());
            }));
  }

  public Path socket() {
    return folder.resolve("s");
  }

  /** Logs in unless that is done; throws with the words of ssh or of the remote command. */
  public synchronized void open() throws IOException {
    Started present = held;
    if (present != null && present.process().isAlive()) {
      return;
    }
    if (failure != null && System.nanoTime() - failedAt < BETWEEN_LOGINS.toNanos()) {
      throw failure;
    }
    try {
      held = find(present != null);
    } catch (IOException e) {
      failure = e;
      failedAt = System.nanoTime();
      throw e;
    }
  }

  /** Once the daemon was found, it is not looked for elsewhere. */
  private Started find(boolean wasFound) throws IOException {
    Started first = ssh.login(reached.dial());
    String head = ping(first);
    if (isSkep(head) || (skepSocket.isEmpty() && isHttp(head))) {
      return first;
    }
    try {
      String problem = problem(first, head);
      boolean dockerRan = isHttp(head) || (head.isEmpty() && !NOT_STARTED.contains(first.status()));
      if (wasFound || !dockerRan || skepSocket.isEmpty() || !given.socket().isEmpty()) {
        throw new IOException(problem);
      }
      SshAddress usual = given.at(skepSocket);
      Started second = isHttp(head) ? ssh.session(usual.dial()) : ssh.login(usual.dial());
      String other = ping(second);
      if (!isSkep(other)) {
        String also = problem(second, other);
        second.process().destroy();
        throw new IOException(
            (also.equals(problem) ? also : problem + "; at " + skepSocket + ": " + also)
                + ". If Skep runs on that host, root there can let you in by: skep context --user "
                + (given.user().isEmpty() ? "USER" : given.user()));
      }
      reached = usual;
      return second;
    } finally {
      endInput(first);
    }
  }

  /** The process goes on for as long as other sessions use its connection. */
  private static void endInput(Started started) {
    try {
      started.process().getOutputStream().close();
    } catch (IOException _) {
      // It has ended.
    }
  }

  private static String problem(Started started, String head) {
    if (head.isEmpty()) {
      return started.words();
    }
    return isHttp(head)
        ? "a Docker Engine answers there, not Skep"
        : "the login prints '"
            + head.strip().lines().findFirst().orElse("")
            + "' (expected: a shell that prints nothing)";
  }

  /** Returns the head of the answer to a ping, or what came instead; empty if nothing came. */
  private static String ping(Started started) {
    StringBuilder head = new StringBuilder();
    try {
      Process process = started.process();
      process
          .getOutputStream()
          .write("HEAD /_ping HTTP/1.1\r\nHost: skep\r\n\r\n".getBytes(US_ASCII));
      process.getOutputStream().flush();
      InputStream in = process.getInputStream();
      for (int next = in.read(); next >= 0; next = in.read()) {
        head.append((char) next);
        if (head.length() == LONGEST_HEAD
            || (next == '\n'
                && (!isHttp(head.toString()) || head.toString().endsWith("\r\n\r\n")))) {
          break;
        }
      }
    } catch (IOException _) {
      // The process has ended, and its words say why.
    }
    return head.toString();
  }

  private static boolean isHttp(String head) {
    return head.startsWith("HTTP/");
  }

  private static boolean isSkep(String head) {
    return isHttp(head) && head.contains("\r\nServer: Skep/");
  }

  /** Returns what ssh has said if the login has ended. */
  public Optional<String> lastWords() {
    return Optional.ofNullable(held)
        .map(started -> started.said().getNow(""))
        .filter(words -> !words.isEmpty());
  }

  /**
   * Forwards a local port to a port with an HTTP server, and returns the local port.
   *
   * @param target {@code ADDRESS:PORT}, as the other host reaches it
   */
  public int forward(InetSocketAddress local, String target) throws IOException {
    open();
    Started trial = ssh.forward(target);
    if (ping(trial).isEmpty()) {
      throw new IOException(trial.words() + " (expected: an SSH server that forwards ports)");
    }
    trial.process().destroy();
    ServerSocketChannel listener =
        Relay.listen(
            local,
            () -> {
              open();
              return Relay.Peer.of(ssh.forward(target).process());
            });
    listeners.add(listener);
    return listener.socket().getLocalPort();
  }

  /** Blocks until the login ends; returns false if it was closed from here. */
  public boolean awaitLoss() {
    Optional.ofNullable(held).ifPresent(started -> started.said().join());
    return listeners.getFirst().isOpen();
  }

  @Override
  public void close() {
    try {
      for (ServerSocketChannel listener : listeners) {
        listener.close();
      }
      ssh.endAll();
      for (Path file : List.of(socket(), folder.resolve("c"), folder)) {
        Files.deleteIfExists(file);
      }
    } catch (IOException _) {
      // What remains is a folder among the temporary files.
    }
  }
}
