package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.FallBackService;
import io.skep.entity.service.ServiceCommand.PromoteCanaries;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.CanaryProgress;
import io.skep.state.RollbackLogin;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the canary tasks of a replicated service.
 *
 * <p>A canary shares its slot with an old task. Until the promotion, the rest of the planner sees
 * neither the canaries nor their spec, so it restarts, moves and scales the old tasks as if there
 * were no update. Afterwards, such a slot looks like one in the middle of a start-first update. A
 * {@code cause} is the log index of the event that led to a command.
 */
final class CanaryPlan {
  private final ServiceContext service;
  private final SpecDrift specDrift;

  /** All canaries since the stable revision, including ended and superseded ones. */
  private final List<SlotTask> apart = new ArrayList<>();

  CanaryPlan(ServiceContext service) {
    this.service = service;
    this.specDrift = new SpecDrift(service);
  }

  boolean holdsUpdate() {
    return service.service().awaitsPromotion();
  }

  /** Returns the slots without their canaries, and stops canaries that were rolled back. */
  List<SlotTasks> setApart(List<SlotTasks> slots) {
    List<SlotTasks> rest = new ArrayList<>(slots.size());
    for (SlotTasks slot : slots) {
      List<SlotTask> others = new ArrayList<>(slot.tasks().size());
      for (SlotTask task : slot.tasks()) {
        if (service.service().isCanary(task.task().revision())) {
          apart.add(task);
        } else if (isTakenBack(task, others)) {
          service.draft().desire(task, TaskState.SHUTDOWN, service.desiredIndex());
        } else {
          others.add(task);
        }
      }
      if (!others.isEmpty()) {
        rest.add(new SlotTasks(slot.slot(), others));
      }
    }
    return rest;
  }

  /**
   * Whether the task is a rolled-back canary, which would be restarted if it stayed in the slot.
   * Only a canary starts immediately beside an earlier task.
   */
  private boolean isTakenBack(SlotTask task, List<SlotTask> earlier) {
    return !holdsUpdate()
        && task.isWanted()
        && task.task().notBefore() == null
        && task.task().serviceLabels().containsKey(CanaryPolicy.LABEL)
        && specDrift.isOn(task)
        && earlier.stream().anyMatch(old -> old.isWanted() && !specDrift.isOn(old));
  }

  /** Plans the extracted canaries, given the slots that stay and those that this plan fills. */
  void draft(List<SlotTasks> kept, Set<Long> added) {
    CanaryProgress progress = CanaryProgress.of(service.view(), service.id()).orElse(null);
    if (progress == null || service.service().hasPaused()) {
      apart.forEach(
          task -> service.draft().desire(task, TaskState.SHUTDOWN, service.entry().index()));
      return;
    }
    Optional<CanaryOutcome.Failure> failure = CanaryOutcome.failure(service, progress);
    if (failure.isPresent()) {
      // The canaries stop only after the rollback, so that a new leader sees the failure too.
      takeBack(progress, failure.get());
    } else if (apart.stream().noneMatch(SlotTask::isWanted)
        && !kept.isEmpty()
        && kept.stream().noneMatch(this::isOutdated)) {
      promote("no canaries needed, as no task has to be replaced", true, service.desiredIndex());
    } else {
      Set<Long> taken = prune(progress, kept, added);
      fill(progress, kept, taken);
      if (taken.size() == progress.tasks().size()) {
        await(progress);
      }
    }
  }

  private boolean isOutdated(SlotTasks slot) {
    return slot.wanted().isEmpty() || slot.wanted().stream().anyMatch(specDrift::isOn);
  }

  /** Stops the canaries that cannot stay, and returns the slot numbers of the others. */
  private Set<Long> prune(CanaryProgress progress, List<SlotTasks> kept, Set<Long> added) {
    Set<Long> slots = new HashSet<>(added);
    kept.forEach(slot -> slots.add(slot.slot().number()));
    Set<Long> taken = new HashSet<>();
    for (SlotTask canary : apart) {
      long slot = canary.task().slot();
      if (!slots.contains(slot)) {
        service.draft().desire(canary, TaskState.REMOVE, service.desiredIndex());
      } else if (canary.isWanted()) {
        Optional<Long> loss = loss(canary);
        boolean stays =
            loss.isEmpty()
                && canary.task().revision() >= progress.phase().since()
                && taken.size() < progress.wanted()
                && taken.add(slot);
        if (!stays) {
          service.draft().desire(canary, TaskState.SHUTDOWN, loss.orElse(service.desiredIndex()));
        }
      }
    }
    return taken;
  }

  /** Returns the index of the event by which a canary was interrupted or lost its node. */
  private Optional<Long> loss(SlotTask canary) {
    NodeId id = canary.task().nodeId();
    Node node = service.node(id);
    if (id != null && (node == null || node.isDrained() || service.isInvalid(id))) {
      return Optional.of(service.causeOfInvalid(id));
    }
    return canary.hasEnded() ? Optional.of(canary.entry().index()) : Optional.empty();
  }

  /** Creates the missing canaries, unless this plan is still stopping earlier ones. */
  private void fill(CanaryProgress progress, List<SlotTasks> kept, Set<Long> taken) {
    if (apart.stream().anyMatch(service.draft()::hasTold)) {
      return;
    }
    kept.stream()
        .filter(slot -> !taken.contains(slot.slot().number()))
        .sorted(Comparator.comparing(slot -> !isOutdated(slot)))
        .limit(progress.wanted() - taken.size())
        .filter(slot -> !service.draft().fills(slot.slot().number()))
        .forEach(slot -> service.createCanary(slot.slot().number(), service.desiredIndex()));
  }

  private void await(CanaryProgress progress) {
    long cause =
        progress.tasks().stream()
            .mapToLong(each -> each.entry().index())
            .reduce(service.desiredIndex(), Math::max);
    if (progress.promotesAt().filter(service::hasCome).isPresent()) {
      String after = service.service().spec().label(CanaryPolicy.PROMOTE_AFTER).orElseThrow();
      promote("canaries promoted, as they were healthy for " + after, false, cause);
      return;
    }
    UpdateStatus status = progress.phase().status(awaited(progress));
    if (!status.equals(service.service().updateStatus())) {
      order(new SetUpdateStatus(service.service().revision(), status), cause);
    }
  }

  private String awaited(CanaryProgress progress) {
    if (!progress.isReady()) {
      return "waiting for canaries; " + progress.words();
    }
    return "waiting for 'skep promote %s'%s; %s"
        .formatted(
            service.service().name(),
            progress
                .promotesAt()
                .map(time -> ", or for promotion at " + text(time))
                .or(() -> progress.deadline().map(time -> " until " + text(time)))
                .orElse(""),
            progress.words());
  }

  private static String text(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private void promote(String message, boolean needless, long cause) {
    order(new PromoteCanaries(service.service().revision(), message, needless), cause);
  }

  private void takeBack(CanaryProgress progress, CanaryOutcome.Failure failure) {
    long revision = service.service().revision();
    Instant start = progress.phase().startedAt();
    Rejection obstacle = service.againstPrevious().orElse(null);
    if (obstacle == null) {
      var status = new UpdateStatus(UpdateState.ROLLBACK_STARTED, start, null, failure.message());
      order(
          new FallBackService(revision, status, RollbackLogin.stays(service.view(), service.id())),
          failure.cause());
    } else {
      String message =
          failure.message() + "; the spec cannot be rolled back: " + obstacle.message();
      order(
          new SetUpdateStatus(revision, new UpdateStatus(UpdateState.PAUSED, start, null, message)),
          failure.cause());
    }
  }

  private void order(ServiceCommand command, long cause) {
    service.draft().add(new PlannedCommand.ToService(service.id(), command, cause));
  }
}
