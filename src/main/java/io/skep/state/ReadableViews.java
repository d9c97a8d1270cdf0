package io.skep.state;

import io.skep.access.Kind;
import io.skep.access.Sight;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Filters a view down to the objects that a client may read, for lookups and comparisons. */
public final class ReadableViews {
  private ReadableViews() {}

  /** Returns the view with only the readable objects. No event may be applied to the result. */
  public static SwarmView of(SwarmView all, Sight sight) {
    if (sight.isWhole()) {
      return all;
    }
    var services =
        only(all.services(), (id, each) -> sight.reads(Kind.SERVICE, each.value().spec().labels()));
    var tasks =
        only(all.tasks(), (id, each) -> sight.reads(Kind.SERVICE, labels(all, each.value())));
    Set<ServiceId> withTasks =
        tasks.values().stream().map(each -> each.value().serviceId()).collect(Collectors.toSet());
    var byNode = new HashMap<>(all.tasksByNode());
    byNode.replaceAll(
        (node, ids) -> ids.minusAll(ids.stream().filter(id -> !tasks.containsKey(id)).toList()));
    var restarts = only(all.restarts(), (id, each) -> services.containsKey(id));
    long index = all.index();
    return all.withServices(
            index,
            services,
            only(all.serviceNames(), (name, id) -> services.containsKey(id)),
            restarts,
            all.removals())
        .withTasks(
            index,
            tasks,
            only(all.tasksByService(), (id, each) -> withTasks.contains(id)),
            HashTreePMap.from(byNode),
            restarts,
            all.removals())
        .withNodes(
            index,
            only(all.nodes(), (id, each) -> sight.reads(Kind.NODE, each.value().spec().labels())),
            all.removals(),
            all.removedNodes())
        .withShared(index, shared(all.shared(), sight));
  }

  /** Returns the labels that decide access to a task: the current labels of its service. */
  public static Map<String, String> labels(SwarmView view, Task task) {
    return view.service(OneOff.owner(task.serviceId()))
        .map(each -> each.value().spec().labels())
        .orElse(task.serviceLabels());
  }

  private static SharedObjects shared(SharedObjects all, Sight sight) {
    SharedObjects left =
        all.withSecrets(
                only(
                    all.secrets(),
                    (id, it) -> sight.reads(Kind.SECRET, it.value().spec().labels())),
                all.names())
            .withConfigs(
                only(
                    all.configs(),
                    (id, it) -> sight.reads(Kind.CONFIG, it.value().spec().labels())),
                all.names())
            .withNetworks(
                only(
                    all.networks(),
                    (id, it) -> sight.reads(Kind.NETWORK, it.value().spec().labels())),
                all.names());
    Deployments deployments = all.deployments();
    Volumes volumes = all.volumes();
    var shown =
        only(
            volumes.all(),
            (id, it) -> sight.reads(Kind.CLUSTER_VOLUME, it.value().spec().labels()));
    return left.withVolumes(
            new Volumes(
                shown,
                only(volumes.names(), (name, id) -> shown.containsKey(id)),
                only(volumes.users(), (id, tasks) -> shown.containsKey(id))))
        .withDeployments(deployments.without(deployments.newest(each -> !sight.sees(each.topic()))))
        .withSubscriptions(
            HashTreePMap.empty(),
            only(
                all.names(),
                (name, id) ->
                    name.kind() != EntityKind.SUBSCRIPTION
                        && left.nameOf(name.kind(), id).isPresent()));
  }

  /** Returns the view with an existing service's spec replaced, and without its previous spec. */
  public static SwarmView withSpec(SwarmView view, ServiceId id, ServiceSpec spec) {
    Versioned<Service> entry = view.service(id).orElseThrow();
    Service old = entry.value();
    Service other =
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
        view.services().plus(id, entry.with(other, entry.index(), false)),
        view.serviceNames(),
        view.restarts(),
        view.removals());
  }

  private static <K, V> PMap<K, V> only(PMap<K, V> all, BiPredicate<K, V> kept) {
    PMap<K, V> left = HashTreePMap.empty();
    for (Map.Entry<K, V> each : all.entrySet()) {
      if (kept.test(each.getKey(), each.getValue())) {
        left = left.plus(each.getKey(), each.getValue());
      }
    }
    return left;
  }
}
