package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.Topology;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.TaskVolume;
import io.skep.model.volume.VolumeInfo;
import io.skep.state.Volumes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the nodes on which a task can get a cluster (CSI) volume for each of its mounts. Uses by
 * tasks that will have stopped before it starts are {@code ignored}. A slot is a service replica.
 */
record VolumeFilter(
    VolumeUses uses, Task task, List<ClusterMount> mounts, Predicate<VolumeUses.Use> ignored)
    implements Filter {
  private static final int MAX_REASONS = 2;

  /** The volumes for a task on a node, or, if {@code refusal} is not null, why it gets none. */
  record Choice(List<TaskVolume> volumes, @Nullable String refusal) {}

  /** Creates a filter that ignores the task's predecessor, as the two never run together. */
  static VolumeFilter of(VolumeUses uses, Task task) {
    return new VolumeFilter(
        uses,
        task,
        ClusterMount.of(task.spec()),
        use ->
            use.id().equals(task.replaces()) || (use.isInSlotOf(task) && !use.task().isRunnable()));
  }

  /** Returns the filter as it would be if the other tasks of the slot had stopped. */
  VolumeFilter ignoringOwnSlot() {
    return new VolumeFilter(uses, task, mounts, use -> use.isInSlotOf(task));
  }

  @Override
  public String name() {
    return "cluster volumes";
  }

  @Override
  public boolean isRelevant() { // to the group of like tasks being scheduled
    return !mounts.isEmpty();
  }

  @Override
  public boolean check(NodeInfo node) {
    return choose(node).refusal() == null;
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("cannot fulfill requested CSI volume mounts", nodes);
  }

  @Override
  public String explain(NodeInfo node) {
    return Objects.requireNonNullElse(choose(node).refusal(), "");
  }

  /** Returns the detailed reasons for refusing these nodes, to be appended to Swarm's message. */
  String reasons(Stream<NodeInfo> nodes) {
    String all =
        nodes
            .flatMap(node -> Stream.ofNullable(choose(node).refusal()))
            .distinct()
            .limit(MAX_REASONS)
            .collect(Collectors.joining("; "));
    return all.isEmpty() ? "" : ": " + all;
  }

  Choice choose(NodeInfo node) {
    List<TaskVolume> chosen = new ArrayList<>();
    Set<VolumeId> taken = new HashSet<>();
    for (ClusterMount mount : mounts) {
      List<VolumeId> candidates = VolumeGroupCandidates.of(uses, task, mount, taken);
      Optional<VolumeId> fit =
          candidates.stream().filter(id -> refusal(id, mount, node, taken).isEmpty()).findFirst();
      if (fit.isEmpty()) {
        return new Choice(
            List.of(),
            candidates.isEmpty()
                ? noCandidateMessage(mount)
                : mount
                        .group()
                        .filter(_ -> candidates.size() > 1)
                        .map(this::groupFullPrefix)
                        .orElse("")
                    + refusal(candidates.getFirst(), mount, node, taken).orElseThrow());
      }
      chosen.add(new TaskVolume(fit.get(), mount.source(), mount.target()));
      taken.add(fit.get());
    }
    return new Choice(chosen, null);
  }

  private String groupFullPrefix(String group) {
    return "no volume of group " + group + " is free; for example, ";
  }

  /** Whether a chosen single-node volume is already attached to this node. */
  boolean hasVolumeAttached(NodeInfo node) {
    return choose(node).volumes().stream()
        .map(each -> volume(each.id()))
        .anyMatch(
            volume ->
                volume.mode().attachesToOneNode()
                    && volume.attachmentOn(node.id()).filter(Attachment::acceptsTasks).isPresent());
  }

  private Volume volume(VolumeId id) {
    return uses.view().shared().volumes().get(id).orElseThrow();
  }

  private String noCandidateMessage(ClusterMount mount) {
    Volumes volumes = uses.view().shared().volumes();
    return volumes.selectedBy(mount).isEmpty()
        ? Volumes.notFoundMessage(uses.view(), mount)
            + (task.serviceLabels().containsKey(StackSpec.NAMESPACE)
                ? " (docker stack deploy creates none)"
                : "")
        : "all volumes of group " + mount.group().orElse("") + " belong to other slots";
  }

  private Optional<String> refusal(
      VolumeId id, ClusterMount mount, NodeInfo node, Set<VolumeId> taken) {
    Volume volume = volume(id);
    return volume
        .whyUnavailable()
        .or(() -> accessConflict(volume, mount))
        .or(() -> nodeConflict(id, volume, node, taken))
        .or(() -> inUse(id, volume, mount, node))
        .map(why -> "volume " + volume.name() + " " + why);
  }

  private static Optional<String> accessConflict(Volume volume, ClusterMount mount) {
    return mount.writes() && volume.mode().forbidsWrites()
        ? Optional.of("has sharing readonly, and the mount " + mount.target() + " is not read-only")
        : Optional.empty();
  }

  private Optional<String> nodeConflict(
      VolumeId id, Volume volume, NodeInfo node, Set<VolumeId> taken) {
    String name = volume.spec().driver();
    CsiInfo driver = node.node().driver(name).orElse(null);
    VolumeInfo info = Objects.requireNonNull(volume.info(), "it is available");
    if (driver == null) {
      return Optional.of("needs driver %s, which %s lacks".formatted(name, hostname(node.id())));
    }
    if (!info.isAccessibleFrom(driver.accessibleTopology())) {
      return Optional.of(
          "is accessible only from "
              + info.accessibleTopology().stream()
                  .map(Topology::format)
                  .collect(Collectors.joining(" or ")));
    }
    long maxVolumes = driver.maxVolumesPerNode();
    return maxVolumes > 0 && volumeCount(name, id, node.id(), taken) > maxVolumes
        ? Optional.of(
            "would exceed the %d that its driver allows on %s"
                .formatted(maxVolumes, hostname(node.id())))
        : Optional.empty();
  }

  private long volumeCount(String driver, VolumeId id, NodeId node, Set<VolumeId> taken) {
    return Stream.of(uses.on(node), taken, Set.of(id))
        .flatMap(Set::stream)
        .distinct()
        .flatMap(each -> uses.view().shared().volumes().get(each).stream())
        .filter(each -> CsiInfo.sameDriver(each.spec().driver(), driver))
        .count();
  }

  private Optional<String> inUse(VolumeId id, Volume volume, ClusterMount mount, NodeInfo node) {
    AccessMode mode = volume.mode();
    // No use can conflict if the volume may be on many nodes, and be shared even with a writer.
    if (!mode.attachesToOneNode() && mode.allowsSharing(mount.writes(), true)) {
      return Optional.empty();
    }
    String why = null;
    for (VolumeUses.Use use : uses.of(id)) {
      boolean clashes = !mode.allowsSharing(mount.writes(), use.writes());
      boolean elsewhere =
          mode.attachesToOneNode() && !use.node().equals(node.id()) && !willYield(use, node);
      if ((clashes || elsewhere) && !ignored.test(use)) {
        why =
            "is in use by %s on %s (%s)"
                .formatted(
                    use.task().slotName(),
                    hostname(use.node()),
                    clashes ? "sharing " + mode.sharing() : "scope single");
        // Name the task's own predecessor only if no other task blocks it.
        if (!use.isInSlotOf(task)) {
          break;
        }
      }
    }
    return Optional.ofNullable(why);
  }

  /** Whether the using task must leave its node, or can follow the volume to the target node. */
  private boolean willYield(VolumeUses.Use use, NodeInfo target) {
    return VolumeYielding.mustLeave(uses.view(), use.task(), task, use.node())
        || (VolumeYielding.mayFollow(uses.view(), use.task(), task, use.node(), target.id())
            && FilterPipeline.of(VolumeYielding.replacement(uses.view(), use.task()).orElseThrow())
                .fits(target));
  }

  private String hostname(NodeId node) {
    return uses.view()
        .node(node)
        .map(each -> NodeFacts.forConstraints(node, each.value()).hostname())
        .orElse(node.value());
  }
}
