package io.skep.orchestrator.move;

import io.skep.entity.move.Move;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.move.MoveSpec.Host;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.move.MoveSpec.Use;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.TaskState;
import io.skep.model.stack.StackSpec;
import io.skep.scheduler.MoveTargets;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step in a move of local volumes from a source node to other nodes. A move
 * consists of parts (sets of volumes that move together). Each part is copied while its tasks run,
 * copied again after they stop, and then switched over to its target node. A slot is a replica
 * position such as {@code db.1}, and a {@link Use} is one volume of a slot.
 *
 * <p>Every step follows from the view (the swarm state), so a new leader resumes where the last one
 * stopped. The source is drained last, so that the tasks can still run there if the move fails.
 */
public record MoveSteps(SwarmView view, MoveId id, Versioned<Move> versionedMove) {
  /** How long to retry while the tasks run; long enough for a daemon or host to restart. */
  private static final Duration RUNNING_RETRY_TIMEOUT = Duration.ofMinutes(5);

  /** How long to retry while the tasks are stopped. */
  private static final Duration STOPPED_RETRY_TIMEOUT = Duration.ofSeconds(30);

  public static Optional<MoveSteps> of(SwarmView view, MoveId id) {
    return Optional.ofNullable(view.shared().moves().underWay().get(id))
        .map(entry -> new MoveSteps(view, id, entry));
  }

  public Move move() {
    return versionedMove.value();
  }

  public String currentPartName() {
    return partName(move().part());
  }

  /** Returns the name by which the nodes know a part; the names of its copies contain it. */
  public String partName(int part) {
    String shortId = id.value().substring(0, Math.min(id.value().length(), 12));
    return part == 0 ? shortId : shortId + "p" + part;
  }

  /**
   * Returns the step that renames the source's outdated copies of a moved ("untidy") part, if one
   * is due. It runs in addition to {@link #next}, and its failure does not block the move.
   */
  public Optional<MoveStep.RenameOldCopies> cleanupStep() {
    return move().untidy().stream()
        .filter(_ -> !move().phase().stopsTasks())
        .findFirst()
        .flatMap(
            part ->
                liveNode(move().spec().from())
                    .map(node -> new MoveStep.RenameOldCopies(node, part)));
  }

  public MoveStep next() {
    Host from = move().spec().from();
    return switch (move().phase()) {
      // false: not the final copy
      case COPYING -> abortIfNodeLost().or(this::waitIfBusy).orElse(new MoveStep.Copy(false));
      case STOPPING ->
          abortIfNodeLost().or(this::waitForTasksToStop).orElse(new MoveStep.Copy(true));
      case SWITCHING ->
          abortIfNodeLost(move().currentPart().to())
              .orElse(new MoveStep.RenameCopies(move().currentPart().to().id()));
      case TIDYING -> // only the source's outdated copies are left to rename
          cleanupStep().<MoveStep>map(it -> it).orElse(waitForHost(from, "set its copy aside"));
      case DISCARDING -> // after an abort
          liveNode(move().currentPart().to())
              .<MoveStep>map(MoveStep.DeleteCopies::new)
              .orElse(waitForHost(move().currentPart().to(), "delete its copy"));
      case DRAINING -> drain(from);
      case DONE, FAILED -> new MoveStep.Wait("");
    };
  }

  public static MoveStep abort(String reason) {
    return new MoveStep.SendCommand(new MoveCommand.AbandonMove(reason));
  }

  public static MoveStep finishPhase(MoveEvent.Step step) {
    return new MoveStep.SendCommand(new MoveCommand.FinishPhase(step));
  }

  /**
   * Returns the step after a failed one: wait and retry, or abort once consecutive failures have
   * lasted too long. Cleanup steps are retried forever. A failure is persistent if the node's disk
   * or engine is at fault.
   */
  public MoveStep afterFailure(String why, boolean isPersistent, Duration failingFor) {
    MovePhase phase = move().phase();
    Duration timeout =
        (phase.stopsTasks() ? STOPPED_RETRY_TIMEOUT : RUNNING_RETRY_TIMEOUT)
            .dividedBy(isPersistent ? 10 : 1);
    return phase.isBeforeSwitch() && failingFor.compareTo(timeout) >= 0
        ? abort(why)
        : new MoveStep.Wait(why);
  }

  /**
   * Returns the volumes whose copies the target must keep on an abort. A copy is deleted only if
   * the source's fresh report (null if it did not respond) shows that it has the original.
   */
  public List<String> copiesToKeep(@Nullable VolumeSurvey source) {
    return move().currentPart().volumes().stream()
        .filter(name -> source == null || source.volume(name).filter(it -> !it.empty()).isEmpty())
        .toList();
  }

  /** {@code replaced} maps target volumes that the copies displaced to their backup names. */
  public MoveEvent.DataMoved movedEvent(Map<String, String> replaced) {
    Part part = move().currentPart();
    return new MoveEvent.DataMoved(
        move().part(), part.volumes(), move().spec().from(), part.to(), replaced);
  }

  /** Returns the slots of a moved part whose tasks do not run yet, each with its status text. */
  public Map<String, String> slotsNotRunning(Part part) {
    Map<String, String> states = new TreeMap<>();
    for (MoveTargets.MovingSlot slot : DataGroup.movingSlots(view, part.uses())) {
      Task task = slot.task();
      if (task != null && !task.isServing() && !runsToCompletion(task)) {
        states.put(slot.name(), Objects.requireNonNullElse(task.status().err(), "starting"));
      }
    }
    return states;
  }

  private Optional<MoveStep> abortIfNodeLost() {
    return abortIfNodeLost(move().spec().from())
        .or(() -> abortIfNodeLost(move().currentPart().to()));
  }

  private Optional<MoveStep> abortIfNodeLost(Host host) {
    Node node = view.node(host.id()).map(Versioned::value).orElse(null);
    if (node == null || node.isDown() || node.isLeaving()) {
      return Optional.of(
          abort(host.hostname() + (node != null && node.isDown() ? " is down" : " has left")));
    }
    return !node.isActive() && !host.equals(move().spec().from())
        ? Optional.of(abort(host.hostname() + " is no longer active"))
        : Optional.empty();
  }

  /** Returns the host's current node ID, which changes if it rejoins; empty if down or gone. */
  private Optional<NodeId> liveNode(Host host) {
    return Moves.currentNode(view, host)
        .filter(it -> !view.node(it).orElseThrow().value().isDown());
  }

  private static MoveStep waitForHost(Host host, String work) {
    return new MoveStep.Wait(
        "%s is away; it will %s when it is back".formatted(host.hostname(), work));
  }

  /**
   * Returns a wait while an update or a job uses the volumes, because stopping their tasks would
   * fail them. An update with no task on the source has nothing to stop, and is not waited for.
   */
  private Optional<MoveStep> waitIfBusy() {
    for (Use use : move().currentPart().uses()) {
      Service service = DataGroup.service(view, use.service()).orElse(null);
      if (service != null && isBeingUpdated(service) && tasksUsingVolumes().findAny().isPresent()) {
        return Optional.of(new MoveStep.Wait(service.name() + " is being updated"));
      }
    }
    return tasksUsingVolumes()
        .filter(task -> runsToCompletion(task.value()))
        .map(
            task ->
                (MoveStep) new MoveStep.Wait(task.value().serviceName() + " has to finish first"))
        .findFirst();
  }

  private boolean isBeingUpdated(Service service) {
    return (service.updateStatus() != null
            && !service.hasNoOpenUpdate()
            && !service.hasPausedUpdate())
        || service.unpromotedCanaries().isPresent()
        || service
            .spec()
            .label(StackSpec.NAMESPACE)
            .flatMap(view.shared().deployments()::inProgress)
            .isPresent();
  }

  private boolean runsToCompletion(Task task) {
    return OneOffNames.isOneOff(task.serviceId()) // a task of "skep run"
        || view.service(task.serviceId())
            .filter(service -> service.value().spec().runsToCompletion())
            .isPresent();
  }

  /** Returns the tasks on the source that have, or may get, a container with a moving volume. */
  private Stream<Versioned<Task>> tasksUsingVolumes() {
    return view.tasksOn(move().spec().from().id()).stream()
        .flatMap(task -> view.task(task).stream())
        .filter(task -> !task.value().state().isTerminal())
        .filter(task -> task.value().state().isAfter(TaskState.PENDING))
        .filter(
            task ->
                isMoving(task.value()) || Moves.mountsVolumeOf(task.value(), move().currentPart()))
        .sorted(Comparator.comparingLong(Versioned::createdIndex));
  }

  private boolean isMoving(Task task) {
    return Moves.movesWithPart(view, move(), move().currentPart(), task);
  }

  /**
   * Returns a wait while tasks are stopping, or an abort if a task that will not be stopped uses
   * the volumes. Also waits for unassigned tasks created before the move's order to stop (its
   * {@code desiredIndex}), as the scheduler may have assigned one without that being stored yet.
   */
  private Optional<MoveStep> waitForTasksToStop() {
    Stream<Task> unplaced =
        movingUses().stream()
            .map(Use::service)
            .distinct()
            .flatMap(service -> view.serviceNamed(service).stream())
            .flatMap(service -> view.tasksOf(service).stream())
            .flatMap(task -> view.task(task).stream())
            .filter(
                task -> task.createdIndex() < versionedMove.desiredIndex()) // before the stop order
            .map(Versioned::value)
            // Runnable: desired to run, and not ended.
            .filter(task -> task.isRunnable() && task.nodeId() == null && isMoving(task))
            .filter(task -> !runsToCompletion(task));
    List<Task> pendingTasks =
        Stream.concat(tasksUsingVolumes().map(Versioned::value), unplaced).toList();
    return pendingTasks.stream()
        .filter(task -> task.isWanted() && !isStoppedForMove(task)) // wanted: desired to run
        .map(task -> abort(task.serviceName() + " has begun to use the volumes"))
        .findFirst()
        .or(
            () ->
                pendingTasks.stream()
                    .findFirst()
                    .map(task -> new MoveStep.Wait(task.slotName() + " stops")));
  }

  /** Whether the orchestrator stops the task for this move. */
  private boolean isStoppedForMove(Task task) {
    return view.service(task.serviceId())
        .map(Versioned::value)
        .map(
            service ->
                isMoving(task)
                    && !runsToCompletion(task)
                    && !service.spec().isGlobal()
                    && !service.isCanary(task.revision()))
        .orElse(!OneOffNames.isOneOff(task.serviceId()));
  }

  /** Returns the planned slots, and those that have since begun to share a moving volume. */
  private List<Use> movingUses() {
    return Stream.concat(
            move().currentPart().uses().stream(),
            DataGroup.on(view, move().spec().from().id()).stream()
                .flatMap(group -> group.uses().stream())
                .filter(use -> move().currentPart().volumes().contains(use.volume())))
        .distinct()
        .toList();
  }

  /** Returns the tasks whose images the target needs before any task stops. */
  public List<Task> movingTasks() {
    return DataGroup.movingSlots(view, movingUses()).stream()
        .flatMap(slot -> Stream.ofNullable(slot.task()))
        .toList();
  }

  /** Returns the step after the first copy: proceed, or abort if fresh reports show a problem. */
  public MoveStep afterLiveCopy(VolumeSurvey source, VolumeSurvey target) {
    MoveStep expected = next();
    if (!expected.equals(new MoveStep.Copy(false))) {
      return expected;
    }
    Part part = move().currentPart();
    String prefix = part.to().hostname() + ": ";
    return unplannedVolume()
        .or(
            () ->
                MoveObstacles.ofSource(
                    view, move().spec().from().id(), source, part.volumes(), this::isMoving))
        .or(() -> MoveObstacles.ofTarget(view, part, target).map(prefix::concat))
        .or(
            () ->
                new MoveTargets(view)
                    .refusal(part.to().id(), DataGroup.movingSlots(view, movingUses()))
                    .map(prefix::concat))
        .map(MoveSteps::abort)
        .orElse(finishPhase(new MoveEvent.DataCopied(move().part())));
  }

  /** Returns the step after the final copy. The copy is void if a task may have started since. */
  public MoveStep afterFinalCopy() {
    MoveStep expected = next();
    return expected.equals(new MoveStep.Copy(true))
        ? finishPhase(new MoveEvent.CopyVerified(move().part()))
        : expected;
  }

  /** Returns a message if a moving slot has gained a volume that the move would leave behind. */
  private Optional<String> unplannedVolume() {
    Part part = move().currentPart();
    List<String> slots = movingUses().stream().map(Use::slotName).toList();
    List<DataGroup> groups =
        DataGroup.on(view, move().spec().from().id()).stream()
            .filter(group -> !Collections.disjoint(group.slotNames(), slots))
            .toList();
    return groups.stream()
        .flatMap(
            group -> group.uses().stream().filter(use -> group.written().contains(use.volume())))
        .filter(
            use ->
                slots.contains(use.slotName())
                    && !part.uses().contains(use)
                    && !part.volumes().contains(use.volume()))
        .map(use -> use.slotName() + " has got other data meanwhile: " + use.volume())
        .findFirst();
  }

  private MoveStep drain(Host from) {
    Node node = view.node(from.id()).map(Versioned::value).orElse(null);
    MoveSpec.Drain drain = Objects.requireNonNull(move().spec().drain());
    if (node == null || node.isDrained()) {
      return finishPhase(new MoveEvent.DrainBegun(move().part()));
    }
    return DataGroup.neededOn(view, from.id()).stream()
        .filter(_ -> !drain.leaveData())
        .findFirst()
        .map(group -> abort(group.slotNames().getFirst() + " has got data there meanwhile"))
        .orElse(
            new MoveStep.Drain(
                new NodeCommand.UpdateNode(
                    DrainDeadline.draining(node.spec(), drain.deadline()), node.revision())));
  }
}
