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
 * space), then passes the responses to {@link #entries}. Not thread-safe.
 */
public final class MovePlan {
  /** How many suitable nodes per group are asked for their free space. */
  private static final int ASKED = 8;

  private static final int NAMED = 5;

  /**
   * The plan for one group.
   *
   * @param slots the slot names to show to users
   * @param paths the host paths that the tasks mount, which are not copied
   * @param part the volumes and their target; null if the group cannot move
   * @param refusal why the group cannot move; empty if it can
   * @param sizes the size of each volume in bytes
   * @param free the bytes that remain free on the target after the move
   * @param replaces the volumes of which the target has an old copy, which the move renames
   */
  public record Entry(
      List<String> slots,
      List<String> paths,
      @Nullable Part part,
      String refusal,
      Map<String, Long> sizes,
      long free,
      List<String> replaces) {}

  private final SwarmView view;
  private final NodeId from;
  private final List<DataGroup> groups;
  private final @Nullable NodeId wanted;
  private final boolean leavesPaths;
  private final MoveTargets targets;
  private final Map<NodeId, Long> bytes = new HashMap<>();
  private final Map<NodeId, Long> files = new HashMap<>();

  /**
   * Creates a planner for groups on the node {@code from}.
   *
   * @param wanted the target that the user chose; null for any node
   * @param leavesPaths whether slots may move although they mount host paths, which stay behind
   */
  public MovePlan(
      SwarmView view,
      NodeId from,
      List<DataGroup> groups,
      @Nullable NodeId wanted,
      boolean leavesPaths) {
    this.leavesPaths = leavesPaths;
    this.view = view;
    this.from = from;
    this.groups = List.copyOf(groups);
    this.wanted = wanted;
    this.targets = new MoveTargets(view);
  }

  /** Returns the volumes that the surveys must cover. */
  public List<String> volumes() {
    return groups.stream().flatMap(group -> group.volumes().stream()).distinct().sorted().toList();
  }

  /** Returns the host paths whose existence the candidates must check. */
  public List<String> paths() {
    return groups.stream().flatMap(group -> group.paths(view).stream()).distinct().toList();
  }

  /** Returns the possible target nodes to survey. */
  public Set<NodeId> candidates() {
    return groups.stream()
        .flatMap(group -> others().filter(node -> unfit(group, node).isEmpty()).limit(ASKED))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<NodeId> others() {
    return targets.byLoad().stream()
        .filter(node -> wanted == null ? !node.equals(from) : node.equals(wanted));
  }

  /**
   * Returns the plan for each group.
   *
   * @param surveys each node's response; a survey with an obstacle if the node did not respond
   * @param paths the host paths that exist on each candidate
   */
  public List<Entry> entries(Map<NodeId, VolumeSurvey> surveys, Map<NodeId, List<String>> paths) {
    return groups.stream().map(group -> entry(group, surveys, paths)).toList();
  }

  private Entry entry(
      DataGroup group, Map<NodeId, VolumeSurvey> surveys, Map<NodeId, List<String>> paths) {
    VolumeSurvey source = Objects.requireNonNull(surveys.get(from));
    Map<String, Long> sizes = new TreeMap<>();
    group
        .volumes()
        .forEach(name -> source.volume(name).ifPresent(it -> sizes.put(name, it.bytes())));
    Optional<String> held = tie(group).or(() -> obstacle(group, group.written(), source));
    if (held.isPresent()) {
      return refused(group, held.get(), sizes);
    }
    List<String> reasons = new ArrayList<>();
    for (NodeId node : others().toList()) {
      VolumeSurvey target = surveys.get(node);
      Optional<String> refusal = unfit(group, node);
      if (refusal.isEmpty() && target != null) {
        List<Use> uses = lacking(group, source, target);
        Part part = new Part(host(node), uses, sum(source, uses, VolumeSurvey.Volume::bytes));
        refusal =
            obstacle(group, part.volumes(), source)
                .or(() -> against(part, source, target))
                .or(
                    () ->
                        group.paths(view).stream()
                            .filter(path -> !paths.getOrDefault(node, List.of()).contains(path))
                            .findFirst()
                            .map(path -> "it lacks the path " + path));
        if (refusal.isEmpty()) {
          targets.take(node, DataGroup.movers(view, uses));
          files.merge(node, sum(source, uses, VolumeSurvey.Volume::files), Long::sum);
          sizes.keySet().retainAll(part.volumes());
          long free = target.freeBytes() - bytes.merge(node, part.bytes(), Long::sum);
          return new Entry(
              DataGroup.shown(view, uses),
              group.paths(view),
              part,
              "",
              sizes,
              free,
              part.volumes().stream().filter(name -> !isEmpty(target, name)).toList());
        }
      }
      refusal.ifPresent(why -> reasons.add(host(node).hostname() + ": " + why));
    }
    String why = String.join("; ", reasons.subList(0, Math.min(reasons.size(), NAMED)));
    return refused(
        group, why.isEmpty() ? "there is no other node" : "no node fits (" + why + ")", sizes);
  }

  private Entry refused(DataGroup group, String why, Map<String, Long> sizes) {
    return new Entry(
        DataGroup.shown(view, group.uses()), group.paths(view), null, why, sizes, 0, List.of());
  }

  private Optional<String> tie(DataGroup group) {
    boolean hasVolumes = !group.volumes().isEmpty();
    return group.uses().stream()
        .filter(use -> use.hasPath() && !(leavesPaths && hasVolumes))
        .findFirst()
        .map(
            use ->
                "%s is tied to %s on its host, and only volumes are copied"
                        .formatted(use.slotName(), use.volume())
                    + (hasVolumes
                        ? "; put it on the new node yourself, and add --leave-paths"
                        : ""));
  }

  /**
   * Returns what to copy: all written volumes, and each read-only volume that has files on the
   * source and none on the target.
   */
  private static List<Use> lacking(DataGroup group, VolumeSurvey source, VolumeSurvey target) {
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

  /** Returns why these volumes of a group cannot leave their node. */
  private Optional<String> obstacle(
      DataGroup group, Collection<String> volumes, VolumeSurvey source) {
    String there = host(from).hostname();
    return Optional.of(group.obstacle())
        .filter(why -> !why.isEmpty())
        .or(
            () ->
                Optional.of(source.obstacle())
                    .filter(why -> !why.isEmpty())
                    .map(why -> there + ": " + why))
        .or(() -> claimed(from, volumes))
        .or(
            () ->
                MoveObstacles.ofSource(
                    view,
                    from,
                    source,
                    volumes,
                    task -> group.has(task.serviceName(), task.slot())));
  }

  private Optional<String> claimed(NodeId node, Collection<String> volumes) {
    return volumes.stream()
        .sorted()
        .flatMap(
            volume ->
                view.shared().moves().claiming(node, volume).stream()
                    .map(move -> "volume " + volume + " is part of the move " + move))
        .findFirst();
  }

  /** Returns why a node cannot take a group, judged from the swarm state alone. */
  private Optional<String> unfit(DataGroup group, NodeId node) {
    return node.equals(from)
        ? Optional.of("the data are there already")
        : targets
            .refusal(node, DataGroup.movers(view, group.uses()))
            .or(() -> claimed(node, group.written()))
            .or(() -> MoveObstacles.ofHomes(view, node, group.written()));
  }

  private Optional<String> against(Part part, VolumeSurvey source, VolumeSurvey target) {
    NodeId node = part.to().id();
    long free = target.freeBytes() - bytes.getOrDefault(node, 0L);
    long inodes = sum(source, part.uses(), VolumeSurvey.Volume::files);
    Optional<String> refusal =
        claimed(node, part.volumes()).or(() -> MoveObstacles.ofTarget(view, part, target));
    if (refusal.isEmpty() && part.bytes() > free) {
      return Optional.of(
          "it has room for %s of %s"
              .formatted(Sizes.text(Math.max(0, free)), Sizes.text(part.bytes())));
    }
    return refusal.isEmpty() && inodes > target.freeFiles() - files.getOrDefault(node, 0L)
        ? Optional.of("it has no room for " + inodes + " more files")
        : refusal;
  }

  /** Returns the node's ID, hostname and address. */
  public Host host(NodeId node) {
    return Moves.host(node, view.node(node).orElseThrow().value());
  }
}
