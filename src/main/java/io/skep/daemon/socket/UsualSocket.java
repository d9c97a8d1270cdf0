package io.skep.daemon.socket;

import io.skep.api.http.ApiServer;
import io.skep.daemon.socket.SystemCalls.Call;
import io.skep.model.socket.SocketPaths;
import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The socket at Docker's usual path after {@code skep docker-socket enable}. systemd holds it and
 * hands it to each daemon, so it is there before the daemon is and stays the same over restarts.
 */
public final class UsualSocket {
  /** Where the link at the usual path leads. */
  private static final Path TARGET = Path.of("/run/skep/docker.sock");

  private static final Path USUAL = Path.of(SocketPaths.USUAL);
  private static final String UNIX = "unix://";

  /** The first descriptor that systemd hands over. */
  private static final long HANDED = 3;

  private interface Step {
    @Nullable Channel run(SystemCalls kernel) throws IOException;
  }

  private UsualSocket() {}

  /** Whether systemd has handed this process a socket. */
  static boolean isHanded() {
    return "1".equals(System.getenv("LISTEN_FDS"))
        && String.valueOf(ProcessHandle.current().pid()).equals(System.getenv("LISTEN_PID"));
  }

  /** The paths at which this daemon answers by it. */
  static List<Path> paths() {
    return isHanded() && isLinked() ? List.of(USUAL, TARGET) : List.of();
  }

  private static boolean isLinked() {
    try {
      return USUAL.resolveSibling(Files.readSymbolicLink(USUAL)).equals(TARGET);
    } catch (IOException noLink) {
      // An engine that is starting may have the path for a moment.
      return isHanded() && Files.exists(TARGET);
    }
  }

  /** Returns the address at which the engine with this configured address answers now. */
  public static String engine(String configured) {
    return configured.startsWith(UNIX)
            && SocketPaths.same(configured.substring(UNIX.length()), SocketPaths.USUAL)
            && isLinked()
        ? UNIX + SocketPaths.MOVED
        : configured;
  }

  /** Has the server answer at the socket, if this process has got one. */
  public static void serveBy(ApiServer server) throws IOException {
    if (!isHanded()) {
      return;
    }
    Channel handed =
        keepingOutput(
            kernel -> {
              kernel.require(Call.DUP3, HANDED, 0);
              kernel.require(Call.CLOSE, HANDED);
              return System.inheritedChannel();
            });
    if (!(handed instanceof ServerSocketChannel channel)) {
      throw new IOException("systemd has handed over no listening socket");
    }
    server.adopt(
        channel,
        TARGET,
        () ->
            keepingOutput(
                kernel -> {
                  channel.close();
                  return null;
                }));
  }

  /**
   * Java takes a socket only as its standard input, and sends standard output and error to
   * /dev/null both when it opens and when it closes that channel.
   */
  private static @Nullable Channel keepingOutput(Step step) throws IOException {
    try (SystemCalls kernel = new SystemCalls()) {
      long out = kernel.open(Call.DUP, 1);
      long err = kernel.open(Call.DUP, 2);
      try {
        return step.run(kernel);
      } finally {
        kernel.require(Call.DUP3, out, 1);
        kernel.require(Call.DUP3, err, 2);
      }
    }
  }
}
