package io.skep.state;

import io.skep.entity.config.ConfigEvent;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.ConfigId;
import io.skep.model.DeploymentId;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import java.util.List;
import org.pcollections.PMap;

/**
 * Applies <i>emptied</i> events, whose content history retention has erased, to a view (a copy of
 * the swarm state). Their objects no longer exist at the horizon (the log index from which history
 * is complete), so dropping them makes the view exact there, even if it started out with them.
 *
 * <p>An emptied service update does not drop its service. Either the service's removal follows, or
 * the update was an old job run or scaling that the next update replaces entirely.
 */
final class EmptiedFold {
  private static final String SERVICE_UPDATED_TYPE = "service-updated";

  private EmptiedFold() {}

  /**
   * Whether an event still has its content although earlier events of its object were emptied, as
   * when it was restored from an older copy of the log. Such an event is treated as emptied too.
   */
  static boolean isOrphaned(SwarmView view, LoggedEvent logged) {
    if (!view.horizon().isAhead()) { // The view is already past the horizon.
      return false;
    }
    SharedObjects shared = view.shared();
    String id = logged.id();
    return switch (logged.recorded().event()) {
      case ServiceEvent event ->
          !(event instanceof ServiceEvent.ServiceCreated)
              && !view.services().containsKey(new ServiceId(id));
      case TaskEvent event ->
          !(event instanceof TaskEvent.TaskCreated) && !view.tasks().containsKey(new TaskId(id));
      case SecretEvent event ->
          !(event instanceof SecretEvent.SecretCreated)
              && !shared.secrets().containsKey(new SecretId(id));
      case ConfigEvent event ->
          !(event instanceof ConfigEvent.ConfigCreated)
              && !shared.configs().containsKey(new ConfigId(id));
      case NetworkEvent event ->
          !(event instanceof NetworkEvent.NetworkCreated)
              && !shared.networks().containsKey(new NetworkId(id));
      case VolumeEvent event ->
          !(event instanceof VolumeEvent.VolumeCreated)
              && shared.volumes().get(new VolumeId(id)).isEmpty();
      case DeploymentEvent event ->
          !(event instanceof DeploymentEvent.DeploymentStarted)
              && shared.deployments().get(new DeploymentId(id)).isEmpty();
      default -> false;
    };
  }

  static SwarmView apply(SwarmView view, LoggedEvent logged) {
    SwarmView before = view.withHorizon(logged.index(), view.horizon().withAhead(true));
    SharedObjects shared = view.shared();
    String id = logged.id();
    return switch (logged.kind()) {
      case SERVICE -> isUpdate(logged) ? before : withoutService(before, new ServiceId(id));
      case TASK -> withoutTask(before, new TaskId(id));
      case SECRET ->
          before.withShared(
              logged.index(),
              shared.withSecrets(
                  shared.secrets().minus(new SecretId(id)), namesWithout(shared, logged)));
      case CONFIG ->
          before.withShared(
              logged.index(),
              shared.withConfigs(
                  shared.configs().minus(new ConfigId(id)), namesWithout(shared, logged)));
      case NETWORK ->
          before.withShared(
              logged.index(),
              shared.withNetworks(
                  shared.networks().minus(new NetworkId(id)), namesWithout(shared, logged)));
      case VOLUME -> shared.volumes().without(new VolumeId(id)).storeIn(before, logged);
      case DEPLOYMENT ->
          shared.deployments().without(List.of(new DeploymentId(id))).putInView(before, logged);
      case SWARM, NODE, SUBSCRIPTION, MOVE, DATA, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          view.withIndex(logged.index());
    };
  }

  private static boolean isUpdate(LoggedEvent logged) {
    return logged.recorded().event() instanceof EmptiedEvent emptied
        && emptied.type().equals(SERVICE_UPDATED_TYPE);
  }

  private static SwarmView withoutService(SwarmView view, ServiceId id) {
    return view.service(id)
        .map(
            service -> {
              String name = service.value().name();
              return view.withServices(
                  view.index(),
                  view.services().minus(id),
                  id.equals(view.serviceNames().get(name))
                      ? view.serviceNames().minus(name)
                      : view.serviceNames(),
                  view.restarts().minus(id),
                  view.removals());
            })
        .orElse(view);
  }

  private static SwarmView withoutTask(SwarmView view, TaskId id) {
    Versioned<Task> entry = view.tasks().get(id);
    if (entry == null) {
      return view;
    }
    Task task = entry.value();
    return view.withTasks(
        view.index(),
        view.tasks().minus(id),
        MemberIndex.move(view.tasksByService(), id, task.serviceId(), null),
        MemberIndex.move(view.tasksByNode(), id, task.nodeId(), null),
        view.restarts(),
        view.removals());
  }

  private static PMap<ObjectName, String> namesWithout(SharedObjects shared, LoggedEvent logged) {
    EntityKind kind = logged.kind();
    return shared
        .nameOf(kind, logged.id())
        .map(name -> new ObjectName(kind, name))
        .filter(name -> logged.id().equals(shared.names().get(name)))
        .map(name -> shared.names().minus(name))
        .orElse(shared.names());
  }
}
