package io.skep.orchestrator.data;

import io.skep.model.Default;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.data.CopyState;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateOrder;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.orchestrator.Eligibility;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warns of specs that may lose the data of local volumes, for plans and {@code skep doctor}. A slot
 * is one replica; its home is the node with its current data. A record describes one volume on one
 * host: its users are the slots that have mounted it, its owner is the labels of the service that
 * used it last. The data policy says when a slot may start elsewhere without its data: {@code
 * Never}, {@code After} a timeout, or at any time ({@code MoveFreely}).
 */
public final class DataRisks {
  private DataRisks() {}

  /** Whether a lone replica with a local volume may start elsewhere, under the default policy. */
  public static boolean wouldStartEmpty(SwarmView view, ServiceSpec spec) {
    return spec.replicas().filter(count -> count == 1).isPresent()
        && !volumes(view, spec).isEmpty()
        && DataPolicy.declared(spec).isEmpty()
        && view.dataPolicy(spec) instanceof DataPolicy.After;
  }

  public static String emptyStartWarning(SwarmView view, String services) {
    return "%s would start with an empty volume if its node is drained, or down for %s; label it %s=never, or set that for the swarm with: skep data policy never"
        .formatted(services, DataPolicy.labelValue(view.defaultDataPolicy()), DataPolicy.LABEL);
  }

  /**
   * Returns the warnings for an update without a dry run, given the view before it: it leaves a
   * volume behind, or drops the data policy {@code never} for a default that allows an empty start.
   */
  public static List<String> dataLossWarnings(SwarmView view, ServiceSpec old, ServiceSpec next) {
    String name = String.valueOf(next.name());
    List<String> warnings = new ArrayList<>(anonymousVolumeWarnings(view, name, next));
    warnings.addAll(constraintWarnings(view, old, next));
    if (view.dataPolicy(old) instanceof DataPolicy.Never && wouldStartEmpty(view, next)) {
      warnings.add(emptyStartWarning(view, name));
    }
    return warnings;
  }

  /** Warns if new constraints exclude a volume's node, or let the slot leave a drained node. */
  private static List<String> constraintWarnings(
      SwarmView view, ServiceSpec old, ServiceSpec next) {
    Placement placement = placement(next);
    if (Objects.equals(placement(old), placement)
        || next.isGlobal()
        || !(view.dataPolicy(next) instanceof DataPolicy.After)) {
      return List.of();
    }
    LocalData data = new LocalData(view);
    String name = String.valueOf(next.name());
    return data.nonEmptyVolumes(name, (_, _) -> true)
        .filter(
            record -> {
              NodeId id = data.currentNode(record.host());
              return view.node(id)
                  .filter(
                      node ->
                          !node.value().isDrained()
                              && Eligibility.meetsConstraints(id, node.value(), placement))
                  .isEmpty();
            })
        .map(
            record ->
                "%s cannot run on %s, and starts without its volume %s once another node suits it; see skep why %s"
                    .formatted(name, record.host().hostname(), record.name(), name))
        .toList();
  }

  private static @Nullable Placement placement(ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::placement).orElse(null);
  }

  public static List<String> planWarnings(SwarmView view, ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    if (wouldStartEmpty(view, spec)) {
      warnings.add(emptyStartWarning(view, String.valueOf(spec.name())));
    }
    LocalData data = new LocalData(view);
    data.recordsOf(String.valueOf(spec.name())).stream()
        .filter(record -> record.state().isLost() && !data.usersNeedingData(record).isEmpty())
        .forEach(
            record ->
                warnings.add(
                    "%s lacks its data: volume %s on %s %s"
                        .formatted(
                            spec.name(),
                            record.name(),
                            record.host().hostname(),
                            record.state().describe(record.content().movedTo()))));
    warnings.addAll(anonymousVolumeWarnings(view, String.valueOf(spec.name()), spec));
    warnings.addAll(staleSlotWarnings(data, spec));
    boolean startsFirst =
        Stream.of(spec.updateConfig(), spec.rollbackConfig())
            .anyMatch(it -> it != null && UpdateOrder.START_FIRST.is(it.order()));
    List<String> volumes = volumes(view, spec);
    if (startsFirst
        && !volumes.isEmpty()
        && !DataPolicy.allowsSharing(spec)
        && !spec.runsToCompletion()) {
      warnings.add(
          // In a swarm that has the default ONE_WRITER, a second writer waits for the first.
          view.hasAdopted(Default.ONE_WRITER)
                  && DataPolicy.isExplicitlyNever(spec, view.defaultDataPolicy())
              ? "%s: the old task stops first despite start-first, as it writes to the volume %s under %s=never"
                  .formatted(spec.name(), volumes.getFirst(), DataPolicy.LABEL)
              : "%s: with start-first, two tasks run the same program on the volume %s; a database would ruin its files, so use stop-first for one"
                  .formatted(spec.name(), volumes.getFirst()));
    }
    return warnings;
  }

  /** Warns that a new service may reuse the data of a replica that was scaled away long ago. */
  private static List<String> staleSlotWarnings(LocalData data, ServiceSpec spec) {
    String name = String.valueOf(spec.name());
    long replicas = spec.replicas().orElse(0L);
    Map<Long, SlotData> slots = new TreeMap<>(data.view().shared().homes().of(name));
    if (data.service(name).isPresent()
        || DataPolicy.of(spec) instanceof DataPolicy.MoveFreely
        || LongStream.rangeClosed(1, replicas).allMatch(slots::containsKey)) {
      return List.of();
    }
    return slots.entrySet().stream()
        .filter(slot -> slot.getKey() > replicas)
        .flatMap(
            slot ->
                slot.getValue().homesOf(volumes(data.view(), spec)).stream()
                    .limit(1)
                    .map(
                        home ->
                            "%s may start with the data of its former replica %d, in volume %s on %s; remove that volume to start afresh"
                                .formatted(name, slot.getKey(), home.volume(), home.hostname())))
        .limit(replicas)
        .toList();
  }

  /** Warns of anonymous volumes with files that the next spec (null: a removal) leaves behind. */
  public static List<String> anonymousVolumeWarnings(
      SwarmView view, String service, @Nullable ServiceSpec next) {
    LocalData data = new LocalData(view);
    return data.retainedVolumes().nonEmptyVolumes(service).stream()
        .filter(record -> !isShadowed(record, data.service(service).orElseThrow().spec()))
        .filter(
            record ->
                next == null
                    || !AnonymousVolumes.areRetained(next.labels())
                    || isShadowed(record, next))
        .map(
            record ->
                "%s leaves the anonymous volume %s behind on %s; it is not deleted"
                    .formatted(service, record.name(), record.host().hostname()))
        .toList();
  }

  /** Whether the spec has a named mount at the path of the anonymous volume. */
  private static boolean isShadowed(VolumeRecord record, ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .orElse(List.of())
        .stream()
        .filter(mount -> !mount.mountsAnonymousVolume())
        .map(mount -> AnonymousVolumes.normalizeTarget(mount.target()))
        .anyMatch(
            target ->
                record.users().stream()
                    .anyMatch(
                        user ->
                            record
                                    .name()
                                    .equals(
                                        AnonymousVolumes.volumeName(
                                            user.service(), record.owner(), user.slot(), target))
                                // Adopted: an existing volume that a label gives to a slot.
                                || AnonymousVolumes.listedInLabel(record.owner())
                                    .contains(
                                        new AnonymousVolumes.Adopted(
                                            user.slot(), target, record.name()))));
  }

  /**
   * Returns a warning if a volume has its files on exactly one node, and a slot that has not run
   * yet may start on another node, where it would get an empty volume of the same name.
   */
  public static Optional<String> emptyVolumeWarning(SwarmView view, ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    LocalData data = new LocalData(view);
    if (task == null || DataPolicy.of(spec) instanceof DataPolicy.MoveFreely) {
      return Optional.empty();
    }
    Map<Long, SlotData> slots = view.shared().homes().of(String.valueOf(spec.name()));
    boolean hasNewSlot = spec.replicas().orElse(0L) > slots.size();
    List<NodeId> labelledNodes =
        slots.values().stream()
            .flatMap(slot -> slot.homes().stream())
            .filter(SlotData.Home::isNamed) // only a label declares it; no task has used it
            .map(data::currentNode)
            .toList();
    List<SlotData.Home> homes =
        hasNewSlot || !labelledNodes.isEmpty() ? data.users().homesWithFiles(task) : List.of();
    // The risk: a label names another node than the home, or a new slot fits another node.
    return homes.stream()
        .filter(_ -> homes.size() == 1)
        .filter(
            home ->
                !hasNewSlot
                    ? !labelledNodes.contains(data.currentNode(home))
                    : view.nodes().entrySet().stream()
                        .anyMatch(
                            node ->
                                !node.getKey().equals(data.currentNode(home))
                                    && Eligibility.meetsConstraints(
                                        node.getKey(), node.getValue().value(), task.placement())))
        .findFirst()
        .map(
            home ->
                "volume %s has its files on %s; a task that starts on another node gets an empty one"
                    .formatted(home.volume(), home.hostname()));
  }

  /** Returns a warning if a volume has files that no task uses while its service runs elsewhere. */
  public static Optional<String> unusedCopyWarning(LocalData data, VolumeRecord record) {
    if (record.state() != CopyState.FILLED
        || !record.original().isEmpty() // A move renamed it.
        || data.usersNeedingData(record).stream()
            .anyMatch(user -> data.runnableTasks(record, user).findAny().isPresent())) {
      return Optional.empty();
    }
    return record.services().stream()
        .flatMap(service -> data.users().nonEmptyVolumeInUse(service).stream())
        .filter(current -> !current.equals(record))
        .findFirst()
        .map(
            current ->
                "volume %s on %s is not in use; %s runs with its data on %s"
                    .formatted(
                        record.name(),
                        record.host().hostname(),
                        data.usersNeedingData(current).getFirst().slotName(),
                        current.host().hostname()));
  }

  /** Returns the writable local volumes, and the anonymous ones that slots retain between tasks. */
  private static List<String> volumes(SwarmView view, ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    Stream<String> anonymous =
        new LocalData(view)
            .recordsOf(String.valueOf(spec.name())).stream()
                .filter(_ -> AnonymousVolumes.areRetained(spec.labels()))
                .filter(
                    record ->
                        record.users().stream()
                            .anyMatch(user -> user.source().equals(AnonymousVolumes.PLACEHOLDER)))
                .map(VolumeRecord::mountedName);
    return Stream.concat(
            task == null ? Stream.empty() : LocalVolumes.writable(task).stream(), anonymous)
        .toList();
  }
}
