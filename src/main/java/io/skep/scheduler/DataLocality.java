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
import io.skep.state.SwarmView;
import io.skep.state.VolumeBackups;
import io.skep.state.VolumeUserQueries;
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
 * Decides whether a pending task returns to its <em>home</em> (the node that has its slot's local
 * volumes), waits for that node, or starts elsewhere without the data. The service's {@link
 * DataPolicy} says when the task may leave its data: {@code Never}, {@code After} a timeout, or
 * freely. A <em>move</em> transfers volumes to another node, as {@code skep data move} does. A home
 * is <em>named</em> if a service label declares it and no task has used it yet.
 *
 * @param claims the resources that each task occupies; not active once it was told to stop
 * @param volumes the tasks' uses of cluster (CSI) volumes
 * @param leaderSince when this leader began to schedule
 */
record DataLocality(
    SwarmView view,
    Map<NodeId, NodeInfo> nodes,
    Map<TaskId, Claim> claims,
    VolumeUses volumes,
    Instant leaderSince,
    Instant now) {
  static final String WAITING_FOR_MOVE = "waiting for the move of a volume that it mounts";

  sealed interface Choice {}

  record GoToData(NodeInfo node) implements Choice {}

  /** The task stays pending, until the given time or, if that is null, until an event. */
  record Wait(NodeId node, String error, @Nullable Instant until) implements Choice {}

  record LeaveData(String why) implements Choice {}

  /** Returns the choice for a task; empty if nothing ties it to a node. */
  Optional<Choice> choose(Task task) {
    Optional<Choice> baseChoice = chooseIgnoringMoves(task);
    return view.shared().moves().underWay().isEmpty()
        ? baseChoice
        : waitForMoves(task, baseChoice).or(() -> baseChoice);
  }

  /**
   * Makes a task wait while its volumes move to another node, or while a node that it could go to
   * has a copy that the move has made unusable. Empty if no move affects the task.
   */
  private Optional<Choice> waitForMoves(Task task, Optional<Choice> baseChoice) {
    MoveSpec.Host to = Moves.dataDestination(view, task).orElse(null);
    boolean mayLeaveFreely =
        view.service(task.serviceId())
            .filter(
                service -> DataPolicy.of(service.value().spec()) instanceof DataPolicy.MoveFreely)
            .isPresent();
    if (to != null
        && (Moves.moveRequiringStop(view, task).isPresent()
            || (!mayLeaveFreely && baseChoice.orElse(null) instanceof LeaveData))) {
      return Optional.of(
          new Wait(to.id(), "waiting for its data to move to " + to.hostname(), null));
    }
    FilterPipeline pipeline = FilterPipeline.of(TaskGroup.of(task));
    return Moves.excludedNodes(view, task).stream()
        .map(nodes::get)
        .filter(Objects::nonNull)
        .filter(
            node ->
                switch (baseChoice.orElse(null)) {
                  case GoToData(NodeInfo home) -> home.equals(node);
                  case Wait _ -> false;
                  case null, default -> pipeline.fits(node);
                })
        .findFirst()
        .map(node -> new Wait(node.id(), WAITING_FOR_MOVE, null));
  }

  private Optional<Choice> chooseIgnoringMoves(Task task) {
    return chooseForBackup(task)
        .or(() -> chooseForJob(task))
        .or(
            () ->
                homes(task).stream()
                    .findFirst()
                    .or(() -> NamedHomes.homeOfVolumelessTask(view, task))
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
                                                new LocalData(view).currentNode(home))))));
  }

  /**
   * Sends a backup job to the node with the data. The job waits while the backed-up slot runs
   * without its earlier data, so that an empty database does not become the latest backup.
   */
  private Optional<Choice> chooseForBackup(Task task) {
    Service job = view.service(task.serviceId()).map(it -> it.value()).orElse(null);
    if (job == null || !BackupLabels.isBackup(job.spec())) {
      return Optional.empty();
    }
    LocalData data = new LocalData(view);
    SlotUse backedUpSlot =
        new VolumeBackups(data).sourceOf(task).map(VolumeBackups.Source::slotUse).orElse(null);
    if (backedUpSlot == null) {
      return Optional.empty();
    }
    String lost =
        "waiting until %s has its data; see skep why %s"
            .formatted(backedUpSlot.slotName(), backedUpSlot.service());
    return data.home(backedUpSlot)
        .map(
            home ->
                data.hasUnresolvedLoss(backedUpSlot)
                    ? new Wait(home.node(), lost, null)
                    : choose(task, job, home, new DataPolicy.Never()));
  }

  /**
   * Ties a job without data of its own to a node on which a service has the job's volume, so that
   * the job does not back up an empty volume of the same name on another node.
   */
  private Optional<Choice> chooseForJob(Task task) {
    Service job =
        view.service(task.serviceId())
            .map(it -> it.value())
            .filter(
                it ->
                    it.spec().runsToCompletion()
                        && !(DataPolicy.of(it.spec()) instanceof DataPolicy.MoveFreely))
            .orElse(null);
    VolumeUserQueries users = new LocalData(view).users();
    if (job == null || homes(task).stream().anyMatch(users::hasJobOnlyFiles)) {
      return Optional.empty();
    }
    return users.homesWithFiles(task.spec()).stream()
        .filter(
            home ->
                Optional.ofNullable(nodeOf(home))
                    .flatMap(FilterPipeline.of(TaskGroup.of(task))::exclusionBySpec)
                    .isEmpty())
        .findFirst()
        .map(home -> choose(task, job, home, new DataPolicy.Never()));
  }

  private Choice choose(Task task, Service service, Home home, DataPolicy requestedPolicy) {
    DataPolicy policy = requestedPolicy;
    if (policy instanceof DataPolicy.MoveFreely) {
      return new LeaveData(DataPolicy.LABEL + "=freely");
    }
    if (home.isNamed()) {
      policy = new DataPolicy.Never(); // The label says that the data are there, so never leave.
    }
    NodeInfo node = nodeOf(home);
    if (node == null) {
      return waitOrLeave(
          service, policy, home, home.isNamed() ? "not joined yet" : "removed from the swarm");
    }
    FilterPipeline pipeline =
        FilterPipeline.of(TaskGroup.of(task)).and(VolumeFilter.of(volumes, task));
    Optional<String> exclusion =
        node.node().isDrained() ? Optional.of("drained") : pipeline.exclusionBySpec(node);
    Optional<NodeInfo> previousHome = exclusion.flatMap(_ -> movedFrom(home, node, pipeline));
    if (previousHome.isPresent()) {
      // The spec still requires the node that the data have left, as after a rollback.
      String advice =
          "they have moved from %s; allow %s, or move them back with skep data move"
              .formatted(previousHome.get().constraintFacts().hostname(), home.hostname());
      return new Wait(node.id(), waitPrefix(home, exclusion.get()) + advice, null);
    }
    if (exclusion.isPresent()) {
      return waitOrLeave(service, policy, home, exclusion.get());
    }
    if (!(policy instanceof DataPolicy.Never)
        && task.isMadeByUpdate()
        && RebalanceLabel.requestedAtRevision(service.spec(), task.slot()) == task.revision()) {
      return new LeaveData("moved by skep rebalance");
    }
    List<Claim> slotClaims = slotClaims(task, node);
    Optional<String> refusal = refusalIgnoring(slotClaims, pipeline, node);
    if (refusal.isPresent()
        && node.node().isReady()
        && slotClaims.stream().anyMatch(Claim::active)) {
      // The previous task still serves, so leaving the data behind would gain nothing.
      return new Wait(
          node.id(), waitPrefix(home, refusal.get()) + "the previous task runs on", null);
    }
    if (refusal.isPresent()
        && node.node().isReady()
        && !ConditionFilter.of(TaskGroup.of(task)).isHealthy(node)) {
      // The data are intact, and the node's condition says how to repair the node.
      return new Wait(
          node.id(), waitPrefix(home, refusal.get()) + "see skep why " + home.hostname(), null);
    }
    if (refusal.isPresent()) {
      return policy instanceof DataPolicy.After(Duration timeout)
          ? waitWithTimeout(timeout, task, pipeline, node, home, refusal.get())
          : waitOrLeave(service, policy, home, refusal.get());
    }
    // Wait for the old container, which may still run on a node that was down, because two must not
    // open one database. The new task of a stop-first update need not wait here: its desired state
    // holds it back, and it can pull its image in the meantime.
    boolean isHeldBack =
        task.isMadeByUpdate() && task.desired() == TaskState.READY && !view.startsFirst(service);
    boolean stopping = slotClaims.stream().anyMatch(claim -> !claim.active());
    if (pipeline.fits(node) && (isHeldBack || !stopping)) {
      return new GoToData(node);
    }
    String stop = "waiting for the previous task to stop on " + home.hostname();
    return new Wait(node.id(), stopping ? stop : TaskStatus.NEEDS_RESOURCES, null);
  }

  /** If the spec excludes the home, returns an allowed node from which the data were moved. */
  private Optional<NodeInfo> movedFrom(Home home, NodeInfo homeNode, FilterPipeline pipeline) {
    return home.movedFrom().isEmpty() || pipeline.exclusionBySpec(homeNode).isEmpty()
        ? Optional.empty()
        : nodes.values().stream()
            .filter(node -> home.movedFrom().contains(node.constraintFacts().hostname()))
            .filter(node -> pipeline.exclusionBySpec(node).isEmpty())
            .findFirst();
  }

  /** Returns the volumes that the task would leave behind if it ran on the given node. */
  List<LeftData> volumesLeftBehind(Task task, NodeInfo target, String why) {
    return homes(task).stream()
        .filter(home -> !target.equals(nodeOf(home)))
        .map(
            home ->
                new LeftData(
                    home.volume(),
                    home.node(),
                    home.hostname(),
                    why,
                    home.earlier().contains(target.id()))) // earlier(): the previous homes
        .toList();
  }

  private List<Home> homes(Task task) {
    SlotData data = view.shared().homes().of(task);
    return data.homes().isEmpty() || task.nodeId() != null
        ? List.of()
        : data.homesOf(LocalVolumes.allDataSources(task.spec()));
  }

  /** Returns the home's node, whose ID changes when the host rejoins or the swarm is restored. */
  private @Nullable NodeInfo nodeOf(Home home) {
    return nodes.get(new LocalData(view).currentNode(home));
  }

  /** Returns the slot's claims on the node, including those of a removed same-named service. */
  private List<Claim> slotClaims(Task task, NodeInfo node) {
    List<Claim> slotClaims = new ArrayList<>();
    for (TaskId id : view.tasksOn(node.id())) {
      Task other = view.task(id).orElseThrow().value();
      Claim claim = claims.get(id);
      if (claim != null
          && other.slot() == task.slot()
          && other.serviceName().equals(task.serviceName())) {
        slotClaims.add(claim);
      }
    }
    return slotClaims;
  }

  private static Optional<String> refusalIgnoring(
      List<Claim> claims, FilterPipeline pipeline, NodeInfo node) {
    claims.forEach(node::remove);
    Optional<String> refusal = pipeline.refusal(node);
    claims.forEach(node::add);
    return refusal;
  }

  private static Choice waitOrLeave(Service service, DataPolicy policy, Home home, String why) {
    boolean isImplied = service.spec().label(DataPolicy.LABEL).isEmpty();
    String rule =
        home.isNamed() || isImplied
            ? "see the label " + (home.isNamed() ? DataHosts.LABEL : DataPolicy.LABEL)
            : DataPolicy.LABEL + "=never";
    return policy instanceof DataPolicy.Never
        ? new Wait(home.node(), waitPrefix(home, why) + rule, null)
        : new LeaveData(why);
  }

  private Choice waitWithTimeout(
      Duration timeout, Task task, FilterPipeline pipeline, NodeInfo node, Home home, String why) {
    // Read the time from the swarm state, because only that is corrected when the clock jumps.
    Instant nodeChangedAt = view.node(node.id()).map(it -> it.value().updatedAt()).orElse(now);
    // Time spent ready but unhealthy does not count, so that a reboot does not cost the data.
    boolean isUnhealthy = !ConditionFilter.of(TaskGroup.of(task)).isHealthy(node);
    boolean countsFromChange =
        nodeChangedAt.isBefore(task.createdAt()) ? node.node().isDown() : isUnhealthy;
    Instant since = countsFromChange ? nodeChangedAt : task.createdAt();
    // Restart a timeout that expired without a leader: after a power cut the node may be booting.
    Instant until = (since.plus(timeout).isBefore(leaderSince) ? leaderSince : since).plus(timeout);
    String end =
        nodes.values().stream().anyMatch(pipeline::fits)
            ? "starts elsewhere without it at " + until.truncatedTo(ChronoUnit.SECONDS)
            : "no other node can take the task now";
    return now.isBefore(until)
        ? new Wait(node.id(), waitPrefix(home, why) + end, until)
        : new LeaveData(why);
  }

  private static String waitPrefix(Home home, String why) {
    String volume = (home.volume().startsWith("/") ? "" : "volume ") + home.volume();
    return "waiting for %s (%s)%s; "
        .formatted(home.hostname(), why, home.volume().isEmpty() ? "" : ", which has " + volume);
  }
}
