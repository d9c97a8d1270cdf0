package io.skep.scheduler;

import io.skep.entity.move.MoveSpec;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.SlotData.Home;
import io.skep.model.TaskId;
import io.skep.model.data.SlotUse;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.LocalData;
import io.skep.state.Moves;
import io.skep.state.NamedHomes;
import io.skep.state.RecordUsers;
import io.skep.state.SwarmView;
import io.skep.state.VolumeBackups;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pending task returns to the node that has its slot's local volumes, waits for
 * that node, or goes elsewhere.
 *
 * @param leadsSince when this leader began to schedule
 */
record Homing(
    SwarmView view,
    Map<NodeId, NodeInfo> nodes,
    Map<TaskId, Claim> claims,
    VolumeUses volumes,
    Instant leadsSince,
    Instant now) {
  static final String CLOSED = "waiting for the move of a volume that it mounts";

  /** What becomes of a task. */
  sealed interface Choice {}

  /** It goes to this node. */
  record Return(NodeInfo node) implements Choice {}

  /**
   * It stays pending.
   *
   * @param until null if only an event ends the wait
   */
  record Wait(NodeId node, String error, @Nullable Instant until) implements Choice {}

  /** It may go to any node, for this reason. */
  record Leave(String why) implements Choice {}

  /** Returns the choice for a task; empty if its slot has no data that it mounts. */
  Optional<Choice> choose(Task task) {
    Optional<Choice> usual = withoutMoves(task);
    return view.shared().moves().underWay().isEmpty()
        ? usual
        : duringMoves(task, usual).or(() -> usual);
  }

  /** A slot whose data are to move never goes without them, and no task uses a closed copy. */
  private Optional<Choice> duringMoves(Task task, Optional<Choice> usual) {
    MoveSpec.Host to = Moves.destination(view, task).orElse(null);
    boolean isFree =
        view.service(task.serviceId())
            .filter(service -> DataPolicy.of(service.value().spec()) instanceof DataPolicy.Freely)
            .isPresent();
    if (to != null
        && (Moves.stopping(view, task).isPresent()
            || (!isFree && usual.orElse(null) instanceof Leave))) {
      return Optional.of(
          new Wait(to.id(), "waiting for its data to move to " + to.hostname(), null));
    }
    Pipeline pipeline = Pipeline.of(TaskGroup.of(task));
    return Moves.closed(view, task).stream()
        .map(nodes::get)
        .filter(Objects::nonNull)
        .filter(
            node ->
                switch (usual.orElse(null)) {
                  case Return(NodeInfo home) -> home.equals(node);
                  case Wait _ -> false;
                  case null, default -> pipeline.fits(node);
                })
        .findFirst()
        .map(node -> new Wait(node.id(), CLOSED, null));
  }

  private Optional<Choice> withoutMoves(Task task) {
    return ofBackup(task)
        .or(() -> ofJob(task))
        .or(
            () ->
                homes(task).stream()
                    .findFirst()
                    .or(() -> NamedHomes.withoutData(view, task))
                    .flatMap(
                        home ->
                            view.service(task.serviceId())
                                .map(
                                    service ->
                                        choose(
                                            task,
                                            service.value(),
                                            home,
                                            view.dataPolicy(
                                                service.value().spec(),
                                                new LocalData(view).node(home))))));
  }

  /**
   * A backup job goes to the node with the data. It waits while their slot runs without the data
   * that it once had, so that an empty database does not become the latest backup.
   */
  private Optional<Choice> ofBackup(Task task) {
    Service job = view.service(task.serviceId()).map(it -> it.value()).orElse(null);
    if (job == null || !BackupLabels.isBackup(job.spec())) {
      return Optional.empty();
    }
    LocalData data = new LocalData(view);
    SlotUse user =
        new VolumeBackups(data).sourceOf(task).map(VolumeBackups.Source::user).orElse(null);
    if (user == null) {
      return Optional.empty();
    }
    String lost =
        "waiting until %s has its data; see skep why %s".formatted(user.slotName(), user.service());
    return data.home(user)
        .map(
            home ->
                data.hasOpenLoss(user)
                    ? new Wait(home.node(), lost, null)
                    : choose(task, job, home, new DataPolicy.Never()));
  }

  /**
   * A job without data of its own goes to a node on which a service has its volume, and waits for
   * that node, so that it does not back up an empty namesake.
   */
  private Optional<Choice> ofJob(Task task) {
    Service job =
        view.service(task.serviceId())
            .map(it -> it.value())
            .filter(
                it ->
                    it.spec().runsToCompletion()
                        && !(DataPolicy.of(it.spec()) instanceof DataPolicy.Freely))
            .orElse(null);
    RecordUsers users = new LocalData(view).users();
    if (job == null || homes(task).stream().anyMatch(users::hasFilesOfJobs)) {
      return Optional.empty();
    }
    return users.homesOfFiles(task.spec()).stream()
        .filter(
            home ->
                Optional.ofNullable(host(home))
                    .flatMap(Pipeline.of(TaskGroup.of(task))::exclusion)
                    .isEmpty())
        .findFirst()
        .map(home -> choose(task, job, home, new DataPolicy.Never()));
  }

  private Choice choose(Task task, Service service, Home home, DataPolicy given) {
    DataPolicy policy = given;
    if (policy instanceof DataPolicy.Freely) {
      return new Leave(DataPolicy.LABEL + "=freely");
    }
    if (home.isNamed()) {
      policy = new DataPolicy.Never(); // Nobody has chosen to run this slot without its data.
    }
    NodeInfo node = host(home);
    if (node == null) {
      return ruledOut(
          service, policy, home, home.isNamed() ? "not joined yet" : "removed from the swarm");
    }
    Pipeline pipeline = Pipeline.of(TaskGroup.of(task)).and(VolumeFilter.of(volumes, task));
    Optional<String> exclusion =
        node.node().isDrained() ? Optional.of("drained") : pipeline.exclusion(node);
    Optional<NodeInfo> left = exclusion.flatMap(_ -> movedFrom(home, node, pipeline));
    if (left.isPresent()) {
      // As after a rollback: the spec is from when the data were there.
      String words =
          "they have moved from %s; allow %s, or move them back with skep data move"
              .formatted(left.get().facts().hostname(), home.hostname());
      return new Wait(node.id(), waiting(home, exclusion.get()) + words, null);
    }
    if (exclusion.isPresent()) {
      return ruledOut(service, policy, home, exclusion.get());
    }
    if (!(policy instanceof DataPolicy.Never)
        && task.isMadeByUpdate()
        && RebalanceLabel.revision(service.spec(), task.slot()) == task.revision()) {
      return new Leave("moved by skep rebalance");
    }
    List<Claim> earlier = earlier(task, node);
    Optional<String> refusal = refusalWithout(earlier, pipeline, node);
    if (refusal.isPresent() && node.node().isReady() && earlier.stream().anyMatch(Claim::active)) {
      // The slot still serves, so nothing is gained by giving up its data.
      return new Wait(node.id(), waiting(home, refusal.get()) + "the previous task runs on", null);
    }
    if (refusal.isPresent()
        && node.node().isReady()
        && !ConditionFilter.of(TaskGroup.of(task)).isHealthy(node)) {
      // The data is intact, and the node says how to repair it.
      return new Wait(
          node.id(), waiting(home, refusal.get()) + "see skep why " + home.hostname(), null);
    }
    if (refusal.isPresent()) {
      return policy instanceof DataPolicy.After(Duration patience)
          ? waitAtMost(patience, task, pipeline, node, home, refusal.get())
          : ruledOut(service, policy, home, refusal.get());
    }
    // A node that was down may still run the old container, and two must not open one database.
    // The task of a stop-first update is held back by its desired state, and can pull its image.
    boolean isHeldBack =
        task.isMadeByUpdate() && task.desired() == TaskState.READY && !view.startsFirst(service);
    boolean stopping = earlier.stream().anyMatch(claim -> !claim.active());
    if (pipeline.fits(node) && (isHeldBack || !stopping)) {
      return new Return(node);
    }
    String stop = "waiting for the previous task to stop on " + home.hostname();
    return new Wait(node.id(), stopping ? stop : TaskStatus.NEEDS_ROOM, null);
  }

  /** Returns a node that the spec allows in place of the home, and that a move has emptied. */
  private Optional<NodeInfo> movedFrom(Home home, NodeInfo present, Pipeline pipeline) {
    return home.movedFrom().isEmpty() || pipeline.exclusion(present).isEmpty()
        ? Optional.empty()
        : nodes.values().stream()
            .filter(node -> home.movedFrom().contains(node.facts().hostname()))
            .filter(node -> pipeline.exclusion(node).isEmpty())
            .findFirst();
  }

  /** Returns the volumes that the task lacks on this node. */
  List<LeftData> leftBehind(Task task, NodeInfo on, String why) {
    return homes(task).stream()
        .filter(home -> !on.equals(host(home)))
        .map(
            home ->
                new LeftData(
                    home.volume(),
                    home.node(),
                    home.hostname(),
                    why,
                    home.earlier().contains(on.id())))
        .toList();
  }

  private List<Home> homes(Task task) {
    SlotData data = view.shared().homes().of(task);
    return data.homes().isEmpty() || task.nodeId() != null
        ? List.of()
        : data.of(LocalVolumes.withHomes(task.spec()));
  }

  /** Finds the node. A host that joined again, or on which the swarm was restored, has a new id. */
  private @Nullable NodeInfo host(Home home) {
    return nodes.get(new LocalData(view).node(home));
  }

  /** Returns the claims of the slot on the node, also those of a removed service of its name. */
  private List<Claim> earlier(Task task, NodeInfo node) {
    List<Claim> earlier = new ArrayList<>();
    for (TaskId id : view.tasksOn(node.id())) {
      Task other = view.task(id).orElseThrow().value();
      Claim claim = claims.get(id);
      if (claim != null
          && other.slot() == task.slot()
          && other.serviceName().equals(task.serviceName())) {
        earlier.add(claim);
      }
    }
    return earlier;
  }

  private static Optional<String> refusalWithout(
      List<Claim> claims, Pipeline pipeline, NodeInfo node) {
    claims.forEach(node::remove);
    Optional<String> refusal = pipeline.refusal(node);
    claims.forEach(node::add);
    return refusal;
  }

  private static Choice ruledOut(Service service, DataPolicy policy, Home home, String why) {
    boolean isImplied = service.spec().label(DataPolicy.LABEL).isEmpty();
    String rule =
        home.isNamed() || isImplied
            ? "see the label " + (home.isNamed() ? DataHosts.LABEL : DataPolicy.LABEL)
            : DataPolicy.LABEL + "=never";
    return policy instanceof DataPolicy.Never
        ? new Wait(home.node(), waiting(home, why) + rule, null)
        : new Leave(why);
  }

  private Choice waitAtMost(
      Duration patience, Task task, Pipeline pipeline, NodeInfo node, Home home, String why) {
    // Only the view's times follow a step of the clock.
    Instant changed = view.node(node.id()).map(it -> it.value().updatedAt()).orElse(now);
    // The time in which a sick node was ready does not count: its reboot must not cost the data.
    boolean wasSick = !ConditionFilter.of(TaskGroup.of(task)).isHealthy(node);
    boolean countsFromChange = changed.isBefore(task.createdAt()) ? node.node().isDown() : wasSick;
    Instant since = countsFromChange ? changed : task.createdAt();
    // If the time ran out while nobody led, as in a power cut, the node may be about to start.
    Instant until = (since.plus(patience).isBefore(leadsSince) ? leadsSince : since).plus(patience);
    String end =
        nodes.values().stream().anyMatch(pipeline::fits)
            ? "starts elsewhere without it at " + until.truncatedTo(ChronoUnit.SECONDS)
            : "no other node can take the task now";
    return now.isBefore(until)
        ? new Wait(node.id(), waiting(home, why) + end, until)
        : new Leave(why);
  }

  private static String waiting(Home home, String why) {
    String volume = (home.volume().startsWith("/") ? "" : "volume ") + home.volume();
    return "waiting for %s (%s)%s; "
        .formatted(home.hostname(), why, home.volume().isEmpty() ? "" : ", which has " + volume);
  }
}
