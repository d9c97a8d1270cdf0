package io.skep.api.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.agent.engine.ContainerUsage;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.LogRequest;
import io.skep.agent.engine.LogSink;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.Resources;
import io.skep.releases.EmptyEngine;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A daemon whose containers in memory have a log that can be followed, and a made-up load. */
final class StagedNode implements AutoCloseable {
  private record Line(Instant time, boolean stderr, String text) {}

  private final String hostname;
  private final Path data;
  private final InMemoryEngine engine = new InMemoryEngine(InstantSource.system());
  private final Map<String, List<Line>> logs = new HashMap<>();
  private final Map<String, Instant> firstSeen = new ConcurrentHashMap<>();
  private Instant lastLine = Instant.EPOCH;
  private final EmptyEngine dockerApi = new EmptyEngine();
  private LocalDaemon daemon;

  StagedNode(Path folder, String hostname, List<String> images) throws IOException {
    this.hostname = hostname;
    this.data = folder.resolve(hostname);
    images.forEach(image -> engine.withImage(image, Program.runsUntilStopped()));
    this.daemon = start();
  }

  private LocalDaemon start() throws IOException {
    Object staged =
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (proxy, method, arguments) -> answer(method, arguments));
    return new LocalDaemon(
        data,
        dockerApi.address(),
        _ -> (Engine) staged,
        "skep.usage.interval = 1s",
        "skep.nodes.restart-grace = 15s");
  }

  LocalDaemon daemon() {
    return daemon;
  }

  /** Gives the engine volumes whose files are in this folder. */
  void keepVolumesIn(Path folder) {
    engine.withVolumes(folder);
  }

  void createVolume(String name) {
    engine.volumes().create(name, Map.of(), Map.of());
  }

  /** Starts the daemon again after it was closed. */
  void reopen() throws IOException {
    daemon = start();
  }

  /** The names of the running containers whose names begin like this. */
  List<String> running(String prefix) {
    return engine.containers().stream()
        .filter(each -> each.pid() > 0)
        .map(ContainerView::name)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  /** Adds a line to a log. It goes to stderr if it begins with ERROR. */
  synchronized void print(String container, String text) {
    Instant now = Instant.now();
    lastLine = now.isAfter(lastLine) ? now : lastLine.plusNanos(1);
    logOf(container).add(new Line(lastLine, text.startsWith("ERROR"), text));
    notifyAll();
  }

  /** Makes the daemon's trial write fail, which it reports as a condition. */
  void breakDisk() throws IOException {
    Files.createDirectory(data.resolve("swarm/write-probe"));
  }

  void exit(String container, int code) {
    engine.crash(container, code);
  }

  private Object answer(Method method, Object[] arguments) throws Throwable {
    try {
      return switch (method.getName()) {
        case "describe" -> description();
        case "usage" -> nameOf(arguments[0]).map(this::usage);
        case "logs" -> {
          nameOf(arguments[0])
              .ifPresent(name -> read(name, (LogRequest) arguments[1], (LogSink) arguments[2]));
          yield null;
        }
        default -> method.invoke(engine, arguments);
      };
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private Optional<String> nameOf(Object container) {
    return engine.containers().stream()
        .filter(each -> each.id().equals(container) || each.name().equals(container))
        .map(ContainerView::name)
        .findFirst();
  }

  private NodeDescription description() {
    return new NodeDescription(
        hostname,
        new Platform("x86_64", "linux"),
        new Resources(4_000_000_000L, 8L << 30, null),
        new EngineDescription("28.2.2", null, List.of()),
        null);
  }

  /** The CPU load swings; the memory of a checkout grows until it crashes. */
  private ContainerUsage usage(String name) {
    Instant now = Instant.now();
    double age = Duration.between(firstSeen.computeIfAbsent(name, _ -> now), now).toMillis() / 1e3;
    int kind = Math.floorMod(name.substring(0, name.lastIndexOf('.')).hashCode(), 5);
    double cpu = (0.08 + 0.03 * kind) * (age + 2 * Math.sin(age / 7 + kind) + 0.3 * Math.sin(age));
    double mebibytes = name.contains("checkout") ? Math.min(250, 60 + 5 * age) : 90 + 25 * kind;
    return new ContainerUsage(
        (long) ((cpu + 0.2) * 1e9),
        (long) ((mebibytes + 3 * Math.sin(age / 3)) * (1 << 20)),
        false);
  }

  private synchronized List<Line> logOf(String container) {
    return logs.computeIfAbsent(container, _ -> new ArrayList<>());
  }

  private synchronized List<Line> linesFrom(String container, int first, boolean waiting)
      throws InterruptedException {
    List<Line> all = logOf(container);
    while (waiting && all.size() == first) {
      wait();
    }
    return List.copyOf(all.subList(first, all.size()));
  }

  /** Like an engine, it takes the tail before it compares the times. */
  private void read(String container, LogRequest request, LogSink sink) {
    try {
      int size = linesFrom(container, 0, false).size();
      int next = request.tail() < 0 ? 0 : (int) Math.max(0, size - request.tail());
      do {
        for (Line line : linesFrom(container, next, request.follow())) {
          next++;
          if ((request.since() == null || !line.time().isBefore(request.since()))
              && (request.until() == null || !line.time().isAfter(request.until()))) {
            String text = (request.details() ? " " : "") + line.text() + "\n";
            sink.accept(line.stderr(), line.time(), text.getBytes(UTF_8));
          }
        }
      } while (request.follow());
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    daemon.close();
    dockerApi.close();
  }
}
