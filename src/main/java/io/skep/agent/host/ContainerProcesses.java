package io.skep.agent.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells from {@code /proc}, without the Docker Engine, whether containers still run. It only judges
 * containers whose process it has once seen, because the engine may be on another host or in
 * another PID namespace. Not thread-safe.
 */
public final class ContainerProcesses {
  /** How often all processes are scanned for ended containers that may have been started again. */
  private static final long SCAN_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  /** The index of the start time in {@code /proc/PID/stat}, counted from the state field. */
  private static final int START_TIME_FIELD = 19;

  /** A container's process; PID 0 if it has ended. The start time tells reused PIDs apart. */
  public record ContainerProcess(String container, long pid, long startTicks) {
    public boolean isRunning() {
      return pid != 0;
    }

    public ContainerProcess asEnded() {
      return new ContainerProcess(container, 0, 0);
    }
  }

  private final Path proc;
  private long lastScanNanos = System.nanoTime() - SCAN_INTERVAL_NANOS;

  public ContainerProcesses() {
    this(Path.of("/proc"));
  }

  public ContainerProcesses(Path proc) {
    this.proc = proc;
  }

  /** Returns the process with this PID if it is in the container's cgroup. */
  public Optional<ContainerProcess> find(String container, long pid) {
    try {
      return container.isEmpty() || !read(pid, "cgroup").contains(container)
          ? Optional.empty()
          : Optional.of(new ContainerProcess(container, pid, readStartTicks(pid)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the current processes of the given containers. A container has ended only if its cgroup
   * has no process, because after {@code docker restart} it runs with a new one. Returns the map
   * unchanged if {@code /proc} cannot be read.
   */
  public <K> Map<K, ContainerProcess> refresh(Map<K, ContainerProcess> previous) {
    long now = System.nanoTime();
    boolean isScanDue = now - lastScanNanos >= SCAN_INTERVAL_NANOS;
    // Scan for containers whose process has just gone, and periodically for those that had ended.
    Map<K, ContainerProcess> toScan = new HashMap<>(previous);
    toScan.values().removeIf(process -> process.isRunning() ? !isGone(process) : !isScanDue);
    if (toScan.isEmpty()) {
      return previous;
    }
    lastScanNanos = now;
    Map<K, ContainerProcess> updated = new HashMap<>(previous);
    try {
      Map<String, ContainerProcess> found = scan(toScan.values());
      toScan.forEach(
          (key, process) ->
              updated.put(key, found.getOrDefault(process.container(), process.asEnded())));
    } catch (IOException | UncheckedIOException e) {
      return previous;
    }
    return Map.copyOf(updated);
  }

  private boolean isGone(ContainerProcess process) {
    try {
      return readStartTicks(process.pid()) != process.startTicks();
    } catch (IOException e) {
      return e instanceof NoSuchFileException;
    }
  }

  private Map<String, ContainerProcess> scan(Collection<ContainerProcess> containers)
      throws IOException {
    Map<String, ContainerProcess> found = new HashMap<>();
    for (long pid : pids()) {
      try {
        String cgroups = read(pid, "cgroup");
        for (ContainerProcess each : containers) {
          if (cgroups.contains(each.container()) && !found.containsKey(each.container())) {
            found.put(
                each.container(), new ContainerProcess(each.container(), pid, readStartTicks(pid)));
          }
        }
      } catch (IOException e) {
        if (Files.exists(proc.resolve(Long.toString(pid)))) {
          throw e;
        }
      }
    }
    return found;
  }

  private List<Long> pids() throws IOException {
    List<Long> pids = new ArrayList<>();
    try (Stream<Path> all = Files.list(proc)) {
      all.map(each -> each.getFileName().toString())
          .filter(name -> name.chars().allMatch(Character::isDigit))
          .forEach(name -> pids.add(Long.parseLong(name)));
    }
    return pids;
  }

  /** Parses after the last ')', because the program name before it may contain any character. */
  private long readStartTicks(long pid) throws IOException {
    String stat = read(pid, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    try {
      return Long.parseLong(fields.length > START_TIME_FIELD ? fields[START_TIME_FIELD] : "");
    } catch (NumberFormatException e) {
      throw new IOException("no start time in the status of process " + pid, e);
    }
  }

  private String read(long pid, String file) throws IOException {
    return Files.readString(proc.resolve(pid + "/" + file), StandardCharsets.ISO_8859_1);
  }
}
