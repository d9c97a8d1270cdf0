package io.skep.agent.volume;

import io.skep.agent.csi.DriverException;
import io.skep.agent.csi.VolumeDriver;
import io.skep.agent.csi.VolumeDrivers;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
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
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Short, so that a node that was frozen does not start a task whose volume has moved. */
  private static final Duration PERMIT = Duration.ofSeconds(10);

  private static final int REMEMBERED = 10_000;
  private static final AgentAnswer DONE = new AgentAnswer.VolumeWork("");
  private static final AgentAnswer OUTDATED = new AgentAnswer.Unable("the question is outdated");

  private final VolumeDrivers drivers;
  private final VolumeUsers users;
  private final InstantSource clock;
  private final DriverDescriptions descriptions;
  private final Map<VolumeId, Local> volumes = new LinkedHashMap<>();

  /** The tasks whose containers are being created or started right now. */
  private final Map<TaskId, Set<VolumeId>> starting = new HashMap<>();

  private static final class Local {
    long version;
    boolean busy;
    @Nullable VolumeHandle handle;
    @Nullable Permit permit;
  }

  private record Permit(Map<TaskId, VolumeDriver.Mounted> mounts, Instant until) {}

  public NodeVolumes(VolumeDrivers drivers, Engine engine, InstantSource clock) {
    this.drivers = drivers;
    this.users = new VolumeUsers(engine);
    this.clock = clock;
    this.descriptions = new DriverDescriptions(drivers);
  }

  /** Adds the information from the CSI drivers to the engine's description of the node. */
  public NodeDescription withDrivers(NodeDescription ofEngine) {
    return ofEngine.withDrivers(descriptions.read());
  }

  /** Whether a driver has not responded yet, so that a later description may include it. */
  public boolean awaitsDriver() {
    return descriptions.lacksOne();
  }

  /** Returns the errors of this node's drivers; empty if all respond. */
  public List<String> troubles() {
    return descriptions.troubles();
  }

  /** Mounts a volume, and permits its tasks to start within the next few seconds. */
  public AgentAnswer mount(AgentQuestion.MountVolume asked) {
    VolumeHandle handle = asked.volume();
    return alone(
        handle,
        asked.version(),
        _ -> {},
        local -> {
          Map<TaskId, VolumeDriver.Mounted> mounts = mounts(asked);
          synchronized (this) {
            local.handle = handle;
            if (local.version > asked.version()) {
              return OUTDATED;
            }
            local.permit = new Permit(mounts, clock.instant().plus(PERMIT));
            return DONE;
          }
        });
  }

  private Map<TaskId, VolumeDriver.Mounted> mounts(AgentQuestion.MountVolume asked) {
    VolumeHandle handle = asked.volume();
    Map<Boolean, VolumeDriver.Mounted> byWriting = new HashMap<>();
    Map<TaskId, VolumeDriver.Mounted> mounts = new HashMap<>();
    try (VolumeDriver driver = open(handle, LIMIT)) {
      for (TaskId task : asked.tasks()) {
        boolean writes = asked.writers().contains(task) || !handle.mode().mountsReadersApart();
        mounts.put(task, byWriting.computeIfAbsent(writes, _ -> driver.mount(handle, writes)));
      }
    }
    return mounts;
  }

  /** Confirms that tasks can no longer use a volume; unmounts it if the request is for all. */
  public AgentAnswer unmount(AgentQuestion.UnmountVolume asked, NodeId self) {
    VolumeHandle handle = asked.volume();
    Predicate<TaskId> concerned = task -> asked.tasks().isEmpty() || asked.tasks().contains(task);
    return alone(
        handle,
        asked.version(),
        local ->
            Optional.ofNullable(local.permit)
                .ifPresent(it -> it.mounts().keySet().removeIf(concerned)),
        local -> {
          if (isStarting(handle.id(), concerned)) {
            return new AgentAnswer.Unable("a container is starting with the volume");
          }
          AgentAnswer obstacle = users.obstacle(asked, self, concerned).orElse(null);
          if (obstacle != null) {
            return obstacle;
          }
          if (asked.tasks().isEmpty()) {
            try (VolumeDriver driver = open(handle, LIMIT)) {
              driver.unmount(handle);
            }
            synchronized (this) {
              local.handle = null;
            }
          } else if (asked.writer() && handle.mode().mountsReadersApart()) {
            try (VolumeDriver driver = open(handle, LIMIT)) {
              driver.unmountWriter(handle);
            }
          }
          return DONE;
        });
  }

  private VolumeDriver open(VolumeHandle handle, Duration limit) {
    return drivers.open(handle.driver(), System.nanoTime() + limit.toNanos());
  }

  /**
   * Runs the work unless the request is outdated or the volume is busy. The consumer runs first,
   * under the lock, even if the volume is busy.
   */
  private AgentAnswer alone(
      VolumeHandle handle, long version, Consumer<Local> first, Function<Local, AgentAnswer> work) {
    Local local;
    synchronized (this) {
      if (volumes.size() > REMEMBERED) {
        volumes.values().removeIf(each -> each.handle == null && !each.busy);
      }
      local = volumes.computeIfAbsent(handle.id(), _ -> new Local());
      if (version < local.version) {
        return OUTDATED;
      }
      local.version = version;
      first.accept(local);
      if (local.busy) {
        return new AgentAnswer.VolumeWork(
            "driver " + handle.driver() + " has not finished the last call yet");
      }
      local.busy = true;
    }
    try {
      return work.apply(local);
    } catch (DriverException e) {
      return new AgentAnswer.VolumeWork(e.words(handle.secrets().values()));
    } catch (EngineException e) {
      return new AgentAnswer.VolumeWork("the engine does not answer: " + e.words());
    } finally {
      synchronized (this) {
        local.busy = false;
      }
    }
  }

  private synchronized boolean isStarting(VolumeId volume, Predicate<TaskId> concerned) {
    return starting.entrySet().stream()
        .anyMatch(each -> concerned.test(each.getKey()) && each.getValue().contains(volume));
  }

  /**
   * Returns the mounts of a task, and protects them from unmounting until {@link #started}.
   *
   * @return empty if the task has no valid permit for one of its volumes
   */
  public synchronized Optional<Map<VolumeId, VolumeDriver.Mounted>> starting(AssignedTask task) {
    Map<VolumeId, VolumeDriver.Mounted> mounts = new HashMap<>();
    for (TaskVolume each : task.met().volumes()) {
      Local local = volumes.get(each.id());
      Permit permit = local == null ? null : local.permit;
      if (permit == null
          || !permit.mounts().containsKey(task.id())
          || clock.instant().isAfter(permit.until())) {
        return Optional.empty();
      }
      mounts.put(each.id(), permit.mounts().get(task.id()));
    }
    starting.put(task.id(), mounts.keySet());
    return Optional.of(mounts);
  }

  /** Ends the attempt to start a task, whether or not it succeeded. */
  public synchronized void started(TaskId task) {
    starting.remove(task);
  }

  /** Unmounts all volumes, best effort, when the node leaves the swarm and has no tasks left. */
  public void leave() {
    List<VolumeHandle> mounted;
    synchronized (this) {
      mounted = volumes.values().stream().flatMap(each -> Stream.ofNullable(each.handle)).toList();
      volumes.clear();
    }
    long deadline = System.nanoTime() + PERMIT.toNanos();
    for (VolumeHandle handle : mounted) {
      try (VolumeDriver driver = drivers.open(handle.driver(), deadline)) {
        driver.unmount(handle);
      } catch (DriverException e) {
        LOG.warn("{} stays mounted: {}", handle, e.words(handle.secrets().values()));
      }
    }
  }
}
