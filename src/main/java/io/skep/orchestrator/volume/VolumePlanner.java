package io.skep.orchestrator.volume;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeDecider;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.volume.AccessMode;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.volume.VolumeScene.User;
import io.skep.scheduler.VolumeMoves;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Grants a volume to the tasks that may start, and takes it from nodes that no longer need it. It
 * calls no driver; {@link VolumeCalls} has what follows from its commands.
 */
public final class VolumePlanner implements Planner<VolumeId> {

  /** Time enough to place a successor, and for a move that goes well. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** As in Swarm. Then the task's restart policy decides, and another node comes first. */
  private static final Duration GIVE_UP = Duration.ofMinutes(5);

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public Plan plan(SwarmView view, VolumeId id, Instant now) {
    Draft draft = new Draft(now);
    VolumeScene scene = VolumeScene.of(view, id).orElse(null);
    if (scene == null) {
      VolumeScene.users(view, id)
          .forEach(user -> draft.interrupt(user, "its volume was removed", user.entry().index()));
    } else {
      draft.plan(scene);
    }
    return new Plan(draft.orders, draft.wakeAt);
  }

  private static final class Draft {
    private final Instant now;
    private final List<PlannedCommand> orders = new ArrayList<>();
    private final Set<TaskId> ended = new HashSet<>();
    private @Nullable Instant wakeAt;

    Draft(Instant now) {
      this.now = now;
    }

    void plan(VolumeScene scene) {
      Volume volume = scene.volume();
      scene.users().forEach(user -> enforce(scene, user));
      if (!volume.suspended()) {
        volume.attachments().forEach(attachment -> tend(scene, attachment));
        grant(scene);
      }
      scene.users().forEach(user -> explain(scene, user));
    }

    /** Ends a task that has lost the volume, or will never get it. */
    private void enforce(VolumeScene scene, User user) {
      Volume volume = scene.volume();
      long cause = scene.entry().index();
      if (volume.availability().equals("drain")) {
        reject(
            user,
            "task rejected by volume enforcer",
            "attached to volume which is being drained",
            scene.entry().desiredIndex());
      } else if (!scene.hasGrant(user) && volume.stage() != Volume.Stage.PRESENT) {
        interrupt(user, "volume " + volume.name() + " was removed", cause);
      } else if (!scene.hasGrant(user) && user.hasContainer()) {
        interrupt(user, "volume " + volume.name() + " was released from its node", cause);
      }
    }

    private void tend(VolumeScene scene, Attachment attachment) {
      NodeId node = attachment.node();
      long cause = scene.entry().index();
      if (attachment.takesTasks()
          && !isNeeded(scene, node)
          && !awaitsSuccessor(scene, attachment)) {
        long last =
            attachment.grants().stream()
                .flatMap(grant -> scene.view().task(grant.task()).stream())
                .mapToLong(Versioned::index)
                .reduce(cause, Math::max);
        order(scene, new VolumeCommand.VacateVolume(node, attachment.epoch()), last);
      } else if (attachment.phase() == Phase.UNMOUNTING && scene.speaker(attachment).isEmpty()) {
        if (scene.releaseAt(attachment).filter(this::hasCome).isPresent()) {
          String why = scene.node(node).isPresent() ? "the node is down" : "the node was removed";
          VolumeEvent.VolumeReleased released = new VolumeEvent.VolumeReleased(node, why, false);
          order(scene, new VolumeCommand.ReleaseVolume(attachment.epoch(), released), cause);
        }
      } else if (!attachment.counts()
          && scene.node(node).isEmpty()
          && scene.speaker(attachment).isEmpty()) {
        order(scene, new VolumeCommand.ForgetNode(node), cause);
      }
    }

    /**
     * A task that waits for its turn keeps the volume on its node, unless another one is due, or
     * the mount fails: somebody may have detached it, and then only a new attachment helps.
     */
    private static boolean isNeeded(VolumeScene scene, NodeId node) {
      boolean contested =
          scene.volume().faultOn(node).isPresent()
              || (scene.volume().mode().onOneNode()
                  && scene.users().stream().anyMatch(User::isDue));
      return scene.users().stream()
          .anyMatch(user -> user.node().equals(node) && (user.isDue() || !contested));
    }

    /** A restart or an update would otherwise detach the volume and attach it again. */
    private boolean awaitsSuccessor(VolumeScene scene, Attachment attachment) {
      return scene.users().isEmpty()
          && scene.volume().usable()
          && scene.volume().faultOn(attachment.node()).isEmpty()
          && scene.node(attachment.node()).filter(it -> it.isReady() && it.isActive()).isPresent()
          && attachment.grants().stream()
              .flatMap(grant -> scene.view().task(grant.task()).stream())
              .map(Versioned::value)
              .filter(
                  task -> task.desired() != TaskState.REMOVE && task.state() != TaskState.COMPLETE)
              .anyMatch(task -> !hasCome(task.updatedAt().plus(PATIENCE)));
    }

    private void grant(VolumeScene scene) {
      List<User> due =
          scene.users().stream()
              .filter(user -> user.isDue() && !scene.hasGrant(user) && !ended.contains(user.id()))
              .filter(user -> !scene.isLost(user.node()))
              .toList();
      if (due.isEmpty() || !scene.volume().usable()) {
        return;
      }
      VolumeScene twin = scene.twin(null).orElse(null);
      if (twin != null) {
        due.forEach(user -> makeWay(twin, user, user.task().writesTo(scene.id())));
        return;
      }
      VolumeDecider decider = new VolumeDecider(scene.id().value());
      Meta meta = new Meta(now, Principal.system("volumes"), Cause.event(scene.entry().index()));
      Volume volume = scene.volume();
      for (User user : due) {
        VolumeEvent.VolumeGranted granted = granted(scene, user).orElse(null);
        if (granted == null || scene.twin(user.node()).isPresent()) {
          continue;
        }
        Optional<Attachment> obstacle = volume.inTheWay(granted.host(), granted.grant().writes());
        obstacle.ifPresent(held -> resolve(scene, user, held));
        if (obstacle.isEmpty()) {
          order(
              scene,
              new VolumeCommand.GrantVolume(granted),
              Math.max(user.entry().desiredIndex(), scene.entry().index()));
          volume = decider.apply(volume, granted, meta);
        }
      }
    }

    /**
     * Restarts the tasks of a volume that was removed by force and created again, so that they get
     * the new one. A task of another service that could not share it is left alone.
     */
    private void makeWay(VolumeScene twin, User user, boolean writes) {
      for (User holder : twin.users()) {
        if (holder.task().serviceId().equals(user.task().serviceId())
            || twin.volume().mode().allows(writes, holder.task().writesTo(twin.id()))) {
          interrupt(
              holder,
              "volume " + twin.volume().name() + " was created again",
              user.entry().index());
        }
      }
    }

    private static Optional<VolumeEvent.VolumeGranted> granted(VolumeScene scene, User user) {
      Task task = user.task();
      Keeper keeper =
          task.volumes().stream()
              .filter(each -> each.id().equals(scene.id()))
              .filter(each -> !each.source().equals(scene.volume().name()))
              .findFirst()
              .flatMap(
                  each -> scene.view().shared().volumes().keeper(scene.view(), task, each.target()))
              .orElse(null);
      Grant grant = new Grant(user.id(), task.slotName(), task.writesTo(scene.id()));
      return scene
          .host(user.node())
          .map(host -> new VolumeEvent.VolumeGranted(host, grant, keeper));
    }

    /**
     * Ends a wait for tasks that nothing else would stop. Those that have to leave their node make
     * way, as their drain or update waits for this task. Otherwise this task is placed again.
     */
    private void resolve(VolumeScene scene, User user, Attachment held) {
      AccessMode mode = scene.volume().mode();
      boolean elsewhere = mode.onOneNode() && !held.node().equals(user.node());
      boolean writes = user.task().writesTo(scene.id());
      List<User> holders =
          scene.users().stream()
              .filter(other -> other.node().equals(held.node()) && scene.hasGrant(other))
              .filter(other -> elsewhere || !mode.allows(writes, other.task().writesTo(scene.id())))
              .toList();
      Node node = scene.node(held.node()).orElse(null);
      if (holders.isEmpty() || node == null || node.isDown() || node.isLeaving()) {
        return;
      }
      String name = scene.volume().name();
      if (elsewhere
          && holders.stream()
              .allMatch(it -> VolumeMoves.isLeaving(scene.view(), it.task(), it.node()))) {
        holders.forEach(
            holder ->
                interrupt(
                    holder, "volume " + name + " moves to another node", user.entry().index()));
      } else {
        String holder = holders.getFirst().task().slotName();
        interrupt(user, "volume " + name + " is in use by " + holder, scene.entry().index());
      }
    }

    private void explain(VolumeScene scene, User user) {
      TaskStatus status = user.task().status();
      String why = user.waits() ? VolumeWaits.of(scene, user).orElse(null) : null;
      if (why != null
          && why.equals(status.err())
          && VolumeWaits.failsOnItsNode(scene, user)
          && hasCome(user.task().updatedAt().plus(GIVE_UP))) {
        reject(
            user,
            TaskStatus.NO_VOLUME,
            why.replaceFirst("^waiting for ", ""),
            scene.entry().index());
      } else if (why != null
          && !why.equals(status.err())
          && !ended.contains(user.id())
          && (status.err() != null || hasCome(user.task().updatedAt().plus(PATIENCE)))) {
        settle(user, user.task().state(), status.message(), why, scene.entry().index());
      }
    }

    /** Such an end does not count against the restart policy. */
    void interrupt(User user, String error, long cause) {
      if (ended.add(user.id())) {
        settle(user, TaskState.SHUTDOWN, TaskStatus.INTERRUPTED, error, cause);
      }
    }

    private void reject(User user, String message, String error, long cause) {
      if (ended.add(user.id())) {
        settle(user, TaskState.REJECTED, message, error, cause);
      }
    }

    private void settle(
        User user, TaskState state, @Nullable String message, String error, long cause) {
      TaskStatus before = user.task().status();
      TaskStatus status =
          new TaskStatus(now, state, message, error, before.containerStatus(), before.portStatus());
      orders.add(
          new PlannedCommand.ToTask(user.id(), new TaskCommand.SettleTaskStatus(status), cause));
    }

    private void order(VolumeScene scene, VolumeCommand command, long cause) {
      orders.add(new PlannedCommand.ToVolume(scene.id(), command, cause));
    }

    /** If the time has not come, requests to plan again then. */
    private boolean hasCome(Instant time) {
      if (now.isBefore(time) && (wakeAt == null || time.isBefore(wakeAt))) {
        wakeAt = time;
      }
      return !now.isBefore(time);
    }
  }

  @Override
  public Set<VolumeId> touched(SwarmView before, SwarmView after, LoggedEvent event) {
    Set<VolumeId> touched = new TreeSet<>();
    switch (event.recorded().event()) {
      case VolumeEvent _ -> {
        VolumeId id = new VolumeId(event.id());
        touched.add(id);
        before
            .shared()
            .volumes()
            .get(id)
            .flatMap(volume -> after.shared().volumes().named(volume.name()))
            .ifPresent(touched::add);
        after.shared().volumes().usersOf(id).forEach(task -> add(touched, after, task));
      }
      case TaskEvent _ -> {
        add(touched, before, new TaskId(event.id()));
        add(touched, after, new TaskId(event.id()));
      }
      case NodeEvent _ -> touched.addAll(all(after));
      default -> {}
    }
    return touched;
  }

  private static void add(Set<VolumeId> touched, SwarmView view, TaskId task) {
    view.task(task).ifPresent(it -> it.value().volumes().forEach(each -> touched.add(each.id())));
  }

  @Override
  public Set<VolumeId> all(SwarmView view) {
    Set<VolumeId> all = new TreeSet<>(view.shared().volumes().all().keySet());
    all.addAll(view.shared().volumes().users().keySet());
    return all;
  }
}
