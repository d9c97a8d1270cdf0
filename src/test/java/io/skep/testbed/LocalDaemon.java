package io.skep.testbed;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.agent.engine.Engine;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ListenAddress;
import io.skep.cli.Main;
import io.skep.daemon.Daemon;
import io.skep.daemon.DaemonMain;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The whole daemon in this JVM, with containers in memory, and the {@code skep} command for it. */
public final class LocalDaemon implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Reused for {@code skep api}, which keeps no state. Building one costs more than a request. */
  private static final Queue<CommandLine> IDLE_PARSERS = new ConcurrentLinkedQueue<>();

  private final InMemoryEngine containers =
      new InMemoryEngine(InstantSource.system())
          .withImage("a", Program.runsUntilStopped())
          .withImage("a:1", Program.runsUntilStopped());
  private final Daemon daemon;
  private final String host;
  private final Closeable addressLock;

  /** Starts a daemon with this data directory, and these lines of settings. */
  public LocalDaemon(Path data, String... settings) throws IOException {
    this(data, ListenAddress.parse("unix://" + data + ".none"), settings);
  }

  /** The same with an engine for all but containers. */
  public LocalDaemon(Path data, ListenAddress engine, String... settings) throws IOException {
    this(data, engine, UnaryOperator.identity(), settings);
  }

  /** The same with something else in the place of the containers in memory. */
  public LocalDaemon(
      Path data, ListenAddress engine, UnaryOperator<Engine> swap, String... settings)
      throws IOException {
    this.host = "unix://" + data + ".sock";
    Settings loaded = TestSettings.load(Path.of(data + ".conf"), settings);
    this.addressLock = FreePorts.lockStoredAddress(data);
    try {
      this.daemon =
          Daemon.start(
              new DaemonOptions(
                  data,
                  List.of(ListenAddress.parse(host)),
                  engine,
                  swap.apply(containers),
                  loaded,
                  null,
                  Optional.empty()));
    } catch (RuntimeException e) {
      addressLock.close();
      throw e;
    }
  }

  public List<String> routeNames() {
    return daemon.routeNames();
  }

  /** The swarm as the routes of this manager see it. */
  public ActiveSwarm swarm() {
    return lifecycle().activeSwarm().orElseThrow();
  }

  /** The daemon does not hand this out, and {@code /info} needs an engine. */
  private SwarmLifecycle lifecycle() {
    try {
      Field started = Daemon.class.getDeclaredField("started");
      started.setAccessible(true);
      return ((Collection<?>) started.get(daemon))
          .stream()
              .flatMap(part -> part instanceof SwarmLifecycle it ? Stream.of(it) : Stream.empty())
              .findFirst()
              .orElseThrow();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Daemon has no list of its parts", e);
    }
  }

  /** The engine that has its containers. */
  public InMemoryEngine engine() {
    return containers;
  }

  public String host() {
    return host;
  }

  /** Creates a swarm, and returns the address of its control port. */
  public String init() {
    String address = "127.0.0.1:" + FreePorts.next();
    post("/swarm/init", "{'ListenAddr':'%s','AdvertiseAddr':'127.0.0.1'}".formatted(address));
    return address;
  }

  /** Joins the swarm of a manager as a Worker or Manager. */
  public void join(LocalDaemon manager, String address, String role) {
    String token = manager.get("/swarm").at("/JoinTokens/" + role).asText();
    join("127.0.0.1:" + FreePorts.next(), address, token);
    await("the role " + role)
        .until(() -> lifecycle().activeSwarm().isPresent() == role.equals("Manager"));
  }

  /** Joins with a token, and waits until this node is a member. */
  public void join(String listenAddress, String managerAddress, String token) {
    String body =
        "{'ListenAddr':'%s','AdvertiseAddr':'127.0.0.1','RemoteAddrs':['%s'],'JoinToken':'%s'}"
            .formatted(listenAddress, managerAddress, token);
    if (skep("api", "POST", "/swarm/join", "-d", body.replace('\'', '"')).continuesInBackground()) {
      await("the join").until(lifecycle()::state, LocalNodeState.ACTIVE::equals);
    }
  }

  public Ran skep(String... arguments) {
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--host", host)).toArray(String[]::new);
    if (!all[0].equals("api")) {
      return run(Main.commandLine(), all);
    }
    CommandLine parser = Objects.requireNonNullElseGet(IDLE_PARSERS.poll(), Main::commandLine);
    Ran ran = run(parser, all);
    IDLE_PARSERS.add(parser);
    return ran;
  }

  /** Runs {@code restore} for a daemon on loopback. The arguments name what is restored. */
  public static Ran restore(Path keyFile, Path to, String... arguments) {
    Stream<String> usual =
        Stream.of(
            "restore",
            "--key-file=" + keyFile,
            "--to=" + to,
            "--advertise-addr=127.0.0.1",
            "--listen-addr=127.0.0.1:" + FreePorts.next());
    return run(
        DaemonMain.commandLine(),
        Stream.concat(usual, Stream.of(arguments)).toArray(String[]::new));
  }

  /** Runs a command of Skep in this JVM. */
  public static Ran run(CommandLine command, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit = command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
    return Diagnostics.answer(new Ran(List.of(arguments), exit, out.toString(), err.toString()));
  }

  public JsonNode get(String path) {
    return json(skep("api", "GET", path).orThrow());
  }

  /** Sends JSON in which single quotes stand for double ones. */
  public JsonNode post(String path, String body) {
    return json(skep("api", "POST", path, "-d", body.replace('\'', '"')).orThrow());
  }

  /** Creates a service with one replica. */
  public void create(String name) {
    post(
        "/services/create",
        "{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}".formatted(name));
  }

  /** Waits until exactly this many tasks run and are meant to, and returns them. */
  public List<JsonNode> awaitRunning(int count) {
    return await()
        .until(
            () ->
                get("/tasks")
                    .valueStream()
                    .filter(
                        task ->
                            task.at("/Status/State").asText().equals("running")
                                && task.path("DesiredState").asText().equals("running"))
                    .toList(),
            tasks -> tasks.size() == count);
  }

  public static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try (addressLock) {
      daemon.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
