package io.skep.agent.network.datapath;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network namespace that has this node's gateway address in each overlay network. A sleeping
 * process (the holder) keeps it alive, so that it outlives the Skep daemon; a bind mount would
 * vanish with the daemon's mount namespace.
 */
public final class GatewayNamespace {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayNamespace.class);

  /** Only for operators; the daemon finds the process by a marker in its environment. */
  private static final Path PID_FILE = Path.of("/run/skep-namespace.pid");

  private static final Path SELF = Path.of("/proc/self");
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private static volatile @Nullable ProcessHandle cachedHolder;

  private GatewayNamespace() {}

  public static Optional<ProcessHandle> find() throws IOException {
    String marker = marker();
    Optional<ProcessHandle> found =
        Optional.ofNullable(cachedHolder)
            .filter(process -> isHolder(process, marker))
            .or(
                () ->
                    ProcessHandle.allProcesses()
                        .filter(each -> isHolder(each, marker))
                        .findFirst());
    cachedHolder = found.orElse(null);
    return found;
  }

  private static String marker() throws IOException {
    return "skep_namespace_of=" + Files.readSymbolicLink(SELF.resolve("ns/net"));
  }

  /** Checks more than the marker, which a container or another user could copy to get access. */
  private static boolean isHolder(ProcessHandle process, String marker) {
    Path proc = Path.of("/proc/" + process.pid());
    try {
      return Files.isSameFile(proc.resolve("ns/pid"), SELF.resolve("ns/pid"))
          && Files.isSameFile(proc.resolve("ns/user"), SELF.resolve("ns/user"))
          && !Files.isSameFile(proc.resolve("ns/net"), SELF.resolve("ns/net"))
          && Files.getOwner(proc).equals(Files.getOwner(SELF))
          && Files.readString(proc.resolve("environ"), StandardCharsets.ISO_8859_1)
              .contains(marker + "\0");
    } catch (IOException ended) {
      return false;
    }
  }

  /** Creates the namespace unless it exists, and returns the PID of its process. */
  static long ensure() throws IOException, InterruptedException {
    Optional<ProcessHandle> found = find();
    if (found.isPresent()) {
      return found.get().pid();
    }
    Process holder =
        new ProcessBuilder("setsid", "unshare", "--net", "env", marker(), "sleep", "2147483647")
            .directory(Path.of("/").toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!isHolder(holder.toHandle(), marker())) {
      if (holder.waitFor(2, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        holder.destroyForcibly();
        throw new IOException("`unshare --net` failed to create the gateway namespace");
      }
    }
    cachedHolder = holder.toHandle();
    try {
      Files.writeString(PID_FILE, holder.pid() + "\n");
    } catch (IOException e) {
      LOG.debug("cannot write {}", PID_FILE, e);
    }
    return holder.pid();
  }

  public static void destroy() throws IOException {
    Optional<ProcessHandle> found = find();
    if (found.isPresent()) {
      found.get().destroyForcibly();
      if (Files.isWritable(PID_FILE)) {
        Files.deleteIfExists(PID_FILE);
      }
    }
  }
}
