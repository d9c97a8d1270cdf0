package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lengthens the restart delay of a slot (a replica) in a crash loop, unless its spec sets a delay.
 * Stateless: the swarm state has the slot's restart times, and each task records its own delay.
 */
public final class RestartBackoff {
  /** How long a crash loop must last before the backoff starts. */
  private static final Duration BACKOFF_THRESHOLD = Duration.ofMinutes(5);

  /** A task that runs for this long resets the backoff. */
  private static final Duration STABLE_RUN_TIME = Duration.ofMinutes(1);

  private static final List<Duration> BACKOFF_DELAYS =
      List.of(Duration.ofSeconds(15), Duration.ofSeconds(30), Duration.ofSeconds(60));

  /** Allows for a task being created slightly after its delay has begun. */
  private static final Duration CREATION_TOLERANCE = Duration.ofSeconds(5);

  private RestartBackoff() {}

  /** Returns the delay before the replacement of a task that has exited on its own. */
  public static Duration delayAfter(SwarmView view, Versioned<Task> ended, Instant now) {
    Task task = ended.value();
    RestartPolicy policy = RestartPolicy.of(task.spec());
    if (policy.delay() != null || isServiceUpdatedSince(view, ended) || ranStably(task, now)) {
      return policy.delayOrDefault();
    }
    Optional<Duration> previousBackoff = backoffOf(task);
    if (previousBackoff.isPresent()) {
      return BACKOFF_DELAYS.get(
          Math.min(BACKOFF_DELAYS.indexOf(previousBackoff.get()) + 1, BACKOFF_DELAYS.size() - 1));
    }
    return isCrashLooping(view, task, policy, now)
        ? BACKOFF_DELAYS.getFirst()
        : policy.delayOrDefault();
  }

  /** Returns the backoff delay that a task was given; empty if it has the normal delay. */
  public static Optional<Duration> backoffOf(Task task) {
    Instant notBefore = task.notBefore();
    if (notBefore == null || RestartPolicy.of(task.spec()).delay() != null) {
      return Optional.empty();
    }
    Duration delay = Duration.between(task.createdAt(), notBefore).plus(CREATION_TOLERANCE);
    return BACKOFF_DELAYS.reversed().stream()
        .filter(step -> delay.compareTo(step) >= 0)
        .findFirst();
  }

  /** Returns a waiting task's start time; null if immediate. A service update ends the backoff. */
  public static @Nullable Instant earliestStart(SwarmView view, Versioned<Task> waiting) {
    return startTime(waiting.value(), isServiceUpdatedSince(view, waiting));
  }

  /** Like {@link #earliestStart}, but estimated without the task's log index; for messages. */
  static @Nullable Instant expectedStart(SwarmView view, Task task) {
    return startTime(
        task,
        view.service(task.serviceId())
            .map(Versioned::value)
            .filter(
                it -> it.revision() > task.revision() && it.updatedAt().isAfter(task.createdAt()))
            .isPresent());
  }

  private static @Nullable Instant startTime(Task task, boolean isUpdated) {
    return backoffOf(task).isPresent() && isUpdated
        ? task.createdAt().plus(RestartPolicy.DEFAULT_DELAY)
        : task.notBefore();
  }

  /** Describes the backoff, and when a waiting task starts; empty without a backoff. */
  public static Optional<String> describe(SwarmView view, Task task) {
    Instant start = expectedStart(view, task);
    String next =
        task.desired() == TaskState.READY && start != null && start.equals(task.notBefore())
            ? ", the next at " + start.truncatedTo(ChronoUnit.SECONDS)
            : "";
    return backoffOf(task)
        .map(delay -> "restarts are slowed to one in " + delay.toSeconds() + " s" + next);
  }

  /** Whether the service's spec changed after the task was created, by their event log indexes. */
  private static boolean isServiceUpdatedSince(SwarmView view, Versioned<Task> task) {
    return view.service(task.value().serviceId())
        .filter(service -> service.desiredIndex() > task.createdIndex())
        .isPresent();
  }

  private static boolean ranStably(Task task, Instant now) {
    Instant since = task.runningAt();
    return since != null
        && !Objects.requireNonNullElse(task.endedAt(), now).isBefore(since.plus(STABLE_RUN_TIME));
  }

  /**
   * Whether the slot has crash-looped for long enough. If the policy limits the attempts in a
   * window, the loop must span that window, so that the backoff does not delay reaching the limit.
   */
  private static boolean isCrashLooping(
      SwarmView view, Task task, RestartPolicy policy, Instant now) {
    Duration window =
        Duration.ofNanos(
            policy.attemptLimit() == 0 ? 0 : Objects.requireNonNullElse(policy.window(), 0L));
    Instant since = now.minus(Collections.max(List.of(BACKOFF_THRESHOLD, window)));
    List<Instant> restarts =
        view.restartsOf(Slot.of(view, task))
            .filter(history -> history.revision() == task.revision())
            .map(RestartHistory::restarts)
            .orElse(List.of());
    Instant nextRestart = now;
    for (Instant restart : restarts.reversed()) {
      if (!nextRestart.isBefore(restart.plus(RestartPolicy.DEFAULT_DELAY).plus(STABLE_RUN_TIME))) {
        return false;
      }
      if (!restart.isAfter(since)) {
        return true;
      }
      nextRestart = restart;
    }
    // A full history has dropped its oldest restarts, so the loop may be older than it shows.
    return restarts.size() >= Math.max(RestartHistory.MAX_RESTARTS, policy.attemptLimit() + 1);
  }
}
