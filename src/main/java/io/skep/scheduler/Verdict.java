package io.skep.scheduler;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's verdict on one node for one task.
 *
 * @param checks the results of all filters that matter for the task, in Swarm's order
 * @param branches the node's branch for each spread preference, in their order
 * @param recentFailures failures of the same service on the node within five minutes; 0 if there
 *     are fewer than five
 * @param tasksOfService active tasks of the same service on the node
 * @param tasks active tasks on the node
 */
public record Verdict(
    NodeId node,
    String hostname,
    List<Check> checks,
    List<Branch> branches,
    int recentFailures,
    int tasksOfService,
    int tasks) {
  public Verdict {
    checks = List.copyOf(checks);
    branches = List.copyOf(branches);
  }

  /** The result of one filter. The reason is Swarm's message, or null if the node passes. */
  public record Check(String filter, @Nullable String reason) {
    public boolean passes() {
      return reason == null;
    }
  }

  /**
   * The nodes that have one value (empty if none) for a spread preference, such as {@code
   * node.labels.zone}, and the number of the service's tasks on them.
   */
  public record Branch(String preference, String value, int tasks) {}

  public boolean fits() {
    return refusal().isEmpty();
  }

  public Optional<Check> refusal() {
    return checks.stream().filter(check -> !check.passes()).findFirst();
  }

  Verdict withCheck(Check check) {
    List<Check> all = Stream.concat(checks.stream(), Stream.of(check)).toList();
    return new Verdict(node, hostname, all, branches, recentFailures, tasksOfService, tasks);
  }
}
