package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import org.pcollections.PMap;

/**
 * Applies events whose content the retention has removed. Their objects no longer exist at the
 * horizon, so the view is exact there if it drops them. That also holds if it started from a view
 * in which they still were.
 */
final class EmptiedFold {
  private EmptiedFold() {}

  static SwarmView apply(SwarmView view, LoggedEvent logged) {
    SwarmView before = view.withHorizon(logged.index(), view.horizon().ahead(true));
    SharedObjects shared = view.shared();
    String id = logged.id();
    return switch (logged.kind()) {
      case SERVICE -> service(before, new ServiceId(id));
      case TASK -> task(before, new TaskId(id));
      case SECRET ->
          before.withShared(
              logged.index(),
              shared.withSecrets(shared.secrets().minus(new SecretId(id)), names(shared, logged)));
      case CONFIG ->
          before.withShared(
              logged.index(),
              shared.withConfigs(shared.configs().minus(new ConfigId(id)), names(shared, logged)));
      case NETWORK ->
          before.withShared(
              logged.index(),
              shared.withNetworks(
                  shared.networks().minus(new NetworkId(id)), names(shared, logged)));
      case SWARM, NODE, SUBSCRIPTION, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          view.at(logged.index());
    };
  }

  private static SwarmView service(SwarmView view, ServiceId id) {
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

  private static SwarmView task(SwarmView view, TaskId id) {
    Versioned<Task> known = view.tasks().get(id);
    if (known == null) {
      return view;
    }
    Task task = known.value();
    return view.withTasks(
        view.index(),
        view.tasks().minus(id),
        MemberIndex.moved(view.tasksByService(), id, task.serviceId(), null),
        MemberIndex.moved(view.tasksByNode(), id, task.nodeId(), null),
        view.restarts(),
        view.removals());
  }

  private static PMap<ObjectName, String> names(SharedObjects shared, LoggedEvent logged) {
    EntityKind kind = logged.kind();
    return shared
        .nameOf(kind, logged.id())
        .map(name -> new ObjectName(kind, name))
        .filter(name -> logged.id().equals(shared.names().get(name)))
        .map(name -> shared.names().minus(name))
        .orElse(shared.names());
  }
}
