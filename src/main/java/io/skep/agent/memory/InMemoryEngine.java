package io.skep.agent.memory;

import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineEvent;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EnginePlugin;
import io.skep.agent.engine.EngineWatcher;
import io.skep.agent.engine.LogRequest;
import io.skep.agent.engine.LogSink;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.engine.VolumeStore;
import io.skep.agent.memory.Call.Operation;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.Ending;
import io.skep.model.spec.node.NodeDescription;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory Docker Engine for tests. Containers follow the script ({@link Program}) of their
 * image. The caller controls the clock; {@link #tick} applies everything that is due. Thread-safe.
 */
public final class InMemoryEngine implements Engine {
  private final InstantSource clock;
  private final Map<String, Program> images = new HashMap<>();
  private final Map<String, MemoryContainer> containers = new LinkedHashMap<>();
  private final MemoryNetworks networks = new MemoryNetworks();
  private final CallLog log = new CallLog();
  private final EventFeed feed = new EventFeed();
  private final Map<String, String> stopErrors = new HashMap<>();
  private @Nullable VolumeStore volumes;
  private boolean unreachable;
  private long containerCount;

  public InMemoryEngine(InstantSource clock) {
    this.clock = clock;
  }

  public synchronized InMemoryEngine withImage(String image, Program program) {
    images.put(image, program);
    return this;
  }

  /** Enables volumes, whose files are stored in the given directory. */
  public InMemoryEngine withVolumes(Path directory) {
    return withVolumes(new MemoryVolumes(directory, this));
  }

  public synchronized InMemoryEngine withVolumes(VolumeStore store) {
    volumes = store;
    return this;
  }

  /** Returns the containers that mount a volume, running or not. */
  public List<VolumeSurvey.User> volumeUsers(String volume) {
    return call(
        Operation.LIST,
        volume,
        () -> containers.values().stream().flatMap(it -> it.asUserOf(volume).stream()).toList());
  }

  /** Returns a container's labels and program, which identify it as a volume's writer. */
  public synchronized Optional<VolumeWriter> writer(String container) {
    return Optional.ofNullable(containers.get(container))
        .map(
            it ->
                new VolumeWriter(
                    container, it.labels(), io.skep.model.data.Program.of(it.request.spec())));
  }

  @Override
  public synchronized boolean hasVolumes() {
    return volumes != null;
  }

  @Override
  public synchronized VolumeStore volumes() {
    return volumes == null ? Engine.super.volumes() : volumes;
  }

  /** Injects a fault into the next call of this kind; several faults are used in order. */
  public synchronized void failNext(Operation operation, Fault fault) {
    log.failNext(operation, fault);
  }

  /** Makes the engine unreachable, and optionally kills its running containers. */
  public synchronized void disconnect(boolean killContainers) {
    unreachable = true;
    if (killContainers) {
      containers.values().stream()
          .filter(each -> each.phase == Phase.RUNNING)
          .forEach(each -> each.endByEngineStop(137));
    }
    feed.disconnectAll();
  }

  public synchronized void reconnect() {
    unreachable = false;
  }

  public synchronized void tick() {
    for (MemoryContainer container : containers.values()) {
      container.tick(clock.instant()).forEach(action -> publish(container, action));
    }
  }

  /** Ends a container unexpectedly, as a crash of its process would. */
  public synchronized void crash(String name, long exitCode) {
    find(name).ifPresent(container -> end(container, exitCode));
  }

  /** Makes stopping or killing a container fail with this error; null allows both again. */
  public synchronized void refuseToStop(String name, @Nullable String error) {
    stopErrors.compute(name, (_, _) -> error);
  }

  public synchronized void setHealth(String name, Health health) {
    find(name)
        .ifPresent(
            container -> {
              container.health = health;
              publish(container, "health_status: " + health);
            });
  }

  public synchronized void writeOutput(String name, boolean stderr, byte[] line) {
    find(name).ifPresent(container -> container.write(stderr, line));
  }

  /** Returns the last 10,000 calls, in order. */
  public synchronized List<Call> calls() {
    return log.calls();
  }

  public synchronized List<ContainerView> containers() {
    return containers.values().stream().map(MemoryContainer::view).toList();
  }

  @Override
  public NodeDescription describe() {
    return call(Operation.LIST, "", () -> MemoryNode.DESCRIPTION);
  }

  @Override
  public List<EnginePlugin> plugins() {
    return call(Operation.LIST, "plugins", List::of);
  }

  @Override
  public void pull(String image, @Nullable String registryAuth, Runnable onResponse) {
    run(
        Operation.PULL,
        image,
        () -> {
          if (!images.containsKey(image)) {
            throw EngineException.notFound("pull access denied for " + image);
          }
        });
  }

  @Override
  public boolean hasImage(String image) {
    return call(Operation.INSPECT, image, () -> images.containsKey(image));
  }

  @Override
  public String create(ContainerRequest request) {
    return call(Operation.CREATE, request.name(), () -> createContainer(request));
  }

  private String createContainer(ContainerRequest request) {
    MemoryContainer existing = containers.get(request.name());
    if (existing != null) {
      String task = request.labels().getOrDefault(TaskLabels.TASK_ID, "");
      if (!task.equals(existing.labels().get(TaskLabels.TASK_ID))) {
        throw EngineException.conflict("the name " + request.name() + " is in use");
      }
      return existing.id;
    }
    String image = String.valueOf(request.spec().image());
    Program program = images.get(image);
    if (program == null) {
      throw EngineException.notFound("No such image: " + image);
    }
    containerCount++;
    MemoryContainer created = new MemoryContainer("c" + containerCount, request, program);
    containers.put(request.name(), created);
    networks.create(request.nodeNetworks());
    Optional.ofNullable(volumes)
        .ifPresent(
            store ->
                created
                    .summary()
                    .writableVolumes()
                    .forEach(name -> store.create(name, Map.of(), Map.of())));
    return created.id;
  }

  @Override
  public Optional<String> reuse(String previous, String name) { // empty means success
    run(
        Operation.CREATE,
        name,
        () ->
            find(previous)
                .ifPresent(
                    container -> {
                      containers.remove(container.name);
                      container.name = name;
                      containers.put(name, container);
                    }));
    return Optional.empty();
  }

  @Override
  public void start(String container) {
    run(
        Operation.START,
        container,
        () -> {
          MemoryContainer found =
              find(container).orElseThrow(() -> EngineException.notFound(container));
          found
              .start(clock.instant())
              .ifPresent(
                  error -> {
                    throw EngineException.refused(error);
                  });
        });
  }

  @Override
  public Optional<ContainerView> inspect(String container) {
    return call(Operation.INSPECT, container, () -> find(container).map(MemoryContainer::view));
  }

  @Override
  public Optional<Ending> terminationCause(String container) {
    return call(Operation.INSPECT, container, () -> find(container).map(each -> each.ending));
  }

  @Override
  public void stop(String container, Duration grace) {
    run(
        Operation.STOP,
        container,
        () -> find(container).ifPresent(each -> end(each, each.program.stopCode())));
  }

  @Override
  public void kill(String container) {
    run(Operation.KILL, container, () -> find(container).ifPresent(each -> end(each, 137)));
  }

  private void end(MemoryContainer container, long code) {
    String error = stopErrors.get(container.name);
    if (error != null) {
      throw EngineException.refused(error);
    }
    if (container.phase == Phase.RUNNING) {
      container.end(code);
      publish(container, "die");
    }
  }

  @Override
  public void remove(String container) {
    run(
        Operation.REMOVE,
        container,
        () ->
            find(container)
                .ifPresent(
                    each -> {
                      containers.remove(each.name);
                      publish(each, "destroy");
                    }));
  }

  @Override
  public List<ContainerSummary> list(Map<String, @Nullable String> labels) {
    return call(
        Operation.LIST,
        "",
        () ->
            containers.values().stream()
                .filter(each -> each.hasLabels(labels))
                .map(MemoryContainer::summary)
                .toList());
  }

  @Override
  public void logs(String container, LogRequest request, LogSink sink) {
    call(Operation.INSPECT, container, () -> find(container).map(MemoryContainer::output))
        .orElse(List.of())
        .forEach(
            line ->
                sink.accept(
                    line.stderr(),
                    clock.instant(),
                    request.details() ? line.withDetails() : line.data()));
  }

  @Override
  public void watch(EngineWatcher watcher) {
    feed.deliver(call(Operation.LIST, "", feed::subscribe), watcher);
  }

  @Override
  public boolean retainNetworks(Set<String> neededIds) {
    return call(
        Operation.REMOVE, "networks", () -> networks.retainOnly(neededIds, containers.values()));
  }

  /** Returns the IDs of the swarm's networks that exist on this engine. */
  public synchronized Set<String> networks() {
    return networks.ids();
  }

  private Optional<MemoryContainer> find(String nameOrId) {
    return containers.values().stream()
        .filter(each -> each.id.equals(nameOrId) || each.name.equals(nameOrId))
        .findFirst();
  }

  private void publish(MemoryContainer container, String action) {
    String task = container.labels().getOrDefault(TaskLabels.TASK_ID, "");
    feed.publish(new EngineEvent(container.id, task, action));
  }

  private void run(Operation operation, String target, Runnable work) {
    Boolean done =
        call(
            operation,
            target,
            () -> {
              work.run();
              return true;
            });
    assert done;
  }

  private <T> T call(Operation operation, String target, Supplier<T> work) {
    Fault fault;
    synchronized (this) {
      Fault scripted = log.recordCall(operation, target);
      fault = unreachable ? Fault.NOT_HEARD : scripted; // NOT_HEARD: the request is lost
      if (fault == null || fault == Fault.ANSWER_LOST) {
        T result = work.get();
        if (fault == null) {
          return result;
        }
      }
    }
    if (fault == Fault.HANGS) {
      CallLog.hang();
    }
    throw EngineException.unavailable(operation + ": " + fault);
  }

  @Override
  public Confinement confinement() { // user namespaces and SELinux
    return Confinement.NONE;
  }

  @Override
  public boolean isRemoteVolume(String name) {
    return false;
  }
}
