package io.skep.agent.network.standin;

import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the stand-in: a small process that serves DNS and watches this node's tasks while the
 * Skep daemon is down. This class writes the files that it needs, and starts a shell that waits for
 * the daemon to exit and then runs {@link #MAIN_CLASS}. The next daemon stops it. Thread-safe.
 */
public final class StandIn {
  private static final Logger LOG = LoggerFactory.getLogger(StandIn.class);

  public static final Path DNS_RECORDS_FILE = Path.of("/run/skep-names.json");

  /** Tells the stand-in that the daemon is new enough to write a {@link StandInState}. */
  public static final String WATCHES_PROPERTY = "standin.watches";

  /** Must not change: daemons of other releases start and find the stand-in by this name. */
  static final String MAIN_CLASS = "io.skep.agent.network.StandInNameServer";

  private static final Path PID_FILE = Path.of("/run/skep-names.pid");
  private static final long EXIT_TIMEOUT_SECONDS = 3;

  /** After a write, the next one waits this many times as long as that write took. */
  private static final int THROTTLE_FACTOR = 20;

  /** Waits until the daemon's end of the pipe closes. Older releases need the PID file. */
  private static final String WAIT_SCRIPT =
      "cat >/dev/null; echo $$ > " + PID_FILE + "; exec \"$@\"";

  /** Static, because the node's networking restarts in this process on a promotion or demotion. */
  private static @Nullable Process waitingShell;

  /** The name servers that keep answering in this process during a change of role. */
  private static final Set<Closeable> LINGERING_SERVERS = ConcurrentHashMap.newKeySet();

  private @Nullable NameRecords savedRecords;
  private long nextRecordsNanos;
  private @Nullable StandInState savedState;
  private long nextStateNanos;
  private Map<String, ContainerProcess> processes = Map.of();
  private String probeAddress = "";
  private int vxlanPort;
  private boolean disabled;

  /** Sets the task processes that the stand-in will watch, by task ID. */
  public synchronized void watch(Map<String, ContainerProcess> current) {
    processes = current;
    writeProcesses();
  }

  /** Sets where the stand-in answers other nodes' liveness probes. An empty address means any. */
  public synchronized void setProbeAddress(String address, int overlayPort) {
    if (vxlanPort != overlayPort || !probeAddress.equals(address)) {
      vxlanPort = overlayPort;
      probeAddress = address;
      writeProcesses();
    }
  }

  private void writeProcesses() {
    if (disabled || vxlanPort == 0) {
      return;
    }
    try {
      StandInState.replace(
          WatchedTasks.FILE, WatchedTasks.format(vxlanPort, probeAddress, processes));
      if (!processes.isEmpty() || savedRecords != null) {
        startWaitingShell();
      } else {
        stopWaitingShell();
      }
    } catch (IOException e) {
      LOG.warn("tasks will not be watched while the daemon is stopped: {}", e.toString());
    }
  }

  /** Saves the network state from which the stand-in maintains the nftables rules; throttled. */
  public synchronized void saveState(Supplier<StandInState> current) {
    long now = System.nanoTime();
    if (disabled || (savedState != null && now - nextStateNanos <= 0)) {
      return;
    }
    StandInState latest = current.get();
    try {
      if (!latest.equals(savedState)) {
        savedState = latest;
        latest.write();
      }
    } catch (IOException e) {
      LOG.warn("tasks will not be watched while the daemon is stopped: {}", e.toString());
    }
    long end = System.nanoTime();
    nextStateNanos = end + THROTTLE_FACTOR * (end - now);
  }

  /**
   * Saves the DNS records for the stand-in. Throttled, because large swarms have many names and
   * change many times a second; a later call writes the final state.
   */
  public synchronized void saveRecords(Supplier<NameRecords> current) {
    try {
      long now = System.nanoTime();
      if (savedRecords == null || now - nextRecordsNanos > 0) {
        NameRecords records = current.get();
        if (!records.equals(savedRecords)) {
          records.write(DNS_RECORDS_FILE);
          savedRecords = records;
        }
        long end = System.nanoTime();
        nextRecordsNanos = end + THROTTLE_FACTOR * (end - now);
      }
      startWaitingShell();
    } catch (IOException e) {
      LOG.warn("names will not be answered while the daemon is stopped: {}", e.toString());
    }
  }

  private static synchronized void startWaitingShell() throws IOException {
    if (waitingShell == null || !waitingShell.isAlive()) {
      List<String> command =
          new ArrayList<>(List.of("setsid", "sh", "-c", WAIT_SCRIPT, "stand-in"));
      command.addAll(standInCommand());
      waitingShell =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    }
  }

  private static synchronized void stopWaitingShell() {
    if (waitingShell != null) {
      waitingShell.destroyForcibly();
      waitingShell = null;
    }
  }

  /** Returns the stand-in's command line: this JVM with another main class and less memory. */
  private static List<String> standInCommand() throws IOException {
    List<String> ownArguments =
        Arrays.asList(Files.readString(Path.of("/proc/self/cmdline")).split("\0"));
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    // The class data archive works only with the same object header layout.
    ownArguments.stream()
        .filter(option -> option.matches("-XX:(SharedArchiveFile=.*|[+]UseCompactObjectHeaders)"))
        .forEach(command::add);
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-Xss512k"));
    command.add("-D" + WATCHES_PROPERTY + "=true");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-Xlog:disable", "-cp", System.getProperty("java.class.path")));
    command.add(MAIN_CLASS);
    return command;
  }

  /** Keeps a name server running with its current records until {@link #stopAll} or exit. */
  public static void keepServing(Closeable server) {
    LINGERING_SERVERS.add(server);
  }

  /** Stops all stand-ins, once this daemon serves DNS itself. Release 0.2.0 could leave several. */
  public static void stopAll() throws InterruptedException, IOException {
    for (Closeable server : List.copyOf(LINGERING_SERVERS)) {
      LINGERING_SERVERS.remove(server);
      server.close();
    }
    for (ProcessHandle process :
        ProcessHandle.allProcesses().filter(StandIn::isLeftover).toList()) {
      // On a graceful shutdown the JVM would keep its sockets for a while, and swallow queries.
      process.destroyForcibly();
      try {
        process.onExit().get(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("the stand-in {} has not ended yet", process.pid(), e);
      }
    }
    ProbeResponder.removeTable(); // the nftables table that a killed stand-in leaves behind
  }

  /** Whether a process is the stand-in of an earlier daemon in the same network namespace. */
  private static boolean isLeftover(ProcessHandle process) {
    Path proc = Path.of("/proc/" + process.pid());
    try {
      return Files.readString(proc.resolve("cmdline"), StandardCharsets.ISO_8859_1)
              .endsWith("\0" + MAIN_CLASS + "\0")
          && Files.isSameFile(proc.resolve("ns/net"), Path.of("/proc/self/ns/net"))
          && process.parent().filter(ProcessHandle.current()::equals).isEmpty();
    } catch (IOException gone) {
      return false;
    }
  }

  /** Deletes the DNS records, when the node has no names to serve any more. */
  public synchronized void deleteRecords() {
    savedRecords = null;
    if (processes.isEmpty()) {
      stopWaitingShell();
    }
    try {
      Files.deleteIfExists(DNS_RECORDS_FILE);
      Files.deleteIfExists(PID_FILE);
    } catch (IOException e) {
      LOG.debug("cannot delete {}", DNS_RECORDS_FILE, e);
    }
  }

  /** Disables the stand-in permanently, when the node leaves the swarm. */
  public synchronized void disable() {
    disabled = true;
    processes = Map.of();
    deleteRecords();
    try {
      StandInState.delete();
    } catch (IOException e) {
      LOG.debug("cannot delete the state of the stand-in", e);
    }
  }
}
