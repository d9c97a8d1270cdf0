package io.skep.diagnosis.verdict;

import io.skep.entity.node.Node;
import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.constraint.Constraint;
import io.skep.model.spec.Placement;
import io.skep.model.spec.TaskSpec;
import io.skep.scheduler.NodeFacts;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How many nodes are available (ready and active), and how many of these meet all constraints. */
public record ConstraintMatches(int available, int matching, List<Match> constraints) {
  /** A constraint as written, and how many available and unavailable nodes meet it. */
  public record Match(String constraint, int available, int unavailable) {}

  public static ConstraintMatches of(SwarmView view, @Nullable TaskSpec spec) {
    List<ConstrainedNode> available = new ArrayList<>();
    List<ConstrainedNode> others = new ArrayList<>();
    view.nodes()
        .forEach(
            (id, entry) -> {
              Node node = entry.value();
              (node.isReady() && node.isActive() ? available : others)
                  .add(NodeFacts.forConstraints(id, node));
            });
    List<ConstrainedNode> fitting = new ArrayList<>(available);
    List<Match> matches = new ArrayList<>();
    for (String text :
        Optional.ofNullable(spec)
            .map(TaskSpec::placement)
            .map(Placement::constraints)
            .orElse(List.of())) {
      Constraint constraint = Constraint.parseLenient(text);
      fitting.removeIf(node -> !constraint.matches(node));
      matches.add(new Match(text, count(available, constraint), count(others, constraint)));
    }
    return new ConstraintMatches(available.size(), fitting.size(), List.copyOf(matches));
  }

  private static int count(List<ConstrainedNode> nodes, Constraint constraint) {
    return (int) nodes.stream().filter(constraint::matches).count();
  }

  /** Names the constraints that rule out all available nodes; empty if they do not. */
  public Optional<String> describeUnmet() {
    if (matching > 0 || available == 0) {
      return Optional.empty();
    }
    List<Match> failing = constraints.stream().filter(each -> each.available() == 0).toList();
    if (failing.isEmpty()) {
      return Optional.of("no available node meets all of " + names(constraints, " and "));
    }
    return Optional.of(
        failing.stream().anyMatch(each -> each.unavailable() > 0)
            ? "no node that is ready and active meets the constraint " + names(failing, " or ")
            : "no node meets the constraint " + names(failing, " or "));
  }

  private static String names(List<Match> matches, String separator) {
    return matches.stream().map(Match::constraint).collect(Collectors.joining(separator));
  }
}
