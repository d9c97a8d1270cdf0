package io.skep.agent.docker;

import io.skep.agent.engine.ContainerUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A container's cgroup directories, from which its CPU and memory usage are read. */
record ControlGroup(Path cpu, Path memory, boolean unified) {
  /**
   * Finds the cgroup of a container's process; empty if the process is not the container's, as when
   * the engine and this daemon are in different PID namespaces.
   *
   * @param root the directory that contains {@code proc} and {@code sys}
   */
  static Optional<ControlGroup> of(Path root, long pid, String container) throws IOException {
    Path mounts = root.resolve("sys/fs/cgroup");
    Map<String, Path> folders = new HashMap<>();
    for (String line : Files.readAllLines(root.resolve("proc/" + pid + "/cgroup"))) {
      String[] parts = line.split(":", 3);
      int named = parts.length < 3 ? -1 : parts[2].indexOf(container);
      if (named > 0) {
        // Cut the path after the container's ID, because its init may be in a child cgroup.
        int end = parts[2].indexOf('/', named);
        String group = parts[2].substring(1, end < 0 ? parts[2].length() : end);
        for (String controller : parts[1].split(",", -1)) {
          folders.put(controller, mounts.resolve(controller).resolve(group));
        }
      }
    }
    Path cpu = folders.get("cpuacct");
    Path memory = folders.get("memory");
    return cpu != null && memory != null
        ? Optional.of(new ControlGroup(cpu, memory, false))
        : Optional.ofNullable(folders.get("")).map(both -> new ControlGroup(both, both, true));
  }

  ContainerUsage read() throws IOException {
    long nanos =
        unified
            ? 1000 * number(cpu.resolve("cpu.stat"), "usage_usec ")
            : number(cpu.resolve("cpuacct.usage"), "");
    long used = number(memory.resolve(unified ? "memory.current" : "memory.usage_in_bytes"), "");
    long inactive =
        number(memory.resolve("memory.stat"), unified ? "inactive_file " : "total_inactive_file ");
    return new ContainerUsage(nanos, Math.max(0, used - inactive), false);
  }

  private static long number(Path file, String prefix) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(prefix)) {
        try {
          return Long.parseLong(line.substring(prefix.length()).strip());
        } catch (NumberFormatException e) {
          throw new IOException(file + ": " + line + " (expected: a number)", e);
        }
      }
    }
    throw new IOException(file + " has no line " + prefix);
  }
}
