package io.skep.audit.history;

import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Objects;
import java.util.Optional;

/** Says how far the present run of a job has come, as {@code docker service ls} counts it. */
final class JobProgress {
  private JobProgress() {}

  /** Returns the words; empty if the service is no job, or if none of its tasks has completed. */
  static Optional<String> words(SwarmView view, ServiceId id, SlotStates slots) {
    return view.service(id)
        .map(Versioned::value)
        .filter(service -> service.spec().runsToCompletion())
        .flatMap(service -> words(service, completed(view, id, service), slots));
  }

  private static long completed(SwarmView view, ServiceId id, Service service) {
    return view.tasksOf(id).stream()
        .flatMap(task -> view.task(task).stream())
        .map(Versioned::value)
        .filter(task -> task.state() == TaskState.COMPLETE && task.revision() == service.revision())
        .count();
  }

  private static Optional<String> words(Service service, long completed, SlotStates slots) {
    ServiceMode mode = service.spec().mode();
    ReplicatedJob job = mode == null ? null : mode.replicatedJob();
    long all =
        job == null
            ? completed + slots.running() + slots.missing().size()
            : Objects.requireNonNullElse(
                job.totalCompletions(), Objects.requireNonNullElse(job.maxConcurrent(), 1L));
    String count = completed + " of " + all + (all == 1 ? " task" : " tasks") + " completed";
    return completed == 0
        ? Optional.empty()
        : Optional.of(completed >= all ? "it has completed: " + count : count);
  }
}
