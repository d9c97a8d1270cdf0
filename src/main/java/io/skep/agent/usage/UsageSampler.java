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
 * Samples the running tasks of this node. The agent tells it which they are and when to sample, so
 * it needs neither a thread nor a list from the engine. Thread-safe.
 */
public final class UsageSampler {
  private static final Logger LOG = LoggerFactory.getLogger(UsageSampler.class);

  /** Every how many ticks the engine is asked, where the kernel's files cannot be read. */
  private static final int COSTLY_TICKS = 6;

  private record Reading(Instant time, long tick, ContainerUsage usage) {}

  /**
   * A task of this node.
   *
   * @param container null unless it runs
   * @param last null before the first reading
   */
  private record Followed(
      UsageHistory.Key key, @Nullable String container, @Nullable Reading last) {}

  private final UsageSettings settings;
  private final Function<String, Optional<ContainerUsage>> engine;
  private final InstantSource clock;
  private final UsageHistory history;
  private final Map<TaskId, Followed> tasks = new ConcurrentHashMap<>();
  private final AtomicBoolean sampling = new AtomicBoolean();

  /**
   * Creates a sampler without tasks.
   *
   * @param engine as {@link io.skep.agent.engine.Engine#usage}
   */
  public UsageSampler(
      UsageSettings settings,
      Function<String, Optional<ContainerUsage>> engine,
      InstantSource clock) {
    this.settings = settings;
    this.engine = engine;
    this.clock = clock;
    this.history = new UsageHistory(settings.interval());
  }

  /** Its settings. */
  public UsageSettings settings() {
    return settings;
  }

  /** Learns of a task, which is sampled once it is {@link #reported} to run. */
  public void assigned(AssignedTask task) {
    tasks.putIfAbsent(
        task.id(),
        new Followed(new UsageHistory.Key(task.serviceId().value(), task.slot()), null, null));
  }

  /**
   * Learns of a task's status.
   *
   * @param fresh whether it is news, so that a container that runs has just started
   */
  public void reported(TaskId id, TaskStatus status, boolean fresh) {
    TaskState state = status.state();
    ContainerStatus container = status.containerStatus();
    if (state != null && state.isTerminal()) {
      forget(id);
    } else if (container != null && container.pid() != 0) {
      Instant now = clock.instant();
      Reading start = fresh ? new Reading(now, tick(now), new ContainerUsage(0, 0, false)) : null;
      tasks.computeIfPresent(
          id,
          (_, old) ->
              old.container() == null
                  ? new Followed(old.key(), container.containerId(), start)
                  : old);
    }
  }

  /** Stops sampling a task. What it has used is kept. */
  public void forget(TaskId id) {
    tasks.remove(id);
  }

  /** Returns the time until the next sample is due. */
  public Duration untilNext() {
    long interval = settings.interval().toMillis();
    // A little late, so that an early timer does not sample the same tick again.
    return Duration.ofMillis(interval - Math.floorMod(clock.millis(), interval) + interval / 20);
  }

  /** Reads all containers, unless the last round still does. Blocks. */
  public void sample() {
    if (!sampling.compareAndSet(false, true)) {
      return;
    }
    try {
      long tick = tick(clock.instant());
      history.tidy(tick);
      tasks.forEach((id, task) -> sample(id, task, tick));
    } finally {
      sampling.set(false);
    }
  }

  private void sample(TaskId id, Followed task, long tick) {
    Reading last = task.last();
    String container = task.container();
    long pause = last != null && last.usage().costly() ? COSTLY_TICKS : 1;
    if (container == null || (last != null && tick >= last.tick() && tick < last.tick() + pause)) {
      return;
    }
    try {
      engine
          .apply(container)
          .ifPresent(usage -> took(id, task, new Reading(clock.instant(), tick, usage)));
    } catch (EngineException e) {
      LOG.debug("no usage of task {}: {}", id, e.getMessage());
    }
  }

  private void took(TaskId id, Followed task, Reading now) {
    tasks.replace(id, task, new Followed(task.key(), task.container(), now));
    Reading last = task.last();
    if (last == null || !now.time().isAfter(last.time())) {
      return;
    }
    // A task that has just started has used nothing in the rest of the interval.
    long span = Math.max(Duration.between(last.time(), now.time()).toNanos(), shortestSpan(last));
    float cores = (float) Math.max(0, now.usage().cpuNanos() - last.usage().cpuNanos()) / span;
    for (long tick = Math.max(last.tick(), now.tick() - 2 * COSTLY_TICKS) + 1;
        tick <= now.tick();
        tick++) {
      history.add(task.key(), id.value(), tick, cores, (float) now.usage().memoryBytes());
    }
  }

  private long shortestSpan(Reading last) {
    return last.usage().cpuNanos() == 0 ? settings.interval().toNanos() : 1;
  }

  private long tick(Instant time) {
    return Math.floorDiv(time.toEpochMilli(), settings.interval().toMillis());
  }

  /** Answers a manager. */
  public AgentAnswer answer(AgentQuestion.ReadUsage question) {
    return settings.enabled()
        ? history.report(question, clock.millis())
        : new AgentAnswer.Unable("skep.usage.enabled is off there");
  }
}
