package io.skep.agent.network;

import io.skep.agent.ContainerProcesses.Seen;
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
 * Keeps names answered and tasks watched while the daemon does not run. A shell waits for the end
 * of the daemon, however it ends, and becomes a {@link StandInNameServer} then. The next daemon
 * takes over from it. Thread-safe.
 */
final class StandIn {
  private static final Logger LOG = LoggerFactory.getLogger(StandIn.class);

  /** What the stand-in will answer. */
  static final Path RECORDS = Path.of("/run/skep-names.json");

  /** The system property that says that the daemon was of a release with a {@link StandInState}. */
  static final String WATCHES = "standin.watches";

  private static final Path PID = Path.of("/run/skep-names.pid");
  private static final long PATIENCE_SECONDS = 3;

  /** How many times as long as it took to write the names, until they are written again. */
  private static final int REST = 20;

  /** Ends when the daemon closes its end of the pipe. Earlier releases need its process id. */
  private static final String WAIT = "cat >/dev/null; echo $$ > " + PID + "; exec \"$@\"";

  /** One for the whole process, in which a node's networks start anew when its role changes. */
  private static @Nullable Process waiting;

  /** What answers in this process from the end of one role until the next takes over. */
  private static final Set<Closeable> LINGERING = ConcurrentHashMap.newKeySet();

  private @Nullable NameRecords written;
  private long next;
  private @Nullable StandInState state;
  private long nextState;
  private Map<String, Seen> processes = Map.of();
  private String local = "";
  private int port;
  private boolean ended;

  /** Prepares it to watch these processes of tasks. */
  synchronized void watch(Map<String, Seen> current) {
    processes = current;
    writeProcesses();
  }

  /**
   * Prepares it to answer probes.
   *
   * @param address the one at which others ask this host; empty for any
   */
  synchronized void answerAt(String address, int overlayPort) {
    if (port != overlayPort || !local.equals(address)) {
      port = overlayPort;
      local = address;
      writeProcesses();
    }
  }

  private void writeProcesses() {
    if (ended || port == 0) {
      return;
    }
    try {
      StandInState.replace(WatchedTasks.FILE, WatchedTasks.text(port, local, processes));
      if (!processes.isEmpty() || written != null) {
        startWaiting();
      } else {
        stopWaiting();
      }
    } catch (IOException e) {
      LOG.warn("tasks will not be watched while the daemon is stopped: {}", e.toString());
    }
  }

  /** Prepares it to change the rules that the daemon has now; rests like {@link #prepare}. */
  synchronized void keep(Supplier<StandInState> current) {
    long now = System.nanoTime();
    if (ended || (state != null && now - nextState <= 0)) {
      return;
    }
    StandInState fresh = current.get();
    try {
      if (!fresh.equals(state)) {
        state = fresh;
        fresh.write();
      }
    } catch (IOException e) {
      LOG.warn("tasks will not be watched while the daemon is stopped: {}", e.toString());
    }
    long end = System.nanoTime();
    nextState = end + REST * (end - now);
  }

  /**
   * Prepares it to answer what the daemon answers now. Large swarms have news many times a second,
   * and many names, so not all of them are written; the round that follows a second later writes
   * the last.
   */
  synchronized void prepare(Supplier<NameRecords> current) {
    try {
      long now = System.nanoTime();
      if (written == null || now - next > 0) {
        NameRecords records = current.get();
        if (!records.equals(written)) {
          records.write(RECORDS);
          written = records;
        }
        long end = System.nanoTime();
        next = end + REST * (end - now);
      }
      startWaiting();
    } catch (IOException e) {
      LOG.warn("names will not be answered while the daemon is stopped: {}", e.toString());
    }
  }

  private static synchronized void startWaiting() throws IOException {
    if (waiting == null || !waiting.isAlive()) {
      List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", WAIT, "stand-in"));
      command.addAll(nameServer());
      waiting =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    }
  }

  private static synchronized void stopWaiting() {
    if (waiting != null) {
      waiting.destroyForcibly();
      waiting = null;
    }
  }

  /** The command of this JVM, with the stand-in's class and less memory. */
  private static List<String> nameServer() throws IOException {
    List<String> own = Arrays.asList(Files.readString(Path.of("/proc/self/cmdline")).split("\0"));
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    // The start-up cache fits only with the same layout of objects.
    own.stream()
        .filter(option -> option.matches("-XX:(SharedArchiveFile=.*|[+]UseCompactObjectHeaders)"))
        .forEach(command::add);
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-Xss512k"));
    command.add("-D" + WATCHES + "=true");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-Xlog:disable", "-cp", System.getProperty("java.class.path")));
    command.add(StandInNameServer.class.getName());
    return command;
  }

  /** Lets a name server go on with what it knows, until {@link #relieve} or the process's end. */
  static void linger(Closeable names) {
    LINGERING.add(names);
  }

  /** Ends all that stood in, as this node answers now. Release 0.2.0 left several processes. */
  static void relieve() throws InterruptedException, IOException {
    for (Closeable names : List.copyOf(LINGERING)) {
      LINGERING.remove(names);
      names.close();
    }
    for (ProcessHandle process : ProcessHandle.allProcesses().filter(StandIn::isLeft).toList()) {
      // A JVM that ends in order keeps its sockets for a while, and would swallow questions.
      process.destroyForcibly();
      try {
        process.onExit().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("the stand-in {} has not ended yet", process.pid(), e);
      }
    }
    ProbeResponder.removeTable();
  }

  /** Whether this is a stand-in for the same network of the host, and not that of this daemon. */
  private static boolean isLeft(ProcessHandle process) {
    Path proc = Path.of("/proc/" + process.pid());
    try {
      return Files.readString(proc.resolve("cmdline"), StandardCharsets.ISO_8859_1)
              .endsWith("\0" + StandInNameServer.class.getName() + "\0")
          && Files.isSameFile(proc.resolve("ns/net"), Path.of("/proc/self/ns/net"))
          && process.parent().filter(ProcessHandle.current()::equals).isEmpty();
    } catch (IOException ended) {
      return false;
    }
  }

  /** There are no names to answer any more. */
  synchronized void forgetNames() {
    written = null;
    if (processes.isEmpty()) {
      stopWaiting();
    }
    try {
      Files.deleteIfExists(RECORDS);
      Files.deleteIfExists(PID);
    } catch (IOException e) {
      LOG.debug("cannot delete {}", RECORDS, e);
    }
  }

  /** Gives it up for good, as the node leaves the swarm. */
  synchronized void dismiss() {
    ended = true;
    processes = Map.of();
    forgetNames();
    try {
      StandInState.delete();
    } catch (IOException e) {
      LOG.debug("cannot delete the state of the stand-in", e);
    }
  }
}
