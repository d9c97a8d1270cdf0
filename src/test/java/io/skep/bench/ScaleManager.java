package io.skep.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.api.http.FakeEngine;
import io.skep.cli.Main;
import io.skep.daemon.Daemon;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.external.files.Directories;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A manager in a process of its own: the real daemon, with the in-memory engine. */
final class ScaleManager implements AutoCloseable {
  private static final List<String> OPTIONS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UseG1GC",
          "-XX:+UseTransparentHugePages",
          "-Xms1g",
          "-XX:MaxGCPauseMillis=500",
          // A pause for garbage collection lasts much longer if all processes share the cores.
          "-Dskep.raft-journal.election-timeout=3s",
          "-Dskep.leader-wait=30s",
          // The run is to show how much fits into the heap.
          "-Dskep.limits.tasks=2000000",
          "-Dskep.limits.swarm-memory=1TiB",
          "-XX:MaxRAMPercentage=25",
          "-XX:+ExitOnOutOfMemoryError");

  /** An image whose containers fail after a second. */
  static final String CRASHING = "crash:1";

  private static final Pattern USED = Pattern.compile("total [^\\n]*used (\\d+)K");

  private final Process process;
  private final UnixHttp api;
  private final FakeEngine engine;
  private final String host;
  private final Path folder;

  /** Starts the manager of the build on this class path, at a loopback address of its own. */
  ScaleManager(Path dir, int number, String classPath, boolean withDefaults) throws IOException {
    this(dir, number, classPath, withDefaults ? launcherOptions() : OPTIONS);
  }

  private static List<String> launcherOptions() {
    return List.of(System.getProperty("skep.daemon-flags").strip().split("\\s+"));
  }

  /** Starts a manager, or starts it again, as the launcher does and with further options. */
  static ScaleManager usual(Path dir, int number, List<String> more) throws IOException {
    List<String> options = new ArrayList<>(launcherOptions());
    options.addAll(more);
    return new ScaleManager(dir, number, System.getProperty("java.class.path"), options);
  }

  private ScaleManager(Path dir, int number, String classPath, List<String> options)
      throws IOException {
    this.folder = dir.resolve("m" + number);
    Path socket = Path.of(folder + ".sock");
    // The API asks the engine for its own networks before it creates one.
    Directories.delete(Path.of(folder + ".engine"));
    Files.deleteIfExists(Path.of(folder + ".none"));
    Files.deleteIfExists(socket);
    this.engine = FakeEngine.start(Files.createDirectory(Path.of(folder + ".engine")));
    Files.createSymbolicLink(Path.of(folder + ".none"), Path.of(folder + ".engine/engine.sock"));
    engine.does(
        it -> it.answer(it.request().target().matches(".*/networks(\\?.*)?") ? 200 : 404, "[]"));
    List<String> command = new ArrayList<>(List.of(tool("java")));
    command.addAll(options);
    command.addAll(
        List.of(
            "-Dlogback.configurationFile=logback.xml",
            "-cp",
            classPath,
            ScaleManager.class.getName(),
            folder.toString()));
    this.process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(Path.of(folder + ".log").toFile()))
            .start();
    this.api = new UnixHttp(URI.create("unix://" + socket));
    this.host = "127.0.0." + number;
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(20))
        .until(() -> Files.exists(socket));
  }

  /** Runs the daemon in the given directory, until the process that started it ends. */
  public static void main(String[] args) throws IOException {
    InMemoryEngine containers =
        new InMemoryEngine(InstantSource.system())
            .withImage(CRASHING, Program.exitsAfter(Duration.ofSeconds(1), 1));
    var _ =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(containers::tick, 0, 100, TimeUnit.MILLISECONDS);
    Daemon.start(
        new DaemonOptions(
            Path.of(args[0]),
            List.of(DaemonOptions.parseAddress("socket", "unix://" + args[0] + ".sock")),
            DaemonOptions.parseAddress("engine", "unix://" + args[0] + ".none"),
            containers,
            Settings.load(null),
            null,
            Optional.empty()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private static String tool(String name) {
    return System.getProperty("java.home") + "/bin/" + name;
  }

  UnixHttp api() {
    return api;
  }

  /** The address of the control port. */
  String address() {
    return host + ":2377";
  }

  void init() throws IOException {
    api.send("POST", "/swarm/init", entry().toString());
  }

  void join(ScaleManager leader) throws IOException {
    ObjectNode request = entry().put("JoinToken", leader.token("Manager"));
    request.putArray("RemoteAddrs").add(leader.address());
    api.send("POST", "/swarm/join", request.toString());
  }

  private ObjectNode entry() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("ListenAddr", address())
        .put("AdvertiseAddr", host)
        .put("Availability", "drain");
  }

  String token(String role) throws IOException {
    return api.json("GET", "/swarm", "").path("JoinTokens").path(role).asText();
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  /** The size of all reachable objects. Stops the process for a full garbage collection. */
  long heapMegabytes() {
    String pid = Long.toString(process.pid());
    Ran.of(Duration.ofMinutes(2), List.of(tool("jcmd"), pid, "GC.run")).orThrow();
    String info =
        Ran.of(Duration.ofMinutes(1), List.of(tool("jcmd"), pid, "GC.heap_info")).orThrow();
    // The serial collector has a line for each generation.
    return USED.matcher(info).results().mapToLong(used -> Long.parseLong(used.group(1))).sum()
        >> 10;
  }

  /**
   * Counts what the process has in a directory of {@code /proc}, such as {@code task} or {@code
   * fd}.
   */
  long count(String what) {
    return Objects.requireNonNull(
            Path.of("/proc", "" + process.pid(), what).toFile().list(), "the manager has ended")
        .length;
  }

  /** Runs the {@code skep} command against it, in this process. */
  Ran skep(String... arguments) {
    return LocalDaemon.run(
        Main.commandLine(),
        Stream.concat(Stream.of(arguments), Stream.of("--host", "unix://" + folder + ".sock"))
            .toArray(String[]::new));
  }

  /** Whether it leads the swarm. */
  boolean leads() throws IOException {
    return metric("skep_leader") == 1;
  }

  /** Returns the sum of a metric's series. */
  double metric(String name) throws IOException {
    return new String(api.send("GET", "/skep/v1/metrics", ""), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.matches(name + "[ {].*"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  long diskMegabytes() {
    // A file that is compacted away meanwhile is an error for du, which still prints the sum.
    String sum =
        Ran.of(Duration.ofMinutes(1), List.of("du", "-sm", "--exclude=reserve", folder.toString()))
            .out();
    return Long.parseLong(sum.split("\\s", 2)[0]);
  }

  /** Kills the process. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    try {
      engine.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
