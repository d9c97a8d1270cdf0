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
 * Lengthens the restart delay of a slot in a crash loop, unless its spec sets a delay. Stateless:
 * the view has the slot's restart times, and each task records its own delay.
 */
public final class RestartBackoff {
  /** How long a crash loop must last before the backoff starts. */
  private static final Duration AFTER = Duration.ofMinutes(5);

  /** A task that runs for this long resets the backoff. */
  private static final Duration GOOD_RUN = Duration.ofMinutes(1);

  private static final List<Duration> STEPS =
      List.of(Duration.ofSeconds(15), Duration.ofSeconds(30), Duration.ofSeconds(60));

  /** Allows for a task being created slightly after its delay has begun. */
  private static final Duration INEXACT = Duration.ofSeconds(5);

  private RestartBackoff() {}

  /** Returns the delay before the replacement of a task that has exited on its own. */
  public static Duration after(SwarmView view, Versioned<Task> ended, Instant now) {
    Task task = ended.value();
    RestartPolicy policy = RestartPolicy.of(task.spec());
    if (policy.delay() != null || isUpdated(view, ended) || ranWell(task, now)) {
      return policy.delayOrDefault();
    }
    Optional<Duration> before = of(task);
    if (before.isPresent()) {
      return STEPS.get(Math.min(STEPS.indexOf(before.get()) + 1, STEPS.size() - 1));
    }
    return keepsEnding(view, task, policy, now) ? STEPS.getFirst() : policy.delayOrDefault();
  }

  /** Returns the backoff delay that a task was given; empty if it has the normal delay. */
  public static Optional<Duration> of(Task task) {
    Instant notBefore = task.notBefore();
    if (notBefore == null || RestartPolicy.of(task.spec()).delay() != null) {
      return Optional.empty();
    }
    Duration given = Duration.between(task.createdAt(), notBefore).plus(INEXACT);
    return STEPS.reversed().stream().filter(step -> given.compareTo(step) >= 0).findFirst();
  }

  /** Returns a waiting task's start time; null if immediate. A service update ends the backoff. */
  public static @Nullable Instant due(SwarmView view, Versioned<Task> waiting) {
    return start(waiting.value(), isUpdated(view, waiting));
  }

  /** Like {@link #due}, for messages: compares times, because callers lack the task's log index. */
  static @Nullable Instant expected(SwarmView view, Task task) {
    return start(
        task,
        view.service(task.serviceId())
            .map(Versioned::value)
            .filter(
                it -> it.revision() > task.revision() && it.updatedAt().isAfter(task.createdAt()))
            .isPresent());
  }

  private static @Nullable Instant start(Task task, boolean isUpdated) {
    return of(task).isPresent() && isUpdated
        ? task.createdAt().plus(RestartPolicy.DEFAULT_DELAY)
        : task.notBefore();
  }

  /** Describes the backoff, and when a waiting task starts; empty without a backoff. */
  public static Optional<String> words(SwarmView view, Task task) {
    Instant start = expected(view, task);
    String next =
        task.desired() == TaskState.READY && start != null && start.equals(task.notBefore())
            ? ", the next at " + start.truncatedTo(ChronoUnit.SECONDS)
            : "";
    return of(task)
        .map(delay -> "restarts are slowed to one in " + delay.toSeconds() + " s" + next);
  }

  private static boolean isUpdated(SwarmView view, Versioned<Task> task) {
    return view.service(task.value().serviceId())
        .filter(service -> service.desiredIndex() > task.createdIndex())
        .isPresent();
  }

  private static boolean ranWell(Task task, Instant now) {
    Instant since = task.runningAt();
    return since != null
        && !Objects.requireNonNullElse(task.endedAt(), now).isBefore(since.plus(GOOD_RUN));
  }

  /**
   * Whether the slot has been in a crash loop for long enough. With a limit of attempts in a
   * window, the loop must span that window, so that the backoff does not delay reaching the limit.
   */
  private static boolean keepsEnding(SwarmView view, Task task, RestartPolicy policy, Instant now) {
    Duration window =
        Duration.ofNanos(
            policy.attemptLimit() == 0 ? 0 : Objects.requireNonNullElse(policy.window(), 0L));
    Instant since = now.minus(Collections.max(List.of(AFTER, window)));
    List<Instant> restarts =
        view.restartsOf(Slot.of(view, task))
            .filter(history -> history.revision() == task.revision())
            .map(RestartHistory::restarts)
            .orElse(List.of());
    Instant later = now;
    for (Instant restart : restarts.reversed()) {
      if (!later.isBefore(restart.plus(RestartPolicy.DEFAULT_DELAY).plus(GOOD_RUN))) {
        return false;
      }
      if (!restart.isAfter(since)) {
        return true;
      }
      later = restart;
    }
    return restarts.size() >= Math.max(RestartHistory.LIMIT, policy.attemptLimit() + 1);
  }
}
