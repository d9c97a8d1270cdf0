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
 * Divides the nodes into cells, each with its own gossip group, so that gossip costs a node the
 * same in a swarm of any size. The managers are in cell 0, whose gossip the leader sees itself. The
 * nodes of other cells send the leader reports ({@link Frame.Neighbours}): which members they no
 * longer reach ({@code missing}), and whether they reach none ({@code alone}). Each cell has a
 * seed: the node through which the others join its gossip. Thread-safe.
 */
public final class GossipCells {
  public static final int MAX_CELL_WORKERS = 32;

  private static final class Cell {
    final Map<NodeId, Frame.Neighbours> reports = new LinkedHashMap<>();
    @Nullable NodeId seed;
  }

  private final Map<Integer, Cell> cells = new HashMap<>();
  private final Map<NodeId, Integer> cellByNode = new HashMap<>();

  /** The reports that list unreachable nodes, stored separately because there are few. */
  private final Map<NodeId, Frame.Neighbours> reportsWithMissing = new HashMap<>();

  /**
   * Returns the cell of a node. It is derived from the number that the swarm allocated to the node,
   * so all leaders agree on it. A small swarm has only cell 0.
   */
  public static int cellOf(SwarmView view, NodeId id) {
    Versioned<Node> node = view.nodes().get(id);
    if (view.nodes().size() <= MAX_CELL_WORKERS
        || node == null
        || NodeRole.MANAGER.is(node.value().spec().role())) {
      return 0;
    }
    return view.shared()
        .nodeNumbers()
        .of(id)
        .map(number -> (number - 1) / MAX_CELL_WORKERS)
        .orElse(overflowCell(id));
  }

  /** Whether the report is for the node's current cell and names the node's own IP address. */
  static boolean isValidReport(SwarmView view, NodeId id, Frame.Neighbours report) {
    String host = view.node(id).map(node -> node.value().status().address()).orElse("");
    return report.cell() != 0
        && report.cell() == cellOf(view, id)
        && report.address().matches("\\[?" + Pattern.quote(host) + "]?:[1-9]\\d{0,4}")
        && Integer.parseInt(report.address().replaceFirst(".*:", "")) <= 65_535;
  }

  /** Returns a cell derived from the ID, for a node that has no number because they ran out. */
  private static int overflowCell(NodeId id) {
    return NodeNumbers.MAX_NUMBER / MAX_CELL_WORKERS
        + Math.floorMod(id.value().hashCode(), NodeNumbers.MAX_NUMBER);
  }

  synchronized Frame.Cell seedMessage(int number) {
    Cell cell = cells.get(number);
    Frame.Neighbours seed = cell == null ? null : cell.reports.get(cell.seed);
    return new Frame.Cell(number, seed == null ? null : seed.address());
  }

  /** Records a node's report, and returns the nodes that must be sent their seed. */
  synchronized List<NodeId> recordReport(NodeId node, Frame.Neighbours report) {
    Integer previousCell = cellByNode.get(node);
    List<NodeId> toNotify =
        new ArrayList<>(
            previousCell == null || previousCell == report.cell() ? List.of() : forget(node));
    Frame.Cell before = seedMessage(report.cell());
    Cell cell = cells.computeIfAbsent(report.cell(), number -> new Cell());
    boolean first = cell.reports.put(node, report) == null;
    cellByNode.put(node, report.cell());
    reportsWithMissing.compute(node, (id, last) -> report.missing().isEmpty() ? null : report);
    chooseSeed(cell);
    if (!before.equals(seedMessage(report.cell()))) {
      toNotify.addAll(cell.reports.keySet());
    } else if (first) {
      toNotify.add(node); // The seed may have changed since the node's session began.
    }
    return toNotify;
  }

  /** Drops a node's report, and returns the nodes whose seed has changed as a result. */
  synchronized List<NodeId> forget(NodeId node) {
    reportsWithMissing.remove(node);
    Integer number = cellByNode.remove(node);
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
   * Keeps the seed, unless it is isolated or unreachable while other nodes reach each other: it may
   * be dead or behind a firewall, and they would leave their group to join it.
   */
  private static void chooseSeed(Cell cell) {
    Frame.Neighbours seedReport = cell.reports.get(cell.seed);
    if (seedReport != null && !seedReport.alone() && !isReportedMissing(cell, cell.seed)) {
      return;
    }
    Optional<NodeId> better =
        cell.reports.entrySet().stream()
            .filter(each -> !each.getValue().alone() && !isReportedMissing(cell, each.getKey()))
            .map(Map.Entry::getKey)
            .findFirst();
    if (better.isPresent() || seedReport == null) {
      cell.seed = better.or(() -> cell.reports.keySet().stream().findFirst()).orElse(null);
    }
  }

  private static boolean isReportedMissing(Cell cell, @Nullable NodeId node) {
    return node != null
        && cell.reports.values().stream()
            .anyMatch(each -> !each.alone() && each.missing().contains(node));
  }

  synchronized void clear() {
    cells.clear();
    cellByNode.clear();
    reportsWithMissing.clear();
  }

  /** Returns the nodes unreachable in their cell, given those unreachable from this manager. */
  public synchronized Set<NodeId> unreachableNodes(SwarmView view, Set<NodeId> unreachableHere) {
    Set<NodeId> missing = new HashSet<>();
    unreachableHere.stream().filter(node -> cellOf(view, node) == 0).forEach(missing::add);
    for (Frame.Neighbours report : reportsWithMissing.values()) {
      report.missing().stream()
          .filter(node -> cellOf(view, node) == report.cell())
          .forEach(missing::add);
    }
    missing.removeIf(node -> !view.nodes().containsKey(node));
    return missing;
  }

  /** Returns the nodes isolated from their cell, given those that this manager reaches. */
  public synchronized Set<NodeId> isolatedNodes(SwarmView view, Set<NodeId> reachableHere) {
    return view.nodes().keySet().stream()
        .filter(node -> cellOf(view, node) == 0 ? !reachableHere.contains(node) : isAlone(node))
        .collect(Collectors.toSet());
  }

  private boolean isAlone(NodeId node) {
    Cell cell = cells.get(cellByNode.get(node));
    Frame.Neighbours report = cell == null ? null : cell.reports.get(node);
    return cell != null && report != null && report.alone() && cell.reports.size() > 1;
  }
}
