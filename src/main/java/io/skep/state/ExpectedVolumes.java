package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Default;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.Program;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.HashTreePSet;

/**
 * Builds the {@link ExpectedVolume}s that the leader sends to a node, from the swarm's records of
 * local volumes. They tell the node which volumes should exist, which ones a prune must spare, and
 * who may write to them. A <i>program</i> is a container's image and command.
 *
 * <p>A volume's <i>user</i> is a service slot (replica) that has mounted it. The slot's <i>current
 * copy</i> is the volume on the node where the slot belongs (its <i>home</i>); the others are old
 * copies. A <i>move</i> transfers volumes to another node, and <i>claims</i> those it will change.
 */
public record ExpectedVolumes(LocalData data) {
  /** Returns a task's volumes, even unrecorded ones, as those too must have a single writer. */
  public List<ExpectedVolume> of(Task task, NodeId node) {
    // Lists the volumes that the spec writes to; a volume's record, if any, replaces its entry.
    Stream<String> usedNames =
        data
            .view()
            .shared()
            .localVolumes()
            .namesByService()
            .getOrDefault(OneOffNames.realServiceName(task.serviceName()), HashTreePSet.empty())
            .stream();
    Map<String, ExpectedVolume> all = new TreeMap<>();
    ExpectedVolume.Sharing sharing =
        sharing(
            data
                .service(OneOffNames.realServiceName(task.serviceName()))
                .map(Service::spec)
                .stream()
                .toList());
    data.view().node(node).stream()
        .flatMap(
            it ->
                LocalVolumes.writable(task.spec()).stream()
                    .map(source -> DataHomes.volumeName(source, task, node, it.value())))
        .forEach(name -> all.put(name, ExpectedVolume.unused(name, sharing)));
    Stream.concat(
            usedNames,
            Stream.concat(all.keySet().stream(), LocalVolumes.allDataSources(task.spec()).stream()))
        .distinct()
        .flatMap(name -> data.find(node, name).stream())
        .toList()
        .forEach(
            record -> all.put(record.name(), protectForRemovedService(of(record, node), task)));
    new VolumeBackups(data)
        .sourceOnOtherNode(task) // a backup job's volume, if it is elsewhere
        .flatMap(this::forOtherNode)
        .ifPresent(volume -> all.put(volume.name(), volume));
    return all.values().stream().limit(ExpectedVolume.MAX_PER_NODE).toList();
  }

  /** Names the task's service even if removed, or the task could start on an empty volume. */
  private ExpectedVolume protectForRemovedService(ExpectedVolume volume, Task task) {
    ContainerSpec container = task.spec().containerSpec();
    return container == null
            || data.view().service(OneOffNames.realServiceId(task.serviceId())).isPresent()
        ? volume
        : volume.withOnlyService(
            new ExpectedVolume.Service(
                OneOffNames.realServiceName(task.serviceName()), Program.of(container)));
  }

  /** Returns a node's recorded volumes, those that moves claim, and the unrecorded ones. */
  public List<ExpectedVolume> forNode(
      NodeId node, List<VolumeRecord> records, List<ExpectedVolume> unrecorded) {
    Map<String, ExpectedVolume> all = new TreeMap<>();
    records.forEach(record -> all.put(record.name(), of(record, node)));
    data.view().shared().moves().underWay().values().stream()
        .flatMap(move -> move.value().spec().parts().stream())
        .flatMap(part -> part.volumes().stream())
        .filter(name -> isClaimed(node, name))
        .forEach(name -> all.putIfAbsent(name, of(VolumeRecord.of(name, data.host(node)), node)));
    unrecorded.forEach(volume -> all.merge(volume.name(), volume, ExpectedVolumes::merge));
    return all.values().stream()
        .sorted(Comparator.comparing(each -> !each.spared()))
        .limit(ExpectedVolume.MAX_PER_NODE)
        .toList();
  }

  /**
   * Merges two entries for one volume. The unrecorded entry wins if the volume has moved away,
   * because the record does not say which services moved with it.
   */
  private static ExpectedVolume merge(ExpectedVolume recorded, ExpectedVolume unrecorded) {
    if (unrecorded.spared()) {
      return recorded.withPruneProtection();
    }
    return recorded.state() == CopyState.MOVED
            && recorded.services().isEmpty()
            && !recorded.claimed()
        ? unrecorded
        : recorded;
  }

  private ExpectedVolume of(VolumeRecord record, NodeId node) {
    List<ServiceSpec> neededBy = specs(data.usersNeedingData(record));
    boolean claimed = isClaimed(node, record.name());
    boolean pinnedToNode = // Never: the slot always waits for its node.
        neededBy.stream()
            .anyMatch(spec -> data.view().dataPolicy(spec) instanceof DataPolicy.Never);
    return new ExpectedVolume(
        record.name(),
        record.content().id(),
        record.state(),
        neededBy.stream().flatMap(ExpectedVolumes::expectedService).toList(),
        claimed || record.users().stream().anyMatch(user -> isSpared(record, user)),
        claimed,
        // Deleting a job's files is no loss: they are often output that is collected between runs.
        pinnedToNode && neededBy.stream().noneMatch(ServiceSpec::runsToCompletion),
        sharing(specs(data.currentUsers(record))));
  }

  /**
   * Returns the entry for a node without the current copy, so that a script there does not mistake
   * an empty volume of the same name for it. Empty unless the copy has files that are needed.
   */
  public Optional<ExpectedVolume> forOtherNode(VolumeRecord record) {
    List<ExpectedVolume.Service> services =
        specs(
                data.usersNeedingData(record).stream()
                    .filter(user -> user.slot() != SlotUse.GLOBAL)
                    .toList())
            .stream()
            .flatMap(ExpectedVolumes::expectedService)
            .toList();
    return Optional.of(
            new ExpectedVolume(
                record.name(),
                record.content().id(),
                CopyState.FILLED,
                services,
                false,
                false,
                false,
                ExpectedVolume.Sharing.OPEN))
        // FILLED: has files
        .filter(_ -> !services.isEmpty() && record.state() == CopyState.FILLED);
  }

  /** Returns, by node, the volumes without a record there that a prune or a script may affect. */
  public Map<NodeId, List<ExpectedVolume>> unrecorded() {
    Map<NodeId, List<ExpectedVolume>> all = new HashMap<>();
    data.declaredVolumes() // named in a label, but not used yet
        .forEach(
            (node, names) ->
                names.forEach(
                    name ->
                        all.computeIfAbsent(node, _ -> new ArrayList<>())
                            .add(
                                ExpectedVolume.unused(name, ExpectedVolume.Sharing.OPEN)
                                    .withPruneProtection())));
    for (VolumeRecord record : data.all()) {
      data.currentUsers(record).stream()
          .flatMap(user -> data.home(user).stream())
          .flatMap(home -> home.movedFrom().stream())
          .distinct()
          .forEach(
              formerNode ->
                  forOtherNode(record)
                      .ifPresent(
                          volume ->
                              all.computeIfAbsent(new NodeId(formerNode), _ -> new ArrayList<>())
                                  .add(volume)));
    }
    return all;
  }

  private boolean isClaimed(NodeId node, String volume) {
    return data.view().shared().moves().pendingMoveOf(node, volume).isPresent();
  }

  /**
   * Whether a prune must spare the volume for this user. A current copy is spared if the service's
   * current or previous spec mounts it. An old copy is spared if the slot has lost data, or if its
   * current copy is not known to have files.
   */
  private boolean isSpared(VolumeRecord record, SlotUse user) {
    Service service = data.service(user.service()).orElse(null);
    if (service == null
        || DataPolicy.of(service.spec()) instanceof DataPolicy.MoveFreely
        || !data.view().hasAdopted(Default.SPARED_VOLUMES)) { // an older swarm must opt in
      return false;
    }
    if (data.isCurrentCopy(record, user)) {
      return data.needsData(user) || LocalData.mounts(service.previousSpec(), user);
    }
    return user.loss() == SlotUse.Loss.ACCEPTED // an operator let it go on without this copy
        || data.hasUnresolvedLoss(user)
        || (data.needsData(user)
            && data.currentCopy(record, user)
                .filter(current -> current.state() == CopyState.FILLED)
                .flatMap(current -> data.view().node(data.currentNode(current.host())))
                .filter(node -> node.value().isReady())
                .isEmpty());
  }

  /**
   * Decides who may run the same program on a volume at once: anyone (OPEN), anyone but with a
   * report (WATCHED), only tasks (TASKS), or only different slots of one stack (STACK).
   */
  private ExpectedVolume.Sharing sharing(List<ServiceSpec> users) {
    if (users.stream().anyMatch(DataPolicy::allowsSharing)) {
      return ExpectedVolume.Sharing.OPEN;
    }
    if (!data.view().hasAdopted(Default.ONE_WRITER)) { // an older swarm must opt in
      return ExpectedVolume.Sharing.WATCHED;
    }
    return users.stream()
            .anyMatch(spec -> DataPolicy.isExplicitlyNever(spec, data.view().defaultDataPolicy()))
        ? ExpectedVolume.Sharing.STACK
        : ExpectedVolume.Sharing.TASKS;
  }

  private List<ServiceSpec> specs(List<SlotUse> users) {
    return users.stream()
        .map(SlotUse::service)
        .distinct()
        .flatMap(name -> data.service(name).stream())
        .map(Service::spec)
        .toList();
  }

  private static Stream<ExpectedVolume.Service> expectedService(ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::containerSpec).stream()
        .map(
            container ->
                new ExpectedVolume.Service(String.valueOf(spec.name()), Program.of(container)));
  }
}
