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
 * The API socket at Docker's default path, after {@code skep docker-socket enable}. It uses
 * systemd's socket activation, so it exists before the Skep daemon starts and survives restarts.
 */
public final class ActivatedSocket {
  /** The target of the symlink at Docker's default path. */
  private static final Path TARGET = Path.of("/run/skep/docker.sock");

  private static final Path DEFAULT_PATH = Path.of(SocketPaths.DEFAULT);
  private static final String UNIX = "unix://";

  /** The first file descriptor that systemd passes. */
  private static final long SD_LISTEN_FDS_START = 3;

  private interface Step {
    @Nullable Channel run(SystemCalls kernel) throws IOException;
  }

  private ActivatedSocket() {}

  static boolean isActivated() {
    return "1".equals(System.getenv("LISTEN_FDS"))
        && String.valueOf(ProcessHandle.current().pid()).equals(System.getenv("LISTEN_PID"));
  }

  /** The paths of the activated socket; empty if it is not in use. */
  static List<Path> paths() {
    return isActivated() && isLinked() ? List.of(DEFAULT_PATH, TARGET) : List.of();
  }

  private static boolean isLinked() {
    try {
      return DEFAULT_PATH.resolveSibling(Files.readSymbolicLink(DEFAULT_PATH)).equals(TARGET);
    } catch (IOException noLink) {
      // A starting engine may briefly replace the symlink with its own socket.
      return isActivated() && Files.exists(TARGET);
    }
  }

  /** Returns the Docker Engine's actual address, which differs if Skep has taken over its path. */
  public static String resolveEngineAddress(String configured) {
    return configured.startsWith(UNIX)
            && SocketPaths.same(configured.substring(UNIX.length()), SocketPaths.DEFAULT)
            && isLinked()
        ? UNIX + SocketPaths.RELOCATED_ENGINE
        : configured;
  }

  public static void serveWith(ApiServer server) throws IOException {
    if (!isActivated()) {
      return;
    }
    Channel inherited =
        preservingOutput(
            kernel -> {
              kernel.call(Call.DUP3, SD_LISTEN_FDS_START, 0);
              kernel.call(Call.CLOSE, SD_LISTEN_FDS_START);
              return System.inheritedChannel();
            });
    if (!(inherited instanceof ServerSocketChannel channel)) {
      throw new IOException("systemd has handed over no listening socket");
    }
    server.adopt(
        channel,
        TARGET,
        () ->
            preservingOutput(
                kernel -> {
                  channel.close();
                  return null;
                }));
  }

  /**
   * Runs a step and restores stdout and stderr. Java inherits a socket only as stdin, and redirects
   * stdout and stderr to /dev/null both when it opens and when it closes that channel.
   */
  private static @Nullable Channel preservingOutput(Step step) throws IOException {
    try (SystemCalls kernel = new SystemCalls()) {
      long stdoutCopy = kernel.open(Call.DUP, 1); // open() also closes the descriptor later
      long stderrCopy = kernel.open(Call.DUP, 2);
      try {
        return step.run(kernel);
      } finally {
        kernel.call(Call.DUP3, stdoutCopy, 1);
        kernel.call(Call.DUP3, stderrCopy, 2);
      }
    }
  }
}
