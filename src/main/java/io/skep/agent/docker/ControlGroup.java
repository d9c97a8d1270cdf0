package io.skep.agent.docker;

import io.skep.agent.engine.ContainerUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A container's cgroup directories, from which its CPU and memory usage are read. */
record ControlGroup(Path cpu, Path memory, boolean cgroupV2) {
  /**
   * Finds the cgroup of a container's process, in {@code proc} and {@code sys} under the root.
   * Empty if it is not the container's, as when Docker Engine and Skep are in different PID
   * namespaces.
   */
  static Optional<ControlGroup> of(Path root, long pid, String container) throws IOException {
    Path mounts = root.resolve("sys/fs/cgroup");
    Map<String, Path> directories = new HashMap<>();
    for (String line : Files.readAllLines(root.resolve("proc/" + pid + "/cgroup"))) {
      String[] parts = line.split(":", 3);
      int idIndex = parts.length < 3 ? -1 : parts[2].indexOf(container);
      if (idIndex > 0) {
        // Cut the path after the container's ID, because its init may be in a child cgroup.
        int end = parts[2].indexOf('/', idIndex);
        String group = parts[2].substring(1, end < 0 ? parts[2].length() : end);
        for (String controller : parts[1].split(",", -1)) {
          directories.put(controller, mounts.resolve(controller).resolve(group));
        }
      }
    }
    Path cpu = directories.get("cpuacct");
    Path memory = directories.get("memory");
    return cpu != null && memory != null
        ? Optional.of(new ControlGroup(cpu, memory, false))
        : Optional.ofNullable(directories.get("")).map(both -> new ControlGroup(both, both, true));
  }

  ContainerUsage read() throws IOException {
    long cpuNanos =
        cgroupV2
            ? 1000 * readNumber(cpu.resolve("cpu.stat"), "usage_usec ")
            : readNumber(cpu.resolve("cpuacct.usage"), "");
    long used =
        readNumber(memory.resolve(cgroupV2 ? "memory.current" : "memory.usage_in_bytes"), "");
    long inactive =
        readNumber(
            memory.resolve("memory.stat"), cgroupV2 ? "inactive_file " : "total_inactive_file ");
    // false: not from the API
    return new ContainerUsage(cpuNanos, Math.max(0, used - inactive), false);
  }

  private static long readNumber(Path file, String prefix) throws IOException {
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
