package io.skep.agent.volume;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.VolumeDriver;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.volume.TaskVolume;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.VolumeHandle;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts and unmounts cluster (CSI) volumes at the leader's request. Each mount request grants its
 * tasks a short-lived permit to start. Nothing is persisted, so after a restart no task starts
 * until the leader repeats its request. Thread-safe; mounting and unmounting block.
 */
public final class NodeVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);

  /** Generous, because a first mount may have to create or check a file system. */
  private static final Duration DRIVER_TIMEOUT = Duration.ofMinutes(2);

  /** Short, so that a node that was frozen does not start a task whose volume has moved. */
  private static final Duration PERMIT_DURATION = Duration.ofSeconds(10);

  private static final int MAX_TRACKED_VOLUMES = 10_000;
  private static final AgentAnswer DONE = new AgentAnswer.VolumeWork(""); // no error
  private static final AgentAnswer OUTDATED = new AgentAnswer.Unable("the question is outdated");

  private final VolumeDrivers drivers;
  private final VolumeUsers containers; // finds the containers that mount a volume
  private final InstantSource clock;
  private final DriverDescriptions descriptions;
  private final Map<VolumeId, VolumeState> volumes = new LinkedHashMap<>();

  /** The tasks whose containers are being created or started right now. */
  private final Map<TaskId, Set<VolumeId>> starting = new HashMap<>();

  private static final class VolumeState {
    long version; // of the newest request; a request with a lower one is outdated
    boolean busy;
    @Nullable VolumeHandle handle; // null unless the volume is mounted
    @Nullable Permit permit;
  }

  private record Permit(Map<TaskId, VolumeDriver.Mounted> mounts, Instant expiresAt) {}

  public NodeVolumes(VolumeDrivers drivers, Engine engine, InstantSource clock) {
    this.drivers = drivers;
    this.containers = new VolumeUsers(engine);
    this.clock = clock;
    this.descriptions = new DriverDescriptions(drivers);
  }

  public NodeDescription withCsiDrivers(NodeDescription ofEngine) {
    return ofEngine.withDrivers(descriptions.read());
  }

  /** Whether a driver has not responded yet, so that a later description may include it. */
  public boolean hasPendingDriver() {
    return descriptions.hasPendingDriver();
  }

  public List<String> driverErrors() {
    return descriptions.errors();
  }

  /** Mounts a volume, and permits its tasks to start within the next few seconds. */
  public AgentAnswer mount(AgentQuestion.MountVolume request) {
    VolumeHandle handle = request.volume();
    return runExclusively(
        handle,
        request.version(),
        _ -> {},
        state -> {
          Map<TaskId, VolumeDriver.Mounted> mounts = mountForTasks(request);
          synchronized (this) {
            state.handle = handle;
            if (state.version > request.version()) {
              return OUTDATED;
            }
            state.permit = new Permit(mounts, clock.instant().plus(PERMIT_DURATION));
            return DONE;
          }
        });
  }

  private Map<TaskId, VolumeDriver.Mounted> mountForTasks(AgentQuestion.MountVolume request) {
    VolumeHandle handle = request.volume();
    Map<Boolean, VolumeDriver.Mounted> byWritable = new HashMap<>();
    Map<TaskId, VolumeDriver.Mounted> mounts = new HashMap<>();
    try (VolumeDriver driver = open(handle, DRIVER_TIMEOUT)) {
      for (TaskId task : request.tasks()) {
        // Readers get a read-only mount only if the access mode allows just one writing node.
        boolean writable =
            request.writers().contains(task) || !handle.mode().mountsReadersSeparately();
        mounts.put(task, byWritable.computeIfAbsent(writable, _ -> driver.mount(handle, writable)));
      }
    }
    return mounts;
  }

  /** Confirms that the tasks no longer use a volume. No tasks means all, and unmounts it. */
  public AgentAnswer unmount(AgentQuestion.UnmountVolume request, NodeId ownNodeId) {
    VolumeHandle handle = request.volume();
    Predicate<TaskId> isAffected =
        task -> request.tasks().isEmpty() || request.tasks().contains(task);
    return runExclusively(
        handle,
        request.version(),
        state ->
            Optional.ofNullable(state.permit)
                .ifPresent(it -> it.mounts().keySet().removeIf(isAffected)),
        state -> {
          if (isStarting(handle.id(), isAffected)) {
            return new AgentAnswer.Unable("a container is starting with the volume");
          }
          AgentAnswer refusal =
              containers.checkRelease(request, ownNodeId, isAffected).orElse(null);
          if (refusal != null) {
            return refusal;
          }
          if (request.tasks().isEmpty()) {
            try (VolumeDriver driver = open(handle, DRIVER_TIMEOUT)) {
              driver.unmount(handle);
            }
            synchronized (this) {
              state.handle = null;
            }
          } else if (request.writer() && handle.mode().mountsReadersSeparately()) {
            try (VolumeDriver driver = open(handle, DRIVER_TIMEOUT)) {
              driver.unmountWriter(handle);
            }
          }
          return DONE;
        });
  }

  private VolumeDriver open(VolumeHandle handle, Duration timeout) {
    return drivers.open(handle.driver(), System.nanoTime() + timeout.toNanos());
  }

  /**
   * Runs the work unless the request is outdated or the volume is busy. {@code onAccepted} runs
   * first, under the lock, even if the volume is busy.
   */
  private AgentAnswer runExclusively(
      VolumeHandle handle,
      long version,
      Consumer<VolumeState> onAccepted,
      Function<VolumeState, AgentAnswer> work) {
    VolumeState state;
    synchronized (this) {
      if (volumes.size() > MAX_TRACKED_VOLUMES) {
        volumes.values().removeIf(each -> each.handle == null && !each.busy);
      }
      state = volumes.computeIfAbsent(handle.id(), _ -> new VolumeState());
      if (version < state.version) {
        return OUTDATED;
      }
      state.version = version;
      onAccepted.accept(state);
      if (state.busy) {
        return new AgentAnswer.VolumeWork(
            "driver " + handle.driver() + " has not finished the last call yet");
      }
      state.busy = true;
    }
    try {
      return work.apply(state);
    } catch (DriverException e) {
      return new AgentAnswer.VolumeWork(e.redactedMessage(handle.secrets().values()));
    } catch (EngineException e) {
      return new AgentAnswer.VolumeWork("the engine does not answer: " + e.message());
    } finally {
      synchronized (this) {
        state.busy = false;
      }
    }
  }

  private synchronized boolean isStarting(VolumeId volume, Predicate<TaskId> isAffected) {
    return starting.entrySet().stream()
        .anyMatch(each -> isAffected.test(each.getKey()) && each.getValue().contains(volume));
  }

  /** Returns a task's mounts, which stay until {@link #endStart}; empty without valid permits. */
  public synchronized Optional<Map<VolumeId, VolumeDriver.Mounted>> beginStart(AssignedTask task) {
    Map<VolumeId, VolumeDriver.Mounted> mounts = new HashMap<>();
    for (TaskVolume each : task.dependencies().volumes()) {
      VolumeState state = volumes.get(each.id());
      Permit permit = state == null ? null : state.permit;
      if (permit == null
          || !permit.mounts().containsKey(task.id())
          || clock.instant().isAfter(permit.expiresAt())) {
        return Optional.empty();
      }
      mounts.put(each.id(), permit.mounts().get(task.id()));
    }
    starting.put(task.id(), mounts.keySet());
    return Optional.of(mounts);
  }

  /** Ends the attempt to start a task, whether or not it succeeded. */
  public synchronized void endStart(TaskId task) {
    starting.remove(task);
  }

  /** Unmounts all volumes, best effort, when the node leaves the swarm and has no tasks left. */
  public void unmountAll() {
    List<VolumeHandle> mounted;
    synchronized (this) {
      mounted = volumes.values().stream().flatMap(each -> Stream.ofNullable(each.handle)).toList();
      volumes.clear();
    }
    long deadline = System.nanoTime() + PERMIT_DURATION.toNanos();
    for (VolumeHandle handle : mounted) {
      try (VolumeDriver driver = drivers.open(handle.driver(), deadline)) {
        driver.unmount(handle);
      } catch (DriverException e) {
        LOG.warn("{} stays mounted: {}", handle, e.redactedMessage(handle.secrets().values()));
      }
    }
  }
}
