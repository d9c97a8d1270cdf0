package io.skep.state;

import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Filters a view (a snapshot of the swarm state) down to the objects that a client may read. */
public final class ReadableViews {
  private ReadableViews() {}

  /** Returns the view with only the readable objects. No event may be applied to the result. */
  public static SwarmView of(SwarmView all, HistoryVisibility access) {
    if (access.isUnrestricted()) {
      return all;
    }
    var services =
        filter(
            all.services(),
            (id, each) -> access.canSeeObject(Kind.SERVICE, each.value().spec().labels()));
    var tasks =
        filter(
            all.tasks(),
            (id, each) -> access.canSeeObject(Kind.SERVICE, serviceLabels(all, each.value())));
    Set<ServiceId> servicesWithTasks =
        tasks.values().stream().map(each -> each.value().serviceId()).collect(Collectors.toSet());
    var byNode = new HashMap<>(all.tasksByNode());
    byNode.replaceAll(
        (node, ids) -> ids.minusAll(ids.stream().filter(id -> !tasks.containsKey(id)).toList()));
    var restarts = filter(all.restarts(), (id, each) -> services.containsKey(id));
    long index = all.index();
    return all.withServices(
            index,
            services,
            filter(all.serviceNames(), (name, id) -> services.containsKey(id)),
            restarts,
            all.removals())
        .withTasks(
            index,
            tasks,
            filter(all.tasksByService(), (id, each) -> servicesWithTasks.contains(id)),
            HashTreePMap.from(byNode),
            restarts,
            all.removals())
        .withNodes(
            index,
            filter(
                all.nodes(),
                (id, each) -> access.canSeeObject(Kind.NODE, each.value().spec().labels())),
            all.removals(),
            all.removedNodes())
        .withShared(index, filterShared(all.shared(), access));
  }

  /** Returns the labels that decide access to a task: the current labels of its service. */
  public static Map<String, String> serviceLabels(SwarmView view, Task task) {
    return view.service(
            OneOffNames.realServiceId(task.serviceId())) // also for a task of "skep run"
        .map(each -> each.value().spec().labels())
        .orElse(task.serviceLabels());
  }

  // Filters the objects other than nodes, services and tasks. Event subscriptions are all hidden.
  private static SharedObjects filterShared(SharedObjects all, HistoryVisibility access) {
    SharedObjects filtered =
        all.withSecrets(
                filter(
                    all.secrets(),
                    (id, it) -> access.canSeeObject(Kind.SECRET, it.value().spec().labels())),
                all.names())
            .withConfigs(
                filter(
                    all.configs(),
                    (id, it) -> access.canSeeObject(Kind.CONFIG, it.value().spec().labels())),
                all.names())
            .withNetworks(
                filter(
                    all.networks(),
                    (id, it) -> access.canSeeObject(Kind.NETWORK, it.value().spec().labels())),
                all.names());
    Deployments deployments = all.deployments();
    Volumes volumes = all.volumes();
    var readableVolumes =
        filter(
            volumes.all(),
            (id, it) -> access.canSeeObject(Kind.CLUSTER_VOLUME, it.value().spec().labels()));
    return filtered
        .withVolumes(
            new Volumes(
                readableVolumes,
                filter(volumes.names(), (name, id) -> readableVolumes.containsKey(id)),
                filter(volumes.users(), (id, tasks) -> readableVolumes.containsKey(id))))
        .withDeployments(
            deployments.without(
                deployments.newestFirst(each -> !access.canSee(each.accessScope()))))
        .withSubscriptions(
            HashTreePMap.empty(),
            filter(
                all.names(),
                (name, id) ->
                    name.kind() != EntityKind.SUBSCRIPTION
                        && filtered.nameOf(name.kind(), id).isPresent()));
  }

  /** Returns the view with an existing service's spec replaced, and without its previous spec. */
  public static SwarmView withSpec(SwarmView view, ServiceId id, ServiceSpec spec) {
    Versioned<Service> entry = view.service(id).orElseThrow();
    Service old = entry.value();
    Service replaced =
        new Service(
            spec,
            null,
            old.revision(),
            old.updateStatus(),
            old.createdAt(),
            old.updatedAt(),
            false,
            null,
            null,
            old.automation());
    return view.withServices(
        view.index(),
        view.services().plus(id, entry.with(replaced, entry.index(), false)),
        view.serviceNames(),
        view.restarts(),
        view.removals());
  }

  private static <K, V> PMap<K, V> filter(PMap<K, V> all, BiPredicate<K, V> predicate) {
    PMap<K, V> filtered = HashTreePMap.empty();
    for (Map.Entry<K, V> each : all.entrySet()) {
      if (predicate.test(each.getKey(), each.getValue())) {
        filtered = filtered.plus(each.getKey(), each.getValue());
      }
    }
    return filtered;
  }
}
