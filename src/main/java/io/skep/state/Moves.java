package io.skep.state;

import io.skep.entity.move.Move;
import io.skep.entity.move.MoveDecider;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MoveSpec.Host;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.SlotData.Home;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The moves of local volumes between nodes: those in progress, and the latest that have ended. A
 * move consists of parts: groups of volumes that move together with the slots (service replicas)
 * that use them. A volume's home is the node with its current data. A view is the swarm's state.
 */
public record Moves(PMap<MoveId, Versioned<Move>> underWay, PMap<MoveId, Versioned<Move>> ended) {
  static final Moves NONE = new Moves(HashTreePMap.empty(), HashTreePMap.empty());

  private static final int MAX_ENDED = 100;

  public Optional<Versioned<Move>> get(MoveId id) {
    return Optional.ofNullable(underWay.getOrDefault(id, ended.get(id)));
  }

  public List<MoveId> newestFirst() {
    return Stream.concat(underWay.entrySet().stream(), ended.entrySet().stream())
        .sorted(Comparator.comparingLong(each -> -each.getValue().createdIndex()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the move in progress that has yet to change this volume on this node. */
  public Optional<MoveId> pendingMoveOf(NodeId node, String volume) {
    return underWay.entrySet().stream()
        .filter(each -> each.getValue().value().willChange(node, volume))
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder());
  }

  /**
   * Returns the move, started to drain the node, that this node update cancels. The node stays
   * active while its data move, so a request to make it active arrives as an unchanged spec.
   */
  public static Optional<MoveId> cancelledBy(SwarmView view, NodeId node, NodeSpec requestedSpec) {
    boolean requestsActive =
        view.node(node)
            .map(Versioned::value)
            .filter(it -> it.isActive() && it.spec().equals(requestedSpec))
            .isPresent();
    return view.shared().moves().underWay.entrySet().stream()
        .filter(each -> each.getValue().value().problem().isEmpty()) // Not aborted.
        .filter(each -> requestsActive && each.getValue().value().spec().drain() != null)
        .filter(each -> each.getValue().value().spec().from().id().equals(node))
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder());
  }

  /** Returns the move that currently requires the task's slot to be stopped. */
  public static Optional<Versioned<Move>> moveRequiringStop(SwarmView view, Task task) {
    return view.shared().moves().underWay.values().stream()
        .filter(entry -> entry.value().phase().stopsTasks())
        .filter(entry -> movesWithPart(view, entry.value(), entry.value().currentPart(), task))
        .min(Comparator.comparingLong(Versioned::createdIndex));
  }

  /** Returns the host to which the data of the task's slot have yet to move. */
  public static Optional<Host> dataDestination(SwarmView view, Task task) {
    return view.shared().moves().underWay.values().stream()
        .sorted(Comparator.comparingLong(Versioned::createdIndex))
        .map(Versioned::value)
        .flatMap(
            move ->
                move.remainingParts().stream()
                    .filter(part -> movesWithPart(view, move, part, task)))
        .map(Part::to)
        .findFirst();
  }

  /** Returns the nodes that the task must avoid, because a move makes their copy stale. */
  public static List<NodeId> excludedNodes(SwarmView view, Task task) {
    return view.shared().moves().underWay.values().stream()
        .map(Versioned::value)
        .flatMap(
            move ->
                move.staleCopies().stream()
                    .filter(
                        each ->
                            movesWithPart(view, move, each.part(), task)
                                || mountsVolumeOf(task, each.part())))
        .flatMap(each -> currentNode(view, each.host()).stream())
        .sorted()
        .toList();
  }

  public static boolean mountsVolumeOf(Task task, Part part) {
    return !Collections.disjoint(LocalVolumes.allDataSources(task.spec()), part.volumes());
  }

  /** Whether the task's slot moves with a part: as planned, or because it now shares a volume. */
  public static boolean movesWithPart(SwarmView view, Move move, Part part, Task task) {
    return part.uses().stream()
            .anyMatch(use -> use.slot() == task.slot() && use.service().equals(task.serviceName()))
        || view.shared().homes().of(task).homes().stream()
            .anyMatch(home -> isVolumeOfPart(home, move.spec().from(), part));
  }

  static boolean isVolumeOfPart(Home home, Host from, Part part) {
    return home.node().equals(from.id()) && part.volumes().contains(home.volume());
  }

  /** Returns the current node ID of a host, which changes if the host rejoins. */
  public static Optional<NodeId> currentNode(SwarmView view, Host host) {
    Optional<Node> recordedNode = view.node(host.id()).map(Versioned::value);
    return recordedNode.filter(node -> !node.isDown()).isPresent()
        ? Optional.of(host.id())
        : view.nodes().entrySet().stream()
            .filter(each -> !each.getValue().value().isDown())
            .filter(each -> host(host.id(), each.getValue().value()).equals(host))
            .map(Map.Entry::getKey)
            .min(Comparator.naturalOrder())
            .or(() -> recordedNode.map(_ -> host.id()));
  }

  public static Host host(NodeId id, Node node) {
    return new Host(
        id,
        Optional.ofNullable(node.description()).map(NodeDescription::hostname).orElse(id.value()),
        Objects.requireNonNullElse(node.status().address(), ""));
  }

  /** Applies a move event. {@code DataCopied} changes the desired state, as tasks must stop. */
  static SwarmView apply(SwarmView view, LoggedEvent logged, MoveEvent event) {
    Moves moves = view.shared().moves();
    MoveId id = new MoveId(logged.id());
    Versioned<Move> before = moves.get(id).orElse(null);
    Move after =
        new MoveDecider(id.value())
            .apply(before == null ? null : before.value(), event, logged.recorded().meta());
    Versioned<Move> entry =
        before == null
            ? Versioned.created(after, logged.index())
            : before.with(after, logged.index(), event instanceof MoveEvent.DataCopied);
    Moves next =
        after.phase().hasEnded()
            ? new Moves(moves.underWay.minus(id), trimEnded(moves.ended.plus(id, entry)))
            : new Moves(moves.underWay.plus(id, entry), moves.ended);
    SharedObjects shared = view.shared().withMoves(next);
    return view.withShared(
        logged.index(),
        event instanceof MoveEvent.DataMoved moved
            ? shared.withHomes(MovedHomes.afterMove(shared.homes(), after.spec(), moved.part()))
            : shared);
  }

  private static PMap<MoveId, Versioned<Move>> trimEnded(PMap<MoveId, Versioned<Move>> ended) {
    return ended.minusAll(
        ended.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> -each.getValue().index()))
            .skip(MAX_ENDED)
            .map(Map.Entry::getKey)
            .toList());
  }
}
