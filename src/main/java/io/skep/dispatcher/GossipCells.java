package io.skep.dispatcher;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.protocol.Frame;
import io.skep.state.NodeNumbers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Divides the nodes into cells, each with a gossip of its own, so that gossip costs a node the same
 * in a swarm of any size. The managers are in cell 0, whose gossip the leader sees itself. The
 * nodes of other cells tell it through their sessions whom they miss. Thread-safe.
 */
public final class GossipCells {
  /** The most workers in one cell. */
  public static final int SIZE = 32;

  private static final class Cell {
    final Map<NodeId, Frame.Neighbours> reports = new LinkedHashMap<>();
    @Nullable NodeId seed;
  }

  private final Map<Integer, Cell> cells = new HashMap<>();
  private final Map<NodeId, Integer> reporters = new HashMap<>();

  /** The reporters that miss somebody, which are few. */
  private final Map<NodeId, Frame.Neighbours> complaints = new HashMap<>();

  /**
   * Returns the cell of a node. It follows from the node's number, so all leaders agree on it. A
   * small swarm has only cell 0.
   */
  public static int of(SwarmView view, NodeId id) {
    Versioned<Node> node = view.nodes().get(id);
    if (view.nodes().size() <= SIZE
        || node == null
        || NodeRole.MANAGER.is(node.value().spec().role())) {
      return 0;
    }
    return view.shared()
        .nodeNumbers()
        .of(id)
        .map(number -> (number - 1) / SIZE)
        .orElse(ownCell(id));
  }

  /** Whether a report is about the node's present cell, and names a port of its own address. */
  static boolean fits(SwarmView view, NodeId id, Frame.Neighbours report) {
    String host = view.node(id).map(node -> node.value().status().address()).orElse("");
    return report.cell() != 0
        && report.cell() == of(view, id)
        && report.address().matches("\\[?" + Pattern.quote(host) + "]?:[1-9]\\d{0,4}")
        && Integer.parseInt(report.address().replaceFirst(".*:", "")) <= 65_535;
  }

  /** For the nodes beyond the last number. */
  private static int ownCell(NodeId id) {
    return NodeNumbers.LAST / SIZE + Math.floorMod(id.value().hashCode(), NodeNumbers.LAST);
  }

  /** Returns what a node of this cell must know. */
  synchronized Frame.Cell told(int number) {
    Cell cell = cells.get(number);
    Frame.Neighbours seed = cell == null ? null : cell.reports.get(cell.seed);
    return new Frame.Cell(number, seed == null ? null : seed.address());
  }

  /** Takes the report of a node, and returns the nodes that must be told their seed. */
  synchronized List<NodeId> heard(NodeId node, Frame.Neighbours report) {
    Integer former = reporters.get(node);
    List<NodeId> told =
        new ArrayList<>(former == null || former == report.cell() ? List.of() : forget(node));
    Frame.Cell before = told(report.cell());
    Cell cell = cells.computeIfAbsent(report.cell(), number -> new Cell());
    boolean first = cell.reports.put(node, report) == null;
    reporters.put(node, report.cell());
    complaints.compute(node, (id, last) -> report.missing().isEmpty() ? null : report);
    chooseSeed(cell);
    if (!before.equals(told(report.cell()))) {
      told.addAll(cell.reports.keySet());
    } else if (first) {
      told.add(node); // It has heard of no change since its session began.
    }
    return told;
  }

  /** Drops the report of a node, and returns the nodes whose seed has changed by that. */
  synchronized List<NodeId> forget(NodeId node) {
    complaints.remove(node);
    Integer number = reporters.remove(node);
    Cell cell = number == null ? null : cells.get(number);
    if (cell == null) {
      return List.of();
    }
    cell.reports.remove(node);
    if (cell.reports.isEmpty()) {
      cells.remove(number);
    }
    if (!node.equals(cell.seed)) {
      return List.of();
    }
    chooseSeed(cell);
    return List.copyOf(cell.reports.keySet());
  }

  /**
   * A seed stays, unless it is alone or missed while others are together: it may be dead or behind
   * a firewall, and they would leave each other for it.
   */
  private static void chooseSeed(Cell cell) {
    Frame.Neighbours own = cell.reports.get(cell.seed);
    if (own != null && !own.alone() && !isMissed(cell, cell.seed)) {
      return;
    }
    Optional<NodeId> better =
        cell.reports.entrySet().stream()
            .filter(each -> !each.getValue().alone() && !isMissed(cell, each.getKey()))
            .map(Map.Entry::getKey)
            .findFirst();
    if (better.isPresent() || own == null) {
      cell.seed = better.or(() -> cell.reports.keySet().stream().findFirst()).orElse(null);
    }
  }

  private static boolean isMissed(Cell cell, @Nullable NodeId node) {
    return node != null
        && cell.reports.values().stream()
            .anyMatch(each -> !each.alone() && each.missing().contains(node));
  }

  /** Forgets all reports, as this manager leads no longer. */
  synchronized void clear() {
    cells.clear();
    reporters.clear();
    complaints.clear();
  }

  /**
   * Returns the nodes that are missed in their own cell.
   *
   * @param own those that this manager's gossip misses
   */
  public synchronized Set<NodeId> missing(SwarmView view, Set<NodeId> own) {
    Set<NodeId> missing = new HashSet<>();
    own.stream().filter(node -> of(view, node) == 0).forEach(missing::add);
    for (Frame.Neighbours report : complaints.values()) {
      report.missing().stream()
          .filter(node -> of(view, node) == report.cell())
          .forEach(missing::add);
    }
    missing.removeIf(node -> !view.nodes().containsKey(node));
    return missing;
  }

  /**
   * Returns the nodes that are known to have no gossip with the others of their cell.
   *
   * @param reached those that this manager's gossip reaches
   */
  public synchronized Set<NodeId> apart(SwarmView view, Set<NodeId> reached) {
    return view.nodes().keySet().stream()
        .filter(node -> of(view, node) == 0 ? !reached.contains(node) : isAlone(node))
        .collect(Collectors.toSet());
  }

  private boolean isAlone(NodeId node) {
    Cell cell = cells.get(reporters.get(node));
    Frame.Neighbours report = cell == null ? null : cell.reports.get(node);
    return cell != null && report != null && report.alone() && cell.reports.size() > 1;
  }
}
