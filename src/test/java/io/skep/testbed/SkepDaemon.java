package io.skep.testbed;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The real daemon, as a process inside an {@link EngineHost}. Its data directory is kept over
 * crashes and restarts, and is deleted with the host.
 */
public final class SkepDaemon implements AutoCloseable {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(15);

  private final EngineHost host;
  private final Path folder;
  private final Path data;
  private final List<String> options;
  private final Map<String, String> environment = new TreeMap<>();
  private volatile boolean asInstalled;
  private volatile @Nullable Path launcher;
  private volatile @Nullable Process process;

  private SkepDaemon(EngineHost host, Path folder, List<String> options) {
    this(host, folder, folder.resolve("data"), options);
  }

  private SkepDaemon(EngineHost host, Path folder, Path data, List<String> options) {
    this.host = host;
    this.folder = folder;
    this.data = data;
    this.options = options;
  }

  /** Creates a daemon with this data directory, without starting it. */
  public static SkepDaemon prepared(EngineHost host, Path data, String... options) {
    try {
      Path folder = Files.createTempDirectory(host.folder(), "skep");
      return new SkepDaemon(host, folder, data, List.of(options));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts with the JVM options that the launcher chooses by the data directory. Otherwise they are
   * a manager's, with which a swarm forms sooner.
   */
  public void asInstalled() {
    asInstalled = true;
  }

  private String role() {
    Path state = data.resolve("swarm/state.json");
    try {
      if (!asInstalled || !Files.exists(state)) {
        return asInstalled ? "none" : "manager";
      }
      return Files.readString(state).contains("\"role\":\"WORKER\"") ? "worker" : "manager";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Uses the launcher of another version from the next start on; null for this version. */
  public void install(@Nullable Path other) {
    launcher = other;
    if (other == null) {
      // Making the start-up caches takes about as long as a node may be away.
      var _ = DaemonCommand.get();
    }
  }

  /** Adds an environment variable for later starts. */
  public void environment(String name, String value) {
    environment.put(name, value);
  }

  /** Removes the added environment variables. */
  public void clearEnvironment() {
    environment.clear();
  }

  /** Returns the daemon's process, as seen from outside the host; empty if it is not running. */
  public Optional<ProcessHandle> running() {
    return EngineHost.inner(process);
  }

  /** The exit code and the output of a daemon that ended by itself. */
  public record Ended(int exit, String said) {}

  /** Runs a daemon with a new data directory, and waits until it ends by itself. */
  public static Ended runToItsEnd(EngineHost host, String... options) {
    try {
      Path folder = Files.createTempDirectory(host.folder(), "skep");
      return new SkepDaemon(host, folder, List.of(options)).startAnother();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs another daemon with the same data, and waits until it ends by itself. */
  public Ended startAnother() {
    ProcessBuilder prepared = prepare(URI.create("unix://" + folder + "/other.sock"));
    Ran ran = Ran.of(prepared);
    return new Ended(ran.exit(), ran.out() + ran.err());
  }

  /**
   * Starts a daemon with a new data directory, and waits until its API responds. It uses the
   * journal of {@link TestJournal#chosen}, unless the options specify a configuration.
   */
  public static SkepDaemon start(EngineHost host, String... options) {
    if (List.of(options).contains("--config")) {
      return started(host, options);
    }
    List<String> all = new ArrayList<>(List.of(TestJournal.chosen().options(host)));
    all.addAll(List.of(options));
    return started(host, all.toArray(String[]::new));
  }

  /** Starts a daemon in the same way with this journal. */
  public static SkepDaemon start(EngineHost host, TestJournal journal) {
    return started(host, journal.options(host));
  }

  private static SkepDaemon started(EngineHost host, String... options) {
    try {
      Path folder = Files.createTempDirectory(host.folder(), "skep");
      SkepDaemon daemon = new SkepDaemon(host, folder, List.of(options));
      daemon.restart();
      return daemon;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the address of the daemon's API, which stays the same after restarts. */
  public URI uri() {
    return URI.create("unix://" + folder + "/skep.sock");
  }

  /** Returns the stock {@code docker} command for the daemon. */
  public DockerCli docker() {
    return new DockerCli(uri());
  }

  /** Runs the {@code skep} command for the daemon. */
  public Ran skep(String... arguments) {
    return skep(Wait.TIMEOUT, arguments);
  }

  /** The same for a command that may take this long. */
  public Ran skep(Duration limit, String... arguments) {
    return Ran.of(limit, prepareSkep(arguments));
  }

  /** Prepares the {@code skep} command without running it. */
  public ProcessBuilder prepareSkep(String... arguments) {
    List<String> command = new ArrayList<>(List.of("./skep"));
    command.addAll(List.of(arguments));
    ProcessBuilder prepared = new ProcessBuilder(command);
    prepared.environment().put("SKEP_HOST", uri().toString());
    prepared.environment().put("SKEP_NO_BUILD", "1");
    return arguments[0].equals("deploy") ? ComposeTools.onPath(prepared) : prepared;
  }

  /** Returns the data directory of the daemon. */
  public Path dataFolder() {
    return data;
  }

  /** Returns the output of the daemon since its first start. */
  public String log() {
    try {
      return Files.readString(folder.resolve("daemon.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the daemon with its existing data, and waits until its API responds. */
  public void restart() {
    CompletableFuture<Boolean> ready = launch();
    try {
      if (!ready.get(Wait.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("the daemon ended before it was ready:\n" + tail());
      }
    } catch (TimeoutException e) {
      String output = tail() + threads(process);
      kill9();
      throw new IllegalStateException("not ready after " + Wait.TIMEOUT + ":\n" + output, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("reading what the daemon says failed", e);
    }
  }

  /**
   * Starts the daemon without waiting.
   *
   * @return completes with true when the daemon reports that it is ready, or with false if it ends
   *     before
   */
  public CompletableFuture<Boolean> launch() {
    try {
      Process started = prepare(uri()).redirectErrorStream(true).start();
      process = started;
      CompletableFuture<Boolean> ready = new CompletableFuture<>();
      // Not a virtual thread, as reading from a pipe blocks its carrier thread.
      Thread.ofPlatform().daemon().name("daemon-log").start(() -> follow(started, ready));
      return ready;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the daemon, like a crash. */
  public void kill9() {
    EngineHost.kill9(process);
    process = null;
  }

  /**
   * Stops the daemon by SIGTERM, and waits for its end.
   *
   * @return its exit code
   */
  public int stop() {
    Process running = process;
    if (running == null) {
      throw new IllegalStateException("the daemon is not running");
    }
    running.children().forEach(ProcessHandle::destroy);
    return exitCode(running);
  }

  /** Whether the daemon's process exists. */
  public boolean isAlive() {
    Process running = process;
    return running != null && running.isAlive();
  }

  @Override
  public void close() {
    kill9();
    host.removeContainers();
  }

  private ProcessBuilder prepare(URI api) {
    Map<String, String> variables = new TreeMap<>(environment);
    int config = options.indexOf("--config");
    List<String> settings =
        TestSettings.jvmOptions(config < 0 ? null : Path.of(options.get(config + 1)));
    List<String> command =
        new ArrayList<>(
            launcher != null ? List.of(launcher.toString(), "daemon") : DaemonCommand.of(role()));
    if (launcher == null) {
      command.addAll(1, settings);
    } else if (!settings.isEmpty()) {
      variables.merge(
          "SKEP_JAVA_OPTS", String.join(" ", settings), (own, more) -> more + " " + own);
    }
    command.addAll(List.of("--data-dir", dataFolder().toString(), "--host", api.toString()));
    command.addAll(List.of("--engine", host.engineUri().toString()));
    command.addAll(options);
    ProcessBuilder prepared = host.inside(command);
    prepared.environment().put("MALLOC_ARENA_MAX", "2"); // like the launcher
    // Set it only for the daemon: nsenter must not get variables that affect the loading of
    // programs.
    if (!variables.isEmpty()) {
      List<String> set = new ArrayList<>(List.of("env"));
      variables.forEach((name, value) -> set.add(name + "=" + value));
      int program = prepared.command().size() - command.size();
      prepared.command().addAll(program, set);
    }
    return prepared;
  }

  /** Returns a thread dump from the daemon's log, to analyze a failure. */
  private String threads(Process running) {
    int said = log().length();
    running
        .children()
        .forEach(child -> Ran.of(STOP_LIMIT, List.of("kill", "-QUIT", "" + child.pid())));
    running.onExit().completeOnTimeout(running, 3, TimeUnit.SECONDS).join();
    return "\n" + log().substring(said);
  }

  private int exitCode(Process running) {
    try {
      if (!running.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        String threads = threads(running);
        kill9();
        throw new AssertionError("the daemon did not stop within " + STOP_LIMIT + threads);
      }
      process = null;
      return running.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the daemon stops", e);
    }
  }

  private void follow(Process started, CompletableFuture<Boolean> ready) {
    Path log = folder.resolve("daemon.log");
    try (BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8));
        var copy =
            Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        copy.write(line + "\n");
        copy.flush();
        Diagnostics.addLine(host.name(), line);
        if (line.startsWith("skep: ready")) {
          ready.complete(true);
        }
      }
      ready.complete(false);
    } catch (IOException e) {
      ready.completeExceptionally(e);
    }
  }

  private String tail() {
    List<String> lines = log().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
  }
}
