package io.skep.whatif;

import static java.util.Objects.requireNonNull;

import io.skep.entity.task.Task;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Attaches cluster volumes to their tasks' nodes in a what-if replay, without calling drivers. The
 * scheduler needs this, because a task prefers the node and the volume that its slot (replica) last
 * had. A volume's users are the tasks that mount it; a grant lets one of them use it on a node.
 */
final class ReplayedVolumes {
  private final DryRunSwarm swarm;
  private final SortedSet<VolumeId> changedVolumes = new TreeSet<>();

  ReplayedVolumes(DryRunSwarm swarm) {
    this.swarm = swarm;
    changedVolumes.addAll(swarm.view().shared().volumes().all().keySet());
  }

  void onEvent(SwarmView before, SwarmView after, LoggedEvent event) {
    if (event.kind() == EntityKind.TASK) {
      TaskId id = new TaskId(event.id());
      after
          .task(id)
          .or(() -> before.task(id))
          .ifPresent(task -> task.value().volumes().forEach(each -> changedVolumes.add(each.id())));
    }
  }

  /** Attaches and detaches the volumes whose tasks have changed. */
  void updateAttachments(Instant now) {
    Meta meta = new Meta(now, Principal.system("volumes"), Cause.event(swarm.view().index()));
    for (VolumeId id : changedVolumes) {
      List<TaskId> users = swarm.view().shared().volumes().usersOf(id).stream().sorted().toList();
      Consumer<VolumeEvent> append =
          event -> swarm.append(EntityKind.VOLUME.persistenceId(id.value()), event, meta);
      volume(id).stream()
          .flatMap(volume -> volume.attachments().stream())
          // VolumeNodeGone drops an attachment that is being detached or is unused.
          .filter(each -> !each.acceptsTasks() || users.stream().noneMatch(each::hasGrantFor))
          .forEach(each -> append.accept(new VolumeEvent.VolumeNodeGone(each.node())));
      users.forEach(
          task -> volume(id).flatMap(volume -> grant(id, volume, task)).ifPresent(append));
    }
    changedVolumes.clear();
  }

  private Optional<Volume> volume(VolumeId id) {
    return swarm.view().shared().volumes().get(id);
  }

  private Optional<VolumeEvent> grant(VolumeId id, Volume volume, TaskId user) {
    SwarmView view = swarm.view();
    Task task = view.task(user).orElseThrow().value();
    NodeId node = requireNonNull(task.nodeId(), "it was assigned");
    if (!task.isRunnable()
        || volume.attachmentOn(node).filter(each -> each.hasGrantFor(user)).isPresent()) {
      return Optional.empty();
    }
    Keeper keeper = // if picked from a volume group: the slot that gets this volume again
        task.volumes().stream()
            .filter(each -> each.id().equals(id) && !each.source().equals(volume.name()))
            .findFirst()
            .flatMap(each -> view.shared().volumes().slotKey(view, task, each.target()))
            .orElse(null);
    return view.node(node)
        .flatMap(each -> Volumes.host(node, each.value(), volume))
        .map(
            host ->
                new VolumeEvent.VolumeGranted(
                    host, new Grant(user, task.slotName(), task.writesTo(id)), keeper));
  }
}
