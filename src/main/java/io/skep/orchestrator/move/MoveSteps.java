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
import io.skep.model.OneOff;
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
 * copied again after they stop, and then switched over to its target node.
 *
 * <p>Every step follows from the swarm state, so a new leader resumes where the last one stopped.
 * The source is drained last, so that the tasks can still run there if the move fails.
 */
public record MoveSteps(SwarmView view, MoveId id, Versioned<Move> entry) {
  /** How long to retry while the tasks run; long enough for a daemon or host to restart. */
  private static final Duration WHILE_RUNNING = Duration.ofMinutes(5);

  /** How long to retry while the tasks are stopped. */
  private static final Duration WHILE_STOPPED = Duration.ofSeconds(30);

  /** Returns the steps of a move; empty unless the move is in progress. */
  public static Optional<MoveSteps> of(SwarmView view, MoveId id) {
    return Optional.ofNullable(view.shared().moves().underWay().get(id))
        .map(entry -> new MoveSteps(view, id, entry));
  }

  public Move move() {
    return entry.value();
  }

  public String name() {
    return name(move().part());
  }

  /** Returns the name that identifies a part on the nodes and in the names of its copies. */
  public String name(int part) {
    String printed = id.value().substring(0, Math.min(id.value().length(), 12));
    return part == 0 ? printed : printed + "p" + part;
  }

  /**
   * Returns the step that renames the source's old copies of a moved part, if one is due. It runs
   * in addition to {@link #next}, and its failure does not block the move.
   */
  public Optional<MoveStep.SetAside> tidying() {
    return move().untidy().stream()
        .filter(_ -> !move().phase().stopsTasks())
        .findFirst()
        .flatMap(
            part -> present(move().spec().from()).map(node -> new MoveStep.SetAside(node, part)));
  }

  public MoveStep next() {
    Host from = move().spec().from();
    return switch (move().phase()) {
      case COPYING -> lost().or(this::busy).orElse(new MoveStep.Copy(false));
      case STOPPING -> lost().or(this::stillRuns).orElse(new MoveStep.Copy(true));
      case SWITCHING ->
          lost(move().present().to()).orElse(new MoveStep.Adopt(move().present().to().id()));
      case TIDYING -> tidying().<MoveStep>map(it -> it).orElse(away(from, "set its copy aside"));
      case DISCARDING ->
          present(move().present().to())
              .<MoveStep>map(MoveStep.Discard::new)
              .orElse(away(move().present().to(), "delete its copy"));
      case DRAINING -> drain(from);
      case DONE, FAILED -> new MoveStep.Wait("");
    };
  }

  public static MoveStep abandon(String reason) {
    return new MoveStep.Tell(new MoveCommand.AbandonMove(reason));
  }

  public static MoveStep finish(MoveEvent.Step step) {
    return new MoveStep.Tell(new MoveCommand.FinishPhase(step));
  }

  /**
   * Returns the step after a failed one: wait and retry, or abort after a timeout. Cleanup steps
   * are retried forever.
   *
   * @param lasting whether the node's disk or engine is at fault, which cuts the timeout to a tenth
   * @param failingFor the time since the first of the consecutive failures
   */
  public MoveStep failed(String why, boolean lasting, Duration failingFor) {
    MovePhase phase = move().phase();
    Duration patience =
        (phase.stopsTasks() ? WHILE_STOPPED : WHILE_RUNNING).dividedBy(lasting ? 10 : 1);
    return phase.isBeforeSwitch() && failingFor.compareTo(patience) >= 0
        ? abandon(why)
        : new MoveStep.Wait(why);
  }

  /**
   * Returns the volumes whose copies the target must keep when the move is aborted. A copy is
   * deleted only if the source has just reported that it has the original.
   *
   * @param source the source's report on its volumes; null if the source did not respond
   */
  public List<String> unseen(@Nullable VolumeSurvey source) {
    return move().present().volumes().stream()
        .filter(name -> source == null || source.volume(name).filter(it -> !it.empty()).isEmpty())
        .toList();
  }

  /** Returns the event that records that the current part has moved. */
  public MoveEvent.DataMoved moved(Map<String, String> replaced) {
    Part part = move().present();
    return new MoveEvent.DataMoved(
        move().part(), part.volumes(), move().spec().from(), part.to(), replaced);
  }

  /** Returns the slots of a moved part whose tasks do not run yet, each with its status text. */
  public Map<String, String> notBack(Part part) {
    Map<String, String> states = new TreeMap<>();
    for (MoveTargets.Mover slot : DataGroup.movers(view, part.uses())) {
      Task task = slot.task();
      if (task != null && !task.isServing() && !endsByItself(task)) {
        states.put(slot.name(), Objects.requireNonNullElse(task.status().err(), "starting"));
      }
    }
    return states;
  }

  private Optional<MoveStep> lost() {
    return lost(move().spec().from()).or(() -> lost(move().present().to()));
  }

  private Optional<MoveStep> lost(Host host) {
    Node node = view.node(host.id()).map(Versioned::value).orElse(null);
    if (node == null || node.isDown() || node.isLeaving()) {
      return Optional.of(
          abandon(host.hostname() + (node != null && node.isDown() ? " is down" : " has left")));
    }
    return !node.isActive() && !host.equals(move().spec().from())
        ? Optional.of(abandon(host.hostname() + " is no longer active"))
        : Optional.empty();
  }

  /** Returns the host's current node ID, which changes if it rejoins; empty if down or gone. */
  private Optional<NodeId> present(Host host) {
    return Moves.node(view, host).filter(it -> !view.node(it).orElseThrow().value().isDown());
  }

  private static MoveStep away(Host host, String work) {
    return new MoveStep.Wait(
        "%s is away; it will %s when it is back".formatted(host.hostname(), work));
  }

  /**
   * Returns a wait while an update or a job uses the volumes, because stopping their tasks would
   * fail them. An update with no task on the source has nothing to stop, and is not waited for.
   */
  private Optional<MoveStep> busy() {
    for (Use use : move().present().uses()) {
      Service service = DataGroup.service(view, use.service()).orElse(null);
      if (service != null && isChanging(service) && users().findAny().isPresent()) {
        return Optional.of(new MoveStep.Wait(service.name() + " is being updated"));
      }
    }
    return users()
        .filter(task -> endsByItself(task.value()))
        .map(
            task ->
                (MoveStep) new MoveStep.Wait(task.value().serviceName() + " has to finish first"))
        .findFirst();
  }

  private boolean isChanging(Service service) {
    return (service.updateStatus() != null && !service.hasSettled() && !service.hasPaused())
        || service.waitingCanaries().isPresent()
        || service
            .spec()
            .label(StackSpec.NAMESPACE)
            .flatMap(view.shared().deployments()::underWay)
            .isPresent();
  }

  private boolean endsByItself(Task task) {
    return OneOff.is(task.serviceId())
        || view.service(task.serviceId())
            .filter(service -> service.value().spec().runsToCompletion())
            .isPresent();
  }

  /** Returns the tasks on the source that have, or may get, a container with a moving volume. */
  private Stream<Versioned<Task>> users() {
    return view.tasksOn(move().spec().from().id()).stream()
        .flatMap(task -> view.task(task).stream())
        .filter(task -> !task.value().state().isTerminal())
        .filter(task -> task.value().state().isAfter(TaskState.PENDING))
        .filter(task -> moves(task.value()) || Moves.mounts(task.value(), move().present()))
        .sorted(Comparator.comparingLong(Versioned::createdIndex));
  }

  private boolean moves(Task task) {
    return Moves.isIn(view, move(), move().present(), task);
  }

  /**
   * Returns a wait while tasks are stopping, or an abort if a task that will not be stopped uses
   * the volumes. Also waits for unassigned tasks that predate the order to stop, because the
   * scheduler may have assigned one whose assignment is not stored yet.
   */
  private Optional<MoveStep> stillRuns() {
    Stream<Task> unplaced =
        slots().stream()
            .map(Use::service)
            .distinct()
            .flatMap(service -> view.serviceNamed(service).stream())
            .flatMap(service -> view.tasksOf(service).stream())
            .flatMap(task -> view.task(task).stream())
            .filter(task -> task.createdIndex() < entry.desiredIndex())
            .map(Versioned::value)
            .filter(task -> task.isRunnable() && task.nodeId() == null && moves(task))
            .filter(task -> !endsByItself(task));
    List<Task> all = Stream.concat(users().map(Versioned::value), unplaced).toList();
    return all.stream()
        .filter(task -> task.isWanted() && !isStopped(task))
        .map(task -> abandon(task.serviceName() + " has begun to use the volumes"))
        .findFirst()
        .or(
            () ->
                all.stream()
                    .findFirst()
                    .map(task -> new MoveStep.Wait(task.slotName() + " stops")));
  }

  /** Whether the service's planner stops the task for this move. */
  private boolean isStopped(Task task) {
    return view.service(task.serviceId())
        .map(Versioned::value)
        .map(
            service ->
                moves(task)
                    && !endsByItself(task)
                    && !service.spec().isGlobal()
                    && !service.isCanary(task.revision()))
        .orElse(!OneOff.is(task.serviceId()));
  }

  /** Returns the planned slots, and those that have since begun to share a moving volume. */
  private List<Use> slots() {
    return Stream.concat(
            move().present().uses().stream(),
            DataGroup.on(view, move().spec().from().id()).stream()
                .flatMap(group -> group.uses().stream())
                .filter(use -> move().present().volumes().contains(use.volume())))
        .distinct()
        .toList();
  }

  /** Returns the tasks whose images the target needs before any task stops. */
  public List<Task> tasks() {
    return DataGroup.movers(view, slots()).stream()
        .flatMap(mover -> Stream.ofNullable(mover.task()))
        .toList();
  }

  /** Returns the step after the live copy: proceed, or abort if fresh reports show an obstacle. */
  public MoveStep copied(VolumeSurvey source, VolumeSurvey target) {
    MoveStep due = next();
    if (!due.equals(new MoveStep.Copy(false))) {
      return due;
    }
    Part part = move().present();
    String there = part.to().hostname() + ": ";
    return outgrown()
        .or(
            () ->
                MoveObstacles.ofSource(
                    view, move().spec().from().id(), source, part.volumes(), this::moves))
        .or(() -> MoveObstacles.ofTarget(view, part, target).map(there::concat))
        .or(
            () ->
                new MoveTargets(view)
                    .refusal(part.to().id(), DataGroup.movers(view, slots()))
                    .map(there::concat))
        .map(MoveSteps::abandon)
        .orElse(finish(new MoveEvent.DataCopied(move().part())));
  }

  /** Returns the step after the final copy, which is void if a task may have started during it. */
  public MoveStep verified() {
    MoveStep due = next();
    return due.equals(new MoveStep.Copy(true))
        ? finish(new MoveEvent.CopyVerified(move().part()))
        : due;
  }

  /** Returns a message if a moving slot has gained a volume that the move would leave behind. */
  private Optional<String> outgrown() {
    Part part = move().present();
    List<String> slots = slots().stream().map(Use::slotName).toList();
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
      return finish(new MoveEvent.DrainBegun(move().part()));
    }
    return DataGroup.neededOn(view, from.id()).stream()
        .filter(_ -> !drain.leaveData())
        .findFirst()
        .map(group -> abandon(group.slotNames().getFirst() + " has got data there meanwhile"))
        .orElse(
            new MoveStep.Drain(
                new NodeCommand.UpdateNode(
                    DrainDeadline.draining(node.spec(), drain.deadline()), node.revision())));
  }
}
