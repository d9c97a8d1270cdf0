package io.skep.agent.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The network namespace that has this node's gateway address in each overlay network. A sleeping
 * process holds it, so that it outlives the daemon; a mount would end with the daemon's sandbox.
 */
final class GatewayNamespace {
  /** Names the process. */
  static final Path PID = Path.of("/run/skep-namespace.pid");

  private static final Path OWN = Path.of("/proc/self/ns/net");
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private GatewayNamespace() {}

  /** Returns the process that holds it; empty if there is none. */
  static Optional<ProcessHandle> find() {
    try {
      Path process = Path.of("/proc/" + Long.parseLong(Files.readString(PID).strip()));
      // Another process may have got the number since.
      String environment =
          Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1);
      boolean ours =
          environment.contains(mark() + "\0")
              && Files.getOwner(process).equals(Files.getOwner(PID))
              && !Files.isSameFile(process.resolve("ns/net"), OWN);
      return ours
          ? ProcessHandle.of(Long.parseLong(process.getFileName().toString()))
          : Optional.empty();
    } catch (IOException | NumberFormatException none) {
      return Optional.empty();
    }
  }

  private static String mark() throws IOException {
    return "SKEP_NAMESPACE_OF=" + Files.readSymbolicLink(OWN);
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
    Files.writeString(PID, holder.pid() + "\n");
    long end = System.nanoTime() + LIMIT.toNanos();
    while (find().isEmpty()) {
      if (holder.waitFor(2, TimeUnit.MILLISECONDS) || System.nanoTime() - end > 0) {
        holder.destroyForcibly();
        throw new IOException("`unshare --net` does not make the namespace of the gateways");
      }
    }
    return holder.pid();
  }

  /** Ends it, if it exists. */
  static void end() throws IOException {
    Optional<ProcessHandle> found = find();
    if (found.isPresent()) {
      found.get().destroyForcibly();
      Files.deleteIfExists(PID);
    }
  }
}
