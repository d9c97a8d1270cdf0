package io.skep.orchestrator.oneoff;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Decision;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.LastOutputLabel;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.data.BackupRestore;
import io.skep.state.SwarmView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates and finds one-off tasks: single commands that {@code skep run} runs for a service. */
public final class OneOffs {
  /** The limit on unfinished one-off tasks per service. */
  static final int MAX_CONCURRENT = 32;

  record NotRunnable(String message) implements Rejection {}

  private OneOffs() {}

  /**
   * Accepts or refuses a validated request for the existing service {@code owner}. The task waits
   * in state ready, so that its client can attach before the command writes anything.
   */
  public static Decision<TaskCreated> create(
      SwarmView view, ServiceId owner, TaskId id, RunRequest run, @Nullable NodeId requestedNode) {
    Service service = view.service(owner).orElseThrow().value();
    TaskSpec template = service.spec().taskTemplate();
    if (template == null || template.containerSpec() == null) {
      return refuse(service, "it has no containers");
    }
    long count = of(view, owner).stream().filter(each -> countsTowardLimit(view, each)).count() + 1;
    if (count > MAX_CONCURRENT) {
      return refuse(
          service, "commands at once: %d (expected: <= %d)".formatted(count, MAX_CONCURRENT));
    }
    Optional<String> obstacle = new OneOffVolumes(view, template).obstacle(run.slot());
    if (obstacle.isPresent()) {
      return refuse(service, obstacle.get());
    }
    Map<String, String> labels = new TreeMap<>(Immutable.sortedOrEmpty(service.spec().labels()));
    labels.put(OneOffNames.LABEL, OneOffSpec.mode(run)); // attached or detached
    labels.put(LastOutputLabel.LABEL, "off"); // do not store its output if it fails
    labels.remove(BackupLabels.RESTORES);
    String slotToRestore = run.restores(); // the slot to restore from a backup, such as db.1
    if (slotToRestore == null) {
      return switch (new OneOffPlacement(view, owner, service.spec(), template)
          .choose(run.slot(), requestedNode)) {
        case OneOffPlacement.Refused refused -> refuse(service, refused.why());
        case OneOffPlacement.Placed placed ->
            created(
                owner,
                id,
                service,
                labels,
                placed.slot(),
                OneOffSpec.of(service.spec(), run, placed.node()));
      };
    }
    // A restore runs as a one-off task of the backup job, on the node that the plan names.
    return switch (BackupRestore.of(view, slotToRestore, requestedNode)) {
      case BackupRestore.Refused(String why) -> refuse(service, why);
      case BackupRestore.Plan plan when !plan.job().name().equals(service.name()) ->
          refuse(service, "the backup job of " + plan.slot() + " is " + plan.job().name());
      case BackupRestore.Plan plan -> {
        labels.put(BackupLabels.RESTORES, plan.slot());
        TaskSpec restoreSpec = OneOffSpec.of(service.spec(), run, plan.node());
        for (Map.Entry<String, String> each : plan.environment().entrySet()) {
          restoreSpec = BackupLabels.withVariable(restoreSpec, each.getKey(), each.getValue());
        }
        yield created(
            owner,
            id,
            service,
            labels,
            plan.jobSlot(),
            BackupLabels.toRestoreTask(restoreSpec, plan.volumes()));
      }
    };
  }

  private static Decision<TaskCreated> created(
      ServiceId owner,
      TaskId id,
      Service service,
      Map<String, String> labels,
      long slot,
      TaskSpec spec) {
    return Decision.accept(
        new TaskCreated(
            OneOffNames.serviceId(owner, id),
            OneOffNames.serviceName(service.name()),
            labels,
            slot,
            null,
            service.revision(),
            spec,
            null,
            TaskState.READY,
            null,
            null));
  }

  private static boolean countsTowardLimit(SwarmView view, TaskId id) {
    Task task = view.task(id).orElseThrow().value();
    return !task.state().isTerminal() && !Interruption.isNodeLost(view, task);
  }

  private static Decision<TaskCreated> refuse(Service service, String why) {
    return Decision.refuse(
        new NotRunnable("cannot run a command of " + service.name() + ": " + why));
  }

  /** Returns the one-off tasks of a service, the newest first. */
  public static List<TaskId> of(SwarmView view, ServiceId owner) {
    return view.tasksByService().keySet().stream()
        .filter(id -> OneOffNames.isOneOff(id) && OneOffNames.realServiceId(id).equals(owner))
        .flatMap(id -> view.tasksOf(id).stream())
        .sorted(Comparator.comparingLong(id -> -view.task(id).orElseThrow().createdIndex()))
        .toList();
  }
}
