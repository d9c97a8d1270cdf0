package io.skep.orchestrator.move;

import io.skep.entity.move.MoveSpec.Host;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.move.MoveSpec.Use;
import io.skep.model.NodeId;
import io.skep.model.display.Sizes;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.scheduler.MoveTargets;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a target node for each group of local volumes that is to leave a node. The caller first
 * asks the source node and the {@link #candidates} for surveys (reports on their volumes and free
 * space), then passes the responses to {@link #entries}. A {@link Use} is one slot's (replica's)
 * mount of a volume or host path. An obstacle is a reason to refuse, or empty. Not thread-safe.
 */
public final class MovePlan {
  /** How many suitable nodes per group are asked for their free space. */
  private static final int MAX_CANDIDATES = 8;

  private static final int MAX_NODES_IN_REFUSAL = 5;

  /**
   * The plan for one group of slots that share volumes.
   *
   * @param paths the host paths that the tasks mount, which are not copied
   * @param part the volumes and their target; null if the group cannot move
   * @param refusal why the group cannot move; empty if it can
   * @param sizes the size of each volume in bytes
   * @param freeBytes the bytes that remain free on the target after the move
   * @param replaces the volumes of which the target has an old copy, which the move renames
   */
  public record Entry(
      List<String> slots,
      List<String> paths,
      @Nullable Part part,
      String refusal,
      Map<String, Long> sizes,
      long freeBytes,
      List<String> replaces) {}

  private final SwarmView view;
  private final NodeId from;
  private final List<DataGroup> groups;
  private final @Nullable NodeId requestedTarget; // Chosen by the user; null for any.

  /** Whether slots may move although they mount host paths, which stay behind. */
  private final boolean leaveHostPaths;

  private final MoveTargets targets;
  private final Map<NodeId, Long> plannedBytes = new HashMap<>();
  private final Map<NodeId, Long> plannedFiles = new HashMap<>();

  public MovePlan(
      SwarmView view,
      NodeId from,
      List<DataGroup> groups,
      @Nullable NodeId requestedTarget,
      boolean leaveHostPaths) {
    this.leaveHostPaths = leaveHostPaths;
    this.view = view;
    this.from = from;
    this.groups = List.copyOf(groups);
    this.requestedTarget = requestedTarget;
    this.targets = new MoveTargets(view);
  }

  /** Returns the volumes that the surveys must cover. */
  public List<String> volumes() {
    return groups.stream().flatMap(group -> group.volumes().stream()).distinct().sorted().toList();
  }

  /** Returns the host paths whose existence the candidates must check. */
  public List<String> paths() {
    return groups.stream().flatMap(group -> group.hostPaths(view).stream()).distinct().toList();
  }

  public Set<NodeId> candidates() {
    return groups.stream()
        .flatMap(
            group ->
                targetNodes()
                    .filter(node -> placementObstacle(group, node).isEmpty())
                    .limit(MAX_CANDIDATES))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<NodeId> targetNodes() {
    return targets.byFewestTasks().stream()
        .filter(
            node -> requestedTarget == null ? !node.equals(from) : node.equals(requestedTarget));
  }

  /**
   * Plans each group, from each node's survey (with an obstacle if the node did not respond) and
   * from the host paths that exist on each candidate.
   */
  public List<Entry> entries(Map<NodeId, VolumeSurvey> surveys, Map<NodeId, List<String>> paths) {
    return groups.stream().map(group -> entry(group, surveys, paths)).toList();
  }

  /** Takes the first node that fits, and reserves its resources and disk space for this group. */
  private Entry entry(
      DataGroup group, Map<NodeId, VolumeSurvey> surveys, Map<NodeId, List<String>> paths) {
    VolumeSurvey source = Objects.requireNonNull(surveys.get(from));
    Map<String, Long> sizes = new TreeMap<>();
    group
        .volumes()
        .forEach(name -> source.volume(name).ifPresent(it -> sizes.put(name, it.bytes())));
    Optional<String> blocker =
        hostPathObstacle(group).or(() -> sourceObstacle(group, group.written(), source));
    if (blocker.isPresent()) {
      return refused(group, blocker.get(), sizes);
    }
    List<String> reasons = new ArrayList<>();
    for (NodeId node : targetNodes().toList()) {
      VolumeSurvey target = surveys.get(node);
      Optional<String> refusal = placementObstacle(group, node);
      if (refusal.isEmpty() && target != null) {
        List<Use> uses = usesToCopy(group, source, target);
        Part part = new Part(host(node), uses, sum(source, uses, VolumeSurvey.Volume::bytes));
        refusal =
            sourceObstacle(group, part.volumes(), source)
                .or(() -> targetObstacle(part, source, target))
                .or(
                    () ->
                        group.hostPaths(view).stream()
                            .filter(path -> !paths.getOrDefault(node, List.of()).contains(path))
                            .findFirst()
                            .map(path -> "it lacks the path " + path));
        if (refusal.isEmpty()) {
          targets.reserve(node, DataGroup.movingSlots(view, uses));
          plannedFiles.merge(node, sum(source, uses, VolumeSurvey.Volume::files), Long::sum);
          sizes.keySet().retainAll(part.volumes());
          long free = target.freeBytes() - plannedBytes.merge(node, part.bytes(), Long::sum);
          return new Entry(
              DataGroup.displayedSlots(view, uses),
              group.hostPaths(view),
              part,
              "",
              sizes,
              free,
              part.volumes().stream().filter(name -> !isEmpty(target, name)).toList());
        }
      }
      refusal.ifPresent(why -> reasons.add(host(node).hostname() + ": " + why));
    }
    String why =
        String.join("; ", reasons.subList(0, Math.min(reasons.size(), MAX_NODES_IN_REFUSAL)));
    return refused(
        group, why.isEmpty() ? "there is no other node" : "no node fits (" + why + ")", sizes);
  }

  private Entry refused(DataGroup group, String why, Map<String, Long> sizes) {
    return new Entry(
        DataGroup.displayedSlots(view, group.uses()),
        group.hostPaths(view),
        null,
        why,
        sizes,
        0,
        List.of());
  }

  private Optional<String> hostPathObstacle(DataGroup group) {
    boolean hasVolumes = !group.volumes().isEmpty();
    return group.uses().stream()
        .filter(use -> use.hasHostPath() && !(leaveHostPaths && hasVolumes))
        .findFirst()
        .map(
            use ->
                "%s is tied to %s on its host, and only volumes are copied"
                        .formatted(use.slotName(), use.volume())
                    + (hasVolumes
                        ? "; put it on the new node yourself, and add --leave-paths"
                        : ""));
  }

  /** Selects the volumes that tasks write to, and read-only ones that only the source has. */
  private static List<Use> usesToCopy(DataGroup group, VolumeSurvey source, VolumeSurvey target) {
    return group.uses().stream()
        .filter(
            use ->
                group.written().contains(use.volume())
                    || (isEmpty(target, use.volume())
                        && source
                            .volume(use.volume())
                            .filter(it -> !it.empty() && it.obstacle().isEmpty())
                            .isPresent()))
        .toList();
  }

  private static boolean isEmpty(VolumeSurvey survey, String volume) {
    return survey.volume(volume).map(VolumeSurvey.Volume::empty).orElse(true);
  }

  private static long sum(
      VolumeSurvey survey, List<Use> uses, ToLongFunction<VolumeSurvey.Volume> size) {
    return uses.stream()
        .map(Use::volume)
        .distinct()
        .flatMap(name -> survey.volume(name).stream())
        .mapToLong(size)
        .sum();
  }

  private Optional<String> sourceObstacle(
      DataGroup group, Collection<String> volumes, VolumeSurvey source) {
    String hostname = host(from).hostname();
    return Optional.of(group.obstacle())
        .filter(why -> !why.isEmpty())
        .or(
            () ->
                Optional.of(source.obstacle())
                    .filter(why -> !why.isEmpty())
                    .map(why -> hostname + ": " + why))
        .or(() -> conflictingMove(from, volumes))
        .or(
            () ->
                MoveObstacles.ofSource(
                    view,
                    from,
                    source,
                    volumes,
                    task -> group.hasSlot(task.serviceName(), task.slot())));
  }

  private Optional<String> conflictingMove(NodeId node, Collection<String> volumes) {
    return volumes.stream()
        .sorted()
        .flatMap(
            volume ->
                view.shared().moves().pendingMoveOf(node, volume).stream()
                    .map(move -> "volume " + volume + " is part of the move " + move))
        .findFirst();
  }

  /** Returns why a node cannot take a group, judged from the swarm state alone. */
  private Optional<String> placementObstacle(DataGroup group, NodeId node) {
    return node.equals(from)
        ? Optional.of("the data are there already")
        : targets
            .refusal(node, DataGroup.movingSlots(view, group.uses()))
            .or(() -> conflictingMove(node, group.written()))
            .or(() -> MoveObstacles.nameConflict(view, node, group.written()));
  }

  private Optional<String> targetObstacle(Part part, VolumeSurvey source, VolumeSurvey target) {
    NodeId node = part.to().id();
    long free = target.freeBytes() - plannedBytes.getOrDefault(node, 0L);
    long inodes = sum(source, part.uses(), VolumeSurvey.Volume::files);
    Optional<String> refusal =
        conflictingMove(node, part.volumes()).or(() -> MoveObstacles.ofTarget(view, part, target));
    if (refusal.isEmpty() && part.bytes() > free) {
      return Optional.of(
          "it has room for %s of %s"
              .formatted(Sizes.text(Math.max(0, free)), Sizes.text(part.bytes())));
    }
    return refusal.isEmpty() && inodes > target.freeFiles() - plannedFiles.getOrDefault(node, 0L)
        ? Optional.of("it has too little free space for " + inodes + " more files")
        : refusal;
  }

  public Host host(NodeId node) {
    return Moves.host(node, view.node(node).orElseThrow().value());
  }
}
