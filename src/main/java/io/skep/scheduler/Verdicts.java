package io.skep.scheduler;

import io.skep.model.NodeId;
import io.skep.scheduler.Verdict.Branch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds a {@link Verdict} for each node: whether it can run a group of equal tasks, and its rank.
 * A branch is the set of nodes that share the values of the labels in {@code --placement-pref}.
 */
final class Verdicts {
  private final Collection<NodeInfo> nodes;
  private final TaskGroup group;
  private final RecentFailures failures;
  private final Instant now;
  private final FilterPipeline filters;
  private final List<SpreadLabel> preferences;

  /** The number of tasks of the service in each branch, by the label values that lead to it. */
  private final Map<List<String>, Integer> tasksByBranch = new HashMap<>();

  Verdicts(Collection<NodeInfo> nodes, TaskGroup group, RecentFailures failures, Instant now) {
    this.nodes = nodes;
    this.group = group;
    this.failures = failures;
    this.now = now;
    this.filters = FilterPipeline.of(group);
    this.preferences = SpreadLabel.of(group.spec().placement());
    for (NodeInfo node : nodes) {
      List<String> path = path(node);
      for (int depth = 1; depth <= path.size(); depth++) {
        tasksByBranch.merge(
            // 0 on a drained node
            path.subList(0, depth), node.spreadCountOf(group.service()), Integer::sum);
      }
    }
  }

  private List<String> path(NodeInfo node) {
    return preferences.stream().map(label -> label.value(node)).toList();
  }

  /** Returns the verdicts by preference: suitable nodes first, then by branch, then by rank. */
  List<Verdict> inOrder(Comparator<NodeInfo> rank) {
    record NodeVerdict(NodeInfo node, Verdict verdict) {}
    return nodes.stream()
        .map(node -> new NodeVerdict(node, verdict(node)))
        .sorted(
            Comparator.comparing((NodeVerdict entry) -> !entry.verdict().fits())
                .thenComparing(NodeVerdict::verdict, Verdicts::byBranches)
                .thenComparing(NodeVerdict::node, rank))
        .map(NodeVerdict::verdict)
        .toList();
  }

  /** Compares the branches as {@link SpreadTree} does: fewer tasks first, then by label. */
  private static int byBranches(Verdict a, Verdict b) {
    Comparator<Branch> fewerTasksFirst =
        Comparator.comparingInt(Branch::tasks).thenComparing(Branch::value);
    for (int depth = 0; depth < a.branches().size(); depth++) {
      int order = fewerTasksFirst.compare(a.branches().get(depth), b.branches().get(depth));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private Verdict verdict(NodeInfo node) {
    return new Verdict(
        node.id(),
        node.constraintFacts().hostname(),
        filters.checks(node),
        branches(node),
        failures.penalty(node.id(), group.key(), now),
        node.activeTasksOf(group.service()),
        node.activeTasks());
  }

  private List<Branch> branches(NodeInfo node) {
    List<String> path = path(node);
    List<Branch> branches = new ArrayList<>();
    for (int depth = 0; depth < path.size(); depth++) {
      branches.add(
          new Branch(
              preferences.get(depth).descriptor(),
              path.get(depth),
              tasksByBranch.getOrDefault(path.subList(0, depth + 1), 0)));
    }
    return branches;
  }

  /** Adds a check that only the node with the task's volume or container passes; ranks it first. */
  static List<Verdict> restrictTo(NodeId requiredNode, String resource, List<Verdict> verdicts) {
    return verdicts.stream()
        .map(
            each ->
                each.withCheck(
                    new Verdict.Check(
                        "data",
                        each.node().equals(requiredNode)
                            ? null
                            : "its " + resource + " is on another node")))
        .sorted(Comparator.comparing(each -> !each.node().equals(requiredNode)))
        .toList();
  }
}
