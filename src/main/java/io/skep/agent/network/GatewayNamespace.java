package io.skep.agent.network;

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
 * process holds it, so that it outlives the daemon; a mount would end with the daemon's sandbox.
 */
final class GatewayNamespace {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayNamespace.class);

  /** Names the process to operators. */
  private static final Path PID = Path.of("/run/skep-namespace.pid");

  private static final Path SELF = Path.of("/proc/self");
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static volatile @Nullable ProcessHandle last;

  private GatewayNamespace() {}

  /** Returns the process that holds it; empty if there is none. */
  static Optional<ProcessHandle> find() throws IOException {
    String mark = mark();
    Optional<ProcessHandle> found =
        Optional.ofNullable(last)
            .filter(process -> holds(process, mark))
            .or(() -> ProcessHandle.allProcesses().filter(each -> holds(each, mark)).findFirst());
    last = found.orElse(null);
    return found;
  }

  private static String mark() throws IOException {
    return "skep_namespace_of=" + Files.readSymbolicLink(SELF.resolve("ns/net"));
  }

  /** A container or another user can copy the mark, and must not get a way into the networks. */
  private static boolean holds(ProcessHandle process, String mark) {
    Path proc = Path.of("/proc/" + process.pid());
    try {
      return Files.isSameFile(proc.resolve("ns/pid"), SELF.resolve("ns/pid"))
          && Files.isSameFile(proc.resolve("ns/user"), SELF.resolve("ns/user"))
          && !Files.isSameFile(proc.resolve("ns/net"), SELF.resolve("ns/net"))
          && Files.getOwner(proc).equals(Files.getOwner(SELF))
          && Files.readString(proc.resolve("environ"), StandardCharsets.ISO_8859_1)
              .contains(mark + "\0");
    } catch (IOException ended) {
      return false;
    }
  }

  /** Makes it unless it exists, and returns its process. */
  static long ensure() throws IOException, InterruptedException {
    Optional<ProcessHandle> found = find();
    if (found.isPresent()) {
      return found.get().pid();
    }
    Process holder =
        new ProcessBuilder("setsid", "unshare", "--net", "env", mark(), "sleep", "2147483647")
            .directory(Path.of("/").toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!holds(holder.toHandle(), mark())) {
      if (holder.waitFor(2, TimeUnit.MILLISECONDS) || System.nanoTime() - end > 0) {
        holder.destroyForcibly();
        throw new IOException("`unshare --net` does not make the namespace of the gateways");
      }
    }
    last = holder.toHandle();
    try {
      Files.writeString(PID, holder.pid() + "\n");
    } catch (IOException e) {
      LOG.debug("cannot write {}", PID, e);
    }
    return holder.pid();
  }

  /** Ends it, if it exists. */
  static void end() throws IOException {
    Optional<ProcessHandle> found = find();
    if (found.isPresent()) {
      found.get().destroyForcibly();
      if (Files.isWritable(PID)) {
        Files.deleteIfExists(PID);
      }
    }
  }
}
