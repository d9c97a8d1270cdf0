package io.skep.orchestrator.deploy;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Ending;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.ServiceId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a rollback from rerunning a Compose service that had already exited, because it may seed or
 * migrate a database, and repeating that can damage data. Like a job, the service gets its spec
 * back but stays idle ({@link Service#runsNoTasks}). The deployment records how the service ended,
 * because the tasks that show it may be removed. A {@link Version} is a step's target spec, with
 * its revision (0 if new) and that ending. A task is "wanted" while it is desired to run.
 */
public final class ExitedServices {
  private ExitedServices() {}

  /** Returns how the service ended; null if one of its tasks is running or will run. */
  public static @Nullable Ending of(SwarmView view, ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    if (!canStayIdle(view, service.spec())) {
      return null;
    }
    if (service.runsNoTasks()) {
      return recordedEnding(service);
    }
    List<Task> tasks = lastTasks(view, id, _ -> true);
    if (tasks.isEmpty() || !tasks.stream().allMatch(ExitedServices::hasEndedForGood)) {
      return null;
    }
    return tasks.stream().anyMatch(ExitedServices::isComplete) ? Ending.COMPLETED : Ending.FAILED;
  }

  /** Returns how the service counts as ended once the step reverts it; null if it is to run. */
  public static @Nullable Ending afterRevert(SwarmView view, ServiceStep step, ServiceId id) {
    Version to = requireNonNull(step.to());
    ServiceSpec target = Reversal.target(step, view.service(id).orElseThrow().value()).spec();
    if (!canStayIdle(view, target)) {
      return null;
    }
    if (!Objects.equals(target.taskTemplate(), to.spec().taskTemplate())) {
      // The revert keeps a later change, which may have made the service long-running.
      return of(view, id) == null ? null : to.ending();
    }
    if (to.ending() != null) {
      return to.ending();
    }
    // The service may have completed after the plan was made, or before a paused update.
    List<Task> tasks =
        lastTasks(
            view,
            id,
            task -> task.revision() <= to.revision() && task.spec().equals(target.taskTemplate()));
    return (!tasks.isEmpty() && tasks.stream().allMatch(ExitedServices::isComplete))
        ? Ending.COMPLETED
        : null;
  }

  /** Returns the ending after an update. An idle service stays idle if its tasks are unchanged. */
  static @Nullable Ending afterUpdate(Service current, Version to) {
    ServiceSpec spec = current.spec();
    boolean isSame =
        Objects.equals(spec.taskTemplate(), to.spec().taskTemplate())
            && Objects.equals(spec.mode(), to.spec().mode())
            && Objects.equals(spec.endpointSpec(), to.spec().endpointSpec())
            && !StoppedLabel.isStopped(to.spec());
    return (to.ending() == null && isSame) ? recordedEnding(current) : to.ending();
  }

  /**
   * Returns the update status that keeps a new service idle; null if it is to run. A re-created
   * Compose job (its version has a revision) stays idle, as if it had never been removed.
   */
  static @Nullable UpdateStatus afterCreation(SwarmView view, Version to, Instant now) {
    return to.revision() > 0 && isSupported(view, to.spec()) && to.spec().runsToCompletion()
        ? new UpdateStatus(
            UpdateState.ROLLBACK_COMPLETED, now, now, UpdateStatus.DEPLOYMENT_ROLLED_BACK)
        : idleStatus(to.ending(), now);
  }

  static @Nullable UpdateStatus idleStatus(@Nullable Ending ending, Instant now) {
    return ending == null
        ? null
        : new UpdateStatus(
            UpdateState.ROLLBACK_COMPLETED,
            now,
            now,
            ending == Ending.COMPLETED
                ? UpdateStatus.DONE_BEFORE_ROLLBACK
                : UpdateStatus.FAILED_BEFORE_ROLLBACK);
  }

  /**
   * Returns the {@code ForceUpdate} counter for an idle service that gets the spec of its last
   * tasks again; else empty. If they completed and {@code mustRun} is false, it is the tasks' own
   * counter, so that they count as up to date. Otherwise it is one higher, to replace them.
   */
  public static OptionalLong forceUpdateCounter(
      SwarmView view, ServiceId id, TaskSpec spec, boolean mustRun) {
    if (recordedEnding(view.service(id).orElseThrow().value()) == null) {
      return OptionalLong.empty();
    }
    List<Task> tasks =
        lastTasks(view, id, _ -> true).stream()
            .filter(task -> task.spec().withForceUpdate(spec.forceUpdate()).equals(spec))
            .toList();
    int increment = (mustRun || !tasks.stream().allMatch(ExitedServices::isComplete)) ? 1 : 0;
    return tasks.stream().mapToLong(task -> task.spec().forceUpdate() + increment).max();
  }

  private static @Nullable Ending recordedEnding(Service service) {
    if (service.hasUpdateMessage(UpdateStatus.DONE_BEFORE_ROLLBACK)) {
      return Ending.COMPLETED;
    }
    return service.hasUpdateMessage(UpdateStatus.FAILED_BEFORE_ROLLBACK) ? Ending.FAILED : null;
  }

  private static boolean isSupported(SwarmView view, ServiceSpec spec) {
    return view.supports(Feature.ENDED_SERVICES) && ComposeService.isOfComposeFile(spec);
  }

  private static boolean canStayIdle(SwarmView view, ServiceSpec spec) {
    return isSupported(view, spec)
        && !spec.isGlobal()
        && !spec.runsToCompletion()
        && !RestartPolicy.of(spec.taskTemplate()).alwaysRestarts();
  }

  /** Whether the task has ended, and its restart policy will not replace it. */
  private static boolean hasEndedForGood(Task task) {
    RestartPolicy policy = RestartPolicy.of(task.spec());
    if (policy.neverRestarts()) {
      return task.state().isTerminal() || !task.isWanted();
    }
    return !policy.alwaysRestarts()
        && (isComplete(task) || (!task.isWanted() && task.outcome().isError()));
  }

  private static boolean isComplete(Task task) {
    return task.state() == TaskState.COMPLETE;
  }

  private static List<Task> lastTasks(SwarmView view, ServiceId id, Predicate<Task> filter) {
    return SlotHistory.of(view, id, filter).stream().map(slot -> slot.current().task()).toList();
  }
}
