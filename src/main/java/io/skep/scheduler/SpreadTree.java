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
  /** A node with its sort keys, in the order of {@link Scheduler#rank}; position breaks ties. */
  private static final class Candidate implements Comparable<Candidate> {
    private final NodeInfo node;
    private final int penalty;
    private final int position;
    private int serviceTasks;
    private int activeTasks;

    private Candidate(NodeInfo node, int penalty, int position, int serviceTasks, int activeTasks) {
      this.node = node;
      this.penalty = penalty;
      this.position = position;
      this.serviceTasks = serviceTasks;
      this.activeTasks = activeTasks;
    }

    private Candidate addTask() {
      serviceTasks++;
      activeTasks++;
      return this;
    }

    @Override
    public int compareTo(Candidate other) {
      int order = Integer.compare(penalty, other.penalty);
      order = order == 0 ? Integer.compare(serviceTasks, other.serviceTasks) : order;
      order = order == 0 ? Integer.compare(activeTasks, other.activeTasks) : order;
      return order == 0 ? Integer.compare(position, other.position) : order;
    }
  }

  /** All nodes, or those with one value of a label. Contains either further branches, or nodes. */
  private static final class Branch implements Comparable<Branch> {
    private final String value;
    private final Map<String, Branch> children = new HashMap<>();

    /** The child branches that contain a node with capacity. */
    private final PriorityQueue<Branch> available = new PriorityQueue<>();

    private final PriorityQueue<Candidate> candidates = new PriorityQueue<>();
    private int tasks;

    private Branch(String value) {
      this.value = value;
    }

    private boolean isFull() {
      return available.isEmpty() && candidates.isEmpty();
    }

    private void buildHeaps() {
      for (Branch branch : children.values()) {
        branch.buildHeaps();
        if (!branch.isFull()) {
          available.add(branch);
        }
      }
    }

    private @Nullable Candidate take() {
      Branch best = available.peek();
      return best == null ? candidates.poll() : best.take();
    }

    /** Counts the placed task in the branches of the last {@link #take}, which head their heaps. */
    private void putBack(Candidate candidate, boolean hasCapacity) {
      tasks++;
      Branch best = available.poll();
      if (best != null) {
        best.putBack(candidate, hasCapacity);
        if (!best.isFull()) {
          available.add(best);
        }
      } else if (hasCapacity) {
        candidates.add(candidate);
      }
    }

    @Override
    public int compareTo(Branch other) {
      int order = Integer.compare(tasks, other.tasks);
      return order == 0 ? value.compareTo(other.value) : order;
    }
  }

  private final Branch root = new Branch("");
  private @Nullable Candidate taken;

  private SpreadTree() {}

  /**
   * Creates the tree for a group of tasks, from {@code all} nodes in the order that breaks ties.
   *
   * @param penalty a node's number of recent task failures; nodes with fewer are preferred
   * @param preferred a node that wins among those with equally many tasks of the service
   */
  static SpreadTree of(
      Collection<NodeInfo> all,
      TaskGroup group,
      FilterPipeline filters,
      ToIntFunction<NodeInfo> penalty,
      @Nullable NodeId preferred) {
    SpreadTree tree = new SpreadTree();
    List<SpreadLabel> labels = SpreadLabel.of(group.spec().placement());
    ServiceId service = group.service();
    int position = 0;
    for (NodeInfo node : all) {
      int serviceTasks = node.spreadCountOf(service); // its active tasks; 0 on a drained node
      Branch leaf = tree.leafFor(node, labels, serviceTasks);
      if (filters.fits(node)) {
        leaf.candidates.add(
            new Candidate(
                node,
                penalty.applyAsInt(node),
                position,
                serviceTasks,
                node.taskCountForRank(preferred)));
      }
      position++;
    }
    tree.root.buildHeaps();
    return tree;
  }

  private Branch leafFor(NodeInfo node, List<SpreadLabel> labels, int tasks) {
    Branch branch = root;
    branch.tasks += tasks;
    for (SpreadLabel label : labels) {
      branch = branch.children.computeIfAbsent(label.value(node), Branch::new);
      branch.tasks += tasks;
    }
    return branch;
  }

  /** Removes and returns the best node for one task; empty if no node has capacity. */
  Optional<NodeInfo> take() {
    taken = root.take();
    return Optional.ofNullable(taken).map(candidate -> candidate.node);
  }

  /** Puts the last taken node back after it got its task, if it can run another. */
  void putBack(boolean hasCapacity) {
    Candidate candidate = taken;
    if (candidate != null) {
      taken = null;
      root.putBack(candidate.addTask(), hasCapacity);
    }
  }
}
