package io.skep.agent.network.standin;

import io.skep.agent.host.ContainerProcesses;
import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The processes of this node's tasks. While the Skep daemon is down, a small helper process (the
 * {@link StandIn}) watches them and reports them to other nodes. Stored as plain lines, because
 * loading a JSON parser would delay the first response. Thread-safe.
 */
public final class WatchedTasks {
  /** The first line has the port and address for probes; each further line describes a task. */
  static final Path FILE = Path.of("/run/skep-processes");

  /** How long to keep answering after the last container ends, so that all nodes learn of it. */
  private static final Duration LINGER = Duration.ofMinutes(2);

  private final ContainerProcesses hostProcesses = new ContainerProcesses();
  private Map<String, ContainerProcess> processes;
  private long lastRefreshNanos;
  private long lastRunningNanos;

  private WatchedTasks(Map<String, ContainerProcess> processes) {
    this.processes = processes;
    this.lastRunningNanos = System.nanoTime();
    this.lastRefreshNanos = lastRunningNanos - PeerProbes.INTERVAL.toNanos();
  }

  /** Returns the content of the file. An empty address means any. */
  static String format(int port, String address, Map<String, ContainerProcess> processes) {
    StringBuilder text = new StringBuilder(port + " " + address + "\n");
    processes.forEach(
        (task, process) ->
            text.append(
                    task
                        + " "
                        + process.container()
                        + " "
                        + process.pid()
                        + " "
                        + process.startTicks())
                .append('\n'));
    return text.toString();
  }

  /** Reads the file, and answers probes in the background until this process exits. */
  public static WatchedTasks loadAndServe() throws IOException, InterruptedException {
    List<String> lines = Files.readAllLines(FILE);
    Map<String, ContainerProcess> processes = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      processes.put(
          fields[0],
          new ContainerProcess(fields[1], Long.parseLong(fields[2]), Long.parseLong(fields[3])));
    }
    WatchedTasks tasks = new WatchedTasks(processes);
    String[] portAndAddress = lines.getFirst().split(" ", -1);
    ProbeResponder responder =
        ProbeResponder.start(
            portAndAddress[1], Integer.parseInt(portAndAddress[0]), tasks::current);
    Runtime.getRuntime().addShutdownHook(new Thread(responder::close));
    return tasks;
  }

  /** Returns the processes by task ID, refreshed at most once per probe interval. */
  synchronized Map<String, ContainerProcess> current() {
    long now = System.nanoTime();
    if (now - lastRefreshNanos >= PeerProbes.INTERVAL.toNanos()) {
      lastRefreshNanos = now;
      processes = hostProcesses.refresh(processes);
      if (processes.values().stream().anyMatch(ContainerProcess::isRunning)) {
        lastRunningNanos = now;
      }
    }
    return processes;
  }

  /** Whether a task is running, or has ended so recently that other nodes may still ask. */
  public synchronized boolean isStillNeeded() {
    return !current().isEmpty() && System.nanoTime() - lastRunningNanos < LINGER.toNanos();
  }
}
