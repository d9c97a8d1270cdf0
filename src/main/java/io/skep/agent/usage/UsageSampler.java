package io.skep.agent.usage;

import io.skep.agent.engine.ContainerUsage;
import io.skep.agent.engine.EngineException;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the CPU and memory usage of this node's running tasks, once per tick (time divided by the
 * sampling interval). The agent supplies the tasks and triggers each round, so this class needs
 * neither a thread nor a container list from the engine. Thread-safe.
 */
public final class UsageSampler {
  private static final Logger LOG = LoggerFactory.getLogger(UsageSampler.class);

  /** Ticks between samples that need the engine's API, because cgroup files are unreadable. */
  private static final int ENGINE_POLL_TICKS = 6;

  private record Sample(Instant time, long tick, ContainerUsage usage) {}

  /** The container ID is null unless the task runs; {@code last} is null until sampled. */
  private record TrackedTask(
      UsageHistory.Key key, @Nullable String container, @Nullable Sample last) {}

  private final UsageSettings settings;
  private final Function<String, Optional<ContainerUsage>> readUsage; // by container ID
  private final InstantSource clock;
  private final UsageHistory history;
  private final Map<TaskId, TrackedTask> tasks = new ConcurrentHashMap<>();
  private final AtomicBoolean sampling = new AtomicBoolean();

  public UsageSampler(
      UsageSettings settings,
      Function<String, Optional<ContainerUsage>> readUsage,
      InstantSource clock) {
    this.settings = settings;
    this.readUsage = readUsage;
    this.clock = clock;
    this.history = new UsageHistory(settings.interval());
  }

  public UsageSettings settings() {
    return settings;
  }

  /** Registers a task, which is sampled once {@link #onStatus} reports it as running. */
  public void onAssigned(AssignedTask task) {
    tasks.putIfAbsent(
        task.id(),
        new TrackedTask(new UsageHistory.Key(task.serviceId().value(), task.slot()), null, null));
  }

  /** Records a task's status. If the status is new, a running container has just started. */
  public void onStatus(TaskId id, TaskStatus status, boolean isNew) {
    TaskState state = status.state();
    ContainerStatus container = status.containerStatus();
    if (state != null && state.isTerminal()) {
      forget(id);
    } else if (container != null && container.pid() != 0) {
      Instant now = clock.instant();
      Sample start = isNew ? new Sample(now, tick(now), new ContainerUsage(0, 0, false)) : null;
      tasks.computeIfPresent(
          id,
          (_, old) ->
              old.container() == null
                  ? new TrackedTask(old.key(), container.containerId(), start)
                  : old);
    }
  }

  /** Stops sampling a task, but retains its history. */
  public void forget(TaskId id) {
    tasks.remove(id);
  }

  public Duration untilNextSample() {
    long interval = settings.interval().toMillis();
    // Aim slightly late, so that an early timer does not sample the same tick again.
    return Duration.ofMillis(interval - Math.floorMod(clock.millis(), interval) + interval / 20);
  }

  /** Samples all containers, unless the previous round is still running. Blocks. */
  public void sample() {
    if (!sampling.compareAndSet(false, true)) {
      return;
    }
    try {
      long tick = tick(clock.instant());
      history.evictStale(tick);
      tasks.forEach((id, task) -> sample(id, task, tick));
    } finally {
      sampling.set(false);
    }
  }

  private void sample(TaskId id, TrackedTask task, long tick) {
    Sample last = task.last();
    String container = task.container();
    long ticksBetween = last != null && last.usage().fromEngineApi() ? ENGINE_POLL_TICKS : 1;
    if (container == null
        || (last != null && tick >= last.tick() && tick < last.tick() + ticksBetween)) {
      return;
    }
    try {
      readUsage
          .apply(container)
          .ifPresent(usage -> recordSample(id, task, new Sample(clock.instant(), tick, usage)));
    } catch (EngineException e) {
      LOG.debug("no usage of task {}: {}", id, e.getMessage());
    }
  }

  private void recordSample(TaskId id, TrackedTask task, Sample now) {
    tasks.replace(id, task, new TrackedTask(task.key(), task.container(), now));
    Sample last = task.last();
    if (last == null || !now.time().isAfter(last.time())) {
      return;
    }
    // A task that has just started used nothing earlier in the interval, so average over all of it.
    long span = Math.max(Duration.between(last.time(), now.time()).toNanos(), minSpanNanos(last));
    float cores = (float) Math.max(0, now.usage().cpuNanos() - last.usage().cpuNanos()) / span;
    for (long tick = Math.max(last.tick(), now.tick() - 2 * ENGINE_POLL_TICKS) + 1;
        tick <= now.tick();
        tick++) {
      history.add(task.key(), id.value(), tick, cores, (float) now.usage().memoryBytes());
    }
  }

  private long minSpanNanos(Sample last) {
    return last.usage().cpuNanos() == 0 ? settings.interval().toNanos() : 1;
  }

  private long tick(Instant time) {
    return Math.floorDiv(time.toEpochMilli(), settings.interval().toMillis());
  }

  public AgentAnswer usageReport(AgentQuestion.ReadUsage question) {
    return settings.enabled()
        ? history.report(question, clock.millis())
        : new AgentAnswer.Unable("skep.usage.enabled is off there");
  }
}
