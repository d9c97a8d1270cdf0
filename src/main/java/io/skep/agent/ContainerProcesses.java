package io.skep.agent;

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
 * Tells from the host's processes, without the engine, whether containers still run. It judges only
 * a container whose process it has seen, as the engine may be on another host or see other process
 * ids. Not thread-safe.
 */
public final class ContainerProcesses {
  /** How often all processes are searched for containers that somebody may have started again. */
  private static final long SEARCH = Duration.ofSeconds(3).toNanos();

  /** The place of the start time in {@code /proc/PID/stat}, counted from the field of the state. */
  private static final int START_TIME = 19;

  /**
   * A process of a container.
   *
   * @param pid 0 if the container has ended
   * @param started its start time in the kernel's ticks, as process ids are used again
   */
  public record Seen(String container, long pid, long started) {
    /** Whether the container had a process at the last look. */
    public boolean runs() {
      return pid != 0;
    }

    /** Returns the same container without a process. */
    Seen ended() {
      return new Seen(container, 0, 0);
    }
  }

  private final Path proc;
  private long searched = System.nanoTime() - SEARCH;

  /** Looks at the processes of this host. */
  public ContainerProcesses() {
    this(Path.of("/proc"));
  }

  /** Looks at the processes in a directory like {@code /proc}. */
  public ContainerProcesses(Path proc) {
    this.proc = proc;
  }

  /** Returns this process if it belongs to the container. */
  public Optional<Seen> find(String container, long pid) {
    try {
      return container.isEmpty() || !read(pid, "cgroup").contains(container)
          ? Optional.empty()
          : Optional.of(new Seen(container, pid, started(pid)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Looks at containers again. One has ended only if no process is in its control group: after
   * {@code docker restart} it runs with another. If the processes cannot be read, nothing changes.
   */
  public <K> Map<K, Seen> refresh(Map<K, Seen> before) {
    long now = System.nanoTime();
    boolean due = now - searched >= SEARCH;
    Map<K, Seen> missing = new HashMap<>(before);
    missing.values().removeIf(seen -> seen.runs() ? !isGone(seen) : !due);
    if (missing.isEmpty()) {
      return before;
    }
    searched = now;
    Map<K, Seen> after = new HashMap<>(before);
    try {
      Map<String, Seen> found = search(missing.values());
      missing.forEach(
          (key, seen) -> after.put(key, found.getOrDefault(seen.container(), seen.ended())));
    } catch (IOException | UncheckedIOException e) {
      return before;
    }
    return Map.copyOf(after);
  }

  private boolean isGone(Seen seen) {
    try {
      return started(seen.pid()) != seen.started();
    } catch (IOException e) {
      return e instanceof NoSuchFileException;
    }
  }

  private Map<String, Seen> search(Collection<Seen> wanted) throws IOException {
    Map<String, Seen> found = new HashMap<>();
    for (long pid : pids()) {
      try {
        String groups = read(pid, "cgroup");
        for (Seen each : wanted) {
          if (groups.contains(each.container()) && !found.containsKey(each.container())) {
            found.put(each.container(), new Seen(each.container(), pid, started(pid)));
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

  /** The name of the program comes first, in parentheses, and may contain anything. */
  private long started(long pid) throws IOException {
    String stat = read(pid, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    try {
      return Long.parseLong(fields.length > START_TIME ? fields[START_TIME] : "");
    } catch (NumberFormatException e) {
      throw new IOException("no start time in the status of process " + pid, e);
    }
  }

  private String read(long pid, String file) throws IOException {
    return Files.readString(proc.resolve(pid + "/" + file), StandardCharsets.ISO_8859_1);
  }
}
