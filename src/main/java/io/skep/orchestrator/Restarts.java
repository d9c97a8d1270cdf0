package io.skep.orchestrator;

import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;

/** Lets code outside the orchestrator ask whether a task that has ended will be replaced. */
public final class Restarts {
  private Restarts() {}

  /** Whether the restart policy allows a replacement. The task and its service must exist. */
  public static boolean willReplace(SwarmView view, Slot slot, TaskId id, Instant now) {
    ServiceContext service =
        new ServiceContext(
            view,
            slot.service(),
            view.service(slot.service()).orElseThrow(),
            now,
            () -> ServiceContext.DRY_RUN_TASK_ID,
            Limits.DEFAULT,
            new Plan.Builder());
    SlotTask task = new SlotTask(id, view.task(id).orElseThrow());
    return new RestartSupervisor(service).mayRestart(new SlotTasks(slot, List.of(task)), task);
  }
}
