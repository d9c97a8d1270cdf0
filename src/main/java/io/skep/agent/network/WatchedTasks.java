package io.skep.agent.network;

import io.skep.agent.ContainerProcesses;
import io.skep.agent.ContainerProcesses.Seen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The processes of this node's tasks, as the {@link StandIn} watches them while the daemon is down
 * and reports them to other nodes. Stored as plain lines, because loading a JSON parser would delay
 * the first response. Thread-safe.
 */
final class WatchedTasks {
  /** The first line has the port and address for probes; each further line describes a task. */
  static final Path FILE = Path.of("/run/skep-processes");

  /** How long to keep answering after the last container ends, so that all nodes learn of it. */
  private static final Duration LINGER = Duration.ofMinutes(2);

  private final ContainerProcesses host = new ContainerProcesses();
  private Map<String, Seen> processes;
  private long looked;
  private long lastRunning;

  private WatchedTasks(Map<String, Seen> processes) {
    this.processes = processes;
    this.lastRunning = System.nanoTime();
    this.looked = lastRunning - PeerProbes.INTERVAL.toNanos();
  }

  /** Returns the content of the file. An empty address means any. */
  static String text(int port, String local, Map<String, Seen> processes) {
    StringBuilder text = new StringBuilder(port + " " + local + "\n");
    processes.forEach(
        (task, seen) ->
            text.append(task + " " + seen.container() + " " + seen.pid() + " " + seen.started())
                .append('\n'));
    return text.toString();
  }

  /** Reads the file, and answers probes in the background until this process exits. */
  static WatchedTasks answer() throws IOException, InterruptedException {
    List<String> lines = Files.readAllLines(FILE);
    Map<String, Seen> processes = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] words = line.split(" ", -1);
      processes.put(
          words[0], new Seen(words[1], Long.parseLong(words[2]), Long.parseLong(words[3])));
    }
    WatchedTasks tasks = new WatchedTasks(processes);
    String[] place = lines.getFirst().split(" ", -1);
    ProbeResponder responder =
        ProbeResponder.start(place[1], Integer.parseInt(place[0]), tasks::current);
    Runtime.getRuntime().addShutdownHook(new Thread(responder::close));
    return tasks;
  }

  /** Returns the processes by task ID, refreshed at most once per probe interval. */
  synchronized Map<String, Seen> current() {
    long now = System.nanoTime();
    if (now - looked >= PeerProbes.INTERVAL.toNanos()) {
      looked = now;
      processes = host.refresh(processes);
      if (processes.values().stream().anyMatch(Seen::runs)) {
        lastRunning = now;
      }
    }
    return processes;
  }

  /** Whether a task is running, or has ended so recently that other nodes may still ask. */
  synchronized boolean areOfInterest() {
    return !current().isEmpty() && System.nanoTime() - lastRunning < LINGER.toNanos();
  }
}
