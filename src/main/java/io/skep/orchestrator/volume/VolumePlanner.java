package io.skep.orchestrator.volume;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.Planner;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;

/**
 * Grants a cluster volume to the tasks that may start, and takes it from nodes that no longer need
 * it. It only issues commands; {@link VolumeCalls} derives the driver calls from their results.
 */
public final class VolumePlanner implements Planner<VolumeId> {

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public Plan plan(SwarmView view, VolumeId id, Instant now) {
    VolumeDraft draft = new VolumeDraft(now);
    VolumeScene scene = VolumeScene.of(view, id).orElse(null);
    if (scene == null) {
      VolumeScene.users(view, id)
          .forEach(user -> draft.interrupt(user, "its volume was removed", user.entry().index()));
      return draft.done();
    }
    UserPlan users = new UserPlan(scene, draft);
    scene.users().forEach(users::enforce);
    if (!scene.volume().suspended()) {
      scene.volume().attachments().forEach(new AttachmentPlan(scene, draft)::tend);
      new GrantPlan(scene, draft).grant();
    }
    scene.users().forEach(users::explain);
    return draft.done();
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
