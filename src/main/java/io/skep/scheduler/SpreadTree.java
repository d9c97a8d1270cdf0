package io.skep.scheduler;

import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The suitable nodes for a group of tasks, as a tree with one level per spread preference. A task
 * goes to the branch with the fewest tasks of its service that still has capacity, and there to the
 * best node. Nodes without the label form a branch of their own. Without preferences the tree is a
 * single heap.
 *
 * <p>The tree is built in one pass over the nodes, and each task takes logarithmic time: all levels
 * are heaps, which store their sort keys.
 */
final class SpreadTree {
  /** A node with its sort keys; the order is that of {@link Scheduler#rank}. */
  private static final class Seat implements Comparable<Seat> {
    private final NodeInfo node;
    private final int penalty;
    private final int number;
    private int ofService;
    private int active;

    private Seat(NodeInfo node, int penalty, int number, int ofService, int active) {
      this.node = node;
      this.penalty = penalty;
      this.number = number;
      this.ofService = ofService;
      this.active = active;
    }

    private Seat withOneMore() {
      ofService++;
      active++;
      return this;
    }

    @Override
    public int compareTo(Seat other) {
      int order = Integer.compare(penalty, other.penalty);
      order = order == 0 ? Integer.compare(ofService, other.ofService) : order;
      order = order == 0 ? Integer.compare(active, other.active) : order;
      return order == 0 ? Integer.compare(number, other.number) : order;
    }
  }

  /** All nodes, or those with one value of a label. Contains either further branches, or nodes. */
  private static final class Branch implements Comparable<Branch> {
    private final String value;
    private final Map<String, Branch> all = new HashMap<>();

    /** The child branches that contain a node with capacity. */
    private final PriorityQueue<Branch> open = new PriorityQueue<>();

    private final PriorityQueue<Seat> seats = new PriorityQueue<>();
    private int tasks;

    private Branch(String value) {
      this.value = value;
    }

    private boolean isFull() {
      return open.isEmpty() && seats.isEmpty();
    }

    private void open() {
      for (Branch branch : all.values()) {
        branch.open();
        if (!branch.isFull()) {
          open.add(branch);
        }
      }
    }

    private @Nullable Seat take() {
      Branch best = open.peek();
      return best == null ? seats.poll() : best.take();
    }

    /**
     * Updates the branches on the path of the last {@link #take}, which are still at the heads of
     * their heaps.
     */
    private void placed(Seat seat, boolean hasRoom) {
      tasks++;
      Branch best = open.poll();
      if (best != null) {
        best.placed(seat, hasRoom);
        if (!best.isFull()) {
          open.add(best);
        }
      } else if (hasRoom) {
        seats.add(seat);
      }
    }

    @Override
    public int compareTo(Branch other) {
      int order = Integer.compare(tasks, other.tasks);
      return order == 0 ? value.compareTo(other.value) : order;
    }
  }

  private final Branch root = new Branch("");
  private @Nullable Seat taken;

  private SpreadTree() {}

  /**
   * Creates the tree for a group of tasks.
   *
   * @param all the nodes, in the order that breaks ties
   * @param penalty the number of recent failures; nodes with a lower one are preferred
   * @param usual a node that wins among those with equally many tasks of the service; may be null
   */
  static SpreadTree of(
      Collection<NodeInfo> all,
      TaskGroup group,
      Pipeline pipeline,
      ToIntFunction<NodeInfo> penalty,
      @Nullable NodeId usual) {
    SpreadTree tree = new SpreadTree();
    List<SpreadLabel> labels = SpreadLabel.of(group.spec().placement());
    ServiceId service = group.service();
    int number = 0;
    for (NodeInfo node : all) {
      int ofService = node.stayingOf(service);
      Branch leaf = tree.leafFor(node, labels, ofService);
      if (pipeline.fits(node)) {
        leaf.seats.add(
            new Seat(node, penalty.applyAsInt(node), number, ofService, node.load(usual)));
      }
      number++;
    }
    tree.root.open();
    return tree;
  }

  private Branch leafFor(NodeInfo node, List<SpreadLabel> labels, int tasks) {
    Branch branch = root;
    branch.tasks += tasks;
    for (SpreadLabel label : labels) {
      branch = branch.all.computeIfAbsent(label.value(node), Branch::new);
      branch.tasks += tasks;
    }
    return branch;
  }

  /** Removes and returns the best node for one task; empty if no node has capacity. */
  Optional<NodeInfo> take() {
    taken = root.take();
    return Optional.ofNullable(taken).map(seat -> seat.node);
  }

  /** Puts the last taken node back after it got its task, if it can run another. */
  void placed(boolean hasRoom) {
    Seat seat = taken;
    if (seat != null) {
      taken = null;
      root.placed(seat.withOneMore(), hasRoom);
    }
  }
}
