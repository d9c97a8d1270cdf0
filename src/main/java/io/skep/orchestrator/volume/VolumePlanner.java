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
 * Grants a cluster (CSI) volume to the tasks that may start, and takes it from nodes that no longer
 * need it. It only issues commands; {@link VolumeCalls} derives the driver calls from their
 * results. A volume's "users" are the tasks that mount it; {@code shared()} holds the swarm-wide
 * objects.
 */
public final class VolumePlanner implements Planner<VolumeId> {

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public Plan plan(SwarmView view, VolumeId id, Instant now) {
    VolumePlanBuilder builder = new VolumePlanBuilder(now);
    VolumeContext context = VolumeContext.of(view, id).orElse(null);
    if (context == null) {
      VolumeContext.users(view, id)
          .forEach(user -> builder.stopTask(user, "its volume was removed", user.entry().index()));
      return builder.build();
    }
    TaskStatusPlan statusPlan = new TaskStatusPlan(context, builder);
    context.users().forEach(statusPlan::stopIfVolumeLost);
    if (!context.volume().suspended()) { // suspended after a restore from a backup
      context.volume().attachments().forEach(new AttachmentPlan(context, builder)::plan);
      new GrantPlan(context, builder).plan();
    }
    context.users().forEach(statusPlan::reportWait); // in the status of waiting tasks
    return builder.build();
  }

  @Override
  public Set<VolumeId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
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
        after.shared().volumes().usersOf(id).forEach(task -> addVolumesOf(touched, after, task));
      }
      case TaskEvent _ -> {
        addVolumesOf(touched, before, new TaskId(event.id()));
        addVolumesOf(touched, after, new TaskId(event.id()));
      }
      case NodeEvent _ -> touched.addAll(allKeys(after));
      default -> {}
    }
    return touched;
  }

  private static void addVolumesOf(Set<VolumeId> touched, SwarmView view, TaskId task) {
    view.task(task).ifPresent(it -> it.value().volumes().forEach(each -> touched.add(each.id())));
  }

  @Override
  public Set<VolumeId> allKeys(SwarmView view) {
    Set<VolumeId> all = new TreeSet<>(view.shared().volumes().all().keySet());
    all.addAll(view.shared().volumes().users().keySet());
    return all;
  }
}
