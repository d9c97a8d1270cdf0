package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.PromoteCanaries;
import io.skep.entity.service.ServiceCommand.RollBackFailedUpdate;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.CanaryProgress;
import io.skep.state.RollbackCredentials;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the canaries of a replicated service: the few new tasks that try out an update.
 *
 * <p>A canary shares its slot (replica) with an old task. Until the promotion, the rest of the
 * planner sees neither the canaries nor their spec, so it restarts, moves and scales the old tasks
 * as if there were no update. Afterwards, such a slot looks like one in the middle of a start-first
 * update. A {@code cause} is the log index of the event that led to a command, by default the
 * service's last spec change ({@code desiredStateIndex}). A task is "wanted" if it should run.
 */
final class CanaryPlan {
  private final ServiceContext service;
  private final SpecDrift specDrift;

  /** All canaries since the last revision without any, including ended and superseded ones. */
  private final List<SlotTask> canaries = new ArrayList<>();

  CanaryPlan(ServiceContext service) {
    this.service = service;
    this.specDrift = new SpecDrift(service);
  }

  boolean awaitsPromotion() {
    return service.service().awaitsPromotion();
  }

  /** Returns the slots without their canaries, and stops canaries that were rolled back. */
  List<SlotTasks> extractCanaries(List<SlotTasks> slots) {
    List<SlotTasks> remaining = new ArrayList<>(slots.size());
    for (SlotTasks slot : slots) {
      List<SlotTask> others = new ArrayList<>(slot.tasks().size());
      for (SlotTask task : slot.tasks()) {
        if (service.service().isCanary(task.task().revision())) {
          canaries.add(task);
        } else if (isRolledBack(task, others)) {
          service.plan().setDesired(task, TaskState.SHUTDOWN, service.desiredStateIndex());
        } else {
          others.add(task);
        }
      }
      if (!others.isEmpty()) {
        remaining.add(new SlotTasks(slot.slot(), others));
      }
    }
    return remaining;
  }

  /**
   * Whether the task is a rolled-back canary, which would be restarted if it stayed in the slot.
   * Only a canary starts without a delay ({@code notBefore}) beside an earlier task.
   */
  private boolean isRolledBack(SlotTask task, List<SlotTask> earlier) {
    return !awaitsPromotion()
        && task.isWanted()
        && task.task().notBefore() == null
        && task.task().serviceLabels().containsKey(CanaryPolicy.LABEL)
        && specDrift.isOutdated(task)
        && earlier.stream().anyMatch(old -> old.isWanted() && !specDrift.isOutdated(old));
  }

  /** Plans the extracted canaries, given the slots that stay and those that this plan fills. */
  void plan(List<SlotTasks> keptSlots, Set<Long> addedSlots) {
    CanaryProgress progress = CanaryProgress.of(service.view(), service.id()).orElse(null);
    if (progress == null || service.service().hasPausedUpdate()) {
      canaries.forEach(
          task -> service.plan().setDesired(task, TaskState.SHUTDOWN, service.entry().index()));
      return;
    }
    Optional<CanaryOutcome.Failure> failure = CanaryOutcome.findFailure(service, progress);
    if (failure.isPresent()) {
      // The canaries stop only after the rollback, so that a new leader sees the failure too.
      rollBack(progress, failure.get());
    } else if (canaries.stream().noneMatch(SlotTask::isWanted)
        && !keptSlots.isEmpty()
        && keptSlots.stream().noneMatch(this::isOutdated)) {
      promote(
          "no canaries needed, as no task has to be replaced", true, service.desiredStateIndex());
    } else {
      Set<Long> canarySlots = prune(progress, keptSlots, addedSlots);
      createMissing(progress, keptSlots, canarySlots);
      if (canarySlots.size() == progress.tasks().size()) {
        promoteOrWait(progress);
      }
    }
  }

  private boolean isOutdated(SlotTasks slot) {
    return slot.wantedTasks().isEmpty()
        || slot.wantedTasks().stream().anyMatch(specDrift::isOutdated);
  }

  /** Stops the canaries that cannot stay, and returns the slot numbers of the others. */
  private Set<Long> prune(
      CanaryProgress progress, List<SlotTasks> keptSlots, Set<Long> addedSlots) {
    Set<Long> slots = new HashSet<>(addedSlots);
    keptSlots.forEach(slot -> slots.add(slot.slot().number()));
    Set<Long> canarySlots = new HashSet<>();
    for (SlotTask canary : canaries) {
      long slot = canary.task().slot();
      if (!slots.contains(slot)) {
        service.plan().setDesired(canary, TaskState.REMOVE, service.desiredStateIndex());
      } else if (canary.isWanted()) {
        Optional<Long> lossEvent = lossEventIndex(canary);
        boolean stays =
            lossEvent.isEmpty()
                && canary.task().revision() >= progress.phase().since() // of the latest spec
                && canarySlots.size() < progress.desiredCount()
                && canarySlots.add(slot);
        if (!stays) {
          service
              .plan()
              .setDesired(
                  canary, TaskState.SHUTDOWN, lossEvent.orElse(service.desiredStateIndex()));
        }
      }
    }
    return canarySlots;
  }

  /** Returns the index of the event by which a canary was interrupted or lost its node. */
  private Optional<Long> lossEventIndex(SlotTask canary) {
    NodeId id = canary.task().nodeId();
    Node node = service.node(id);
    if (id != null && (node == null || node.isDrained() || service.mustVacate(id))) {
      return Optional.of(service.vacateCauseIndex(id));
    }
    return canary.hasEnded() ? Optional.of(canary.versioned().index()) : Optional.empty();
  }

  /** Creates the missing canaries, unless this plan is still stopping earlier ones. */
  private void createMissing(
      CanaryProgress progress, List<SlotTasks> keptSlots, Set<Long> canarySlots) {
    if (canaries.stream().anyMatch(service.plan()::changesDesiredState)) {
      return;
    }
    keptSlots.stream()
        .filter(slot -> !canarySlots.contains(slot.slot().number()))
        .sorted(Comparator.comparing(slot -> !isOutdated(slot)))
        .limit(progress.desiredCount() - canarySlots.size())
        .filter(slot -> !service.plan().createsTaskIn(slot.slot().number()))
        .forEach(slot -> service.createCanary(slot.slot().number(), service.desiredStateIndex()));
  }

  private void promoteOrWait(CanaryProgress progress) {
    long cause =
        progress.tasks().stream()
            .mapToLong(each -> each.entry().index())
            .reduce(service.desiredStateIndex(), Math::max);
    if (progress.promotesAt().filter(service::isDueElseSchedule).isPresent()) {
      String after = service.service().spec().label(CanaryPolicy.PROMOTE_AFTER_LABEL).orElseThrow();
      promote("canaries promoted, as they were healthy for " + after, false, cause);
      return;
    }
    UpdateStatus status = progress.phase().updatingStatus(waitMessage(progress));
    if (!status.equals(service.service().updateStatus())) {
      addCommand(new SetUpdateStatus(service.service().revision(), status), cause);
    }
  }

  private String waitMessage(CanaryProgress progress) {
    if (!progress.isReady()) {
      return "waiting for canaries; " + progress.describe();
    }
    return "waiting for 'skep promote %s'%s; %s"
        .formatted(
            service.service().name(),
            progress
                .promotesAt()
                .map(time -> ", or for promotion at " + formatTime(time))
                .or(() -> progress.deadline().map(time -> " until " + formatTime(time)))
                .orElse(""),
            progress.describe());
  }

  private static String formatTime(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private void promote(String message, boolean replacesNoTask, long cause) {
    addCommand(new PromoteCanaries(service.service().revision(), message, replacesNoTask), cause);
  }

  private void rollBack(CanaryProgress progress, CanaryOutcome.Failure failure) {
    long revision = service.service().revision();
    Instant start = progress.phase().startedAt();
    Rejection rejection = service.rollbackRejection().orElse(null);
    if (rejection == null) {
      var status = new UpdateStatus(UpdateState.ROLLBACK_STARTED, start, null, failure.message());
      addCommand(
          new RollBackFailedUpdate(
              revision,
              status,
              RollbackCredentials.keepsRegistryAuth(service.view(), service.id())),
          failure.cause());
    } else {
      String message =
          failure.message() + "; the spec cannot be rolled back: " + rejection.message();
      addCommand(
          new SetUpdateStatus(revision, new UpdateStatus(UpdateState.PAUSED, start, null, message)),
          failure.cause());
    }
  }

  private void addCommand(ServiceCommand command, long cause) {
    service.plan().add(new PlannedCommand.ToService(service.id(), command, cause));
  }
}
