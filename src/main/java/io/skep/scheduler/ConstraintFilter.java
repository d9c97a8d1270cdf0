package io.skep.scheduler;

import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.constraint.Constraint;
import io.skep.model.spec.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Accepts nodes that meet the placement constraints. */
record ConstraintFilter(List<Constraint> constraints) implements Filter {
  static ConstraintFilter of(@Nullable Placement placement) {
    List<String> texts = placement == null ? null : placement.constraints();
    List<Constraint> constraints = new ArrayList<>();
    if (texts != null) {
      texts.forEach(text -> constraints.add(Constraint.parseLenient(text)));
    }
    return new ConstraintFilter(List.copyOf(constraints));
  }

  @Override
  public String name() {
    return "constraints";
  }

  @Override
  public boolean isRelevant() {
    return !constraints.isEmpty();
  }

  @Override
  public boolean check(NodeInfo node) {
    return matches(node.constraintFacts());
  }

  boolean matches(ConstrainedNode facts) {
    for (Constraint constraint : constraints) {
      if (!constraint.matches(facts)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String explain(NodeInfo node) {
    return constraints.stream()
        .filter(constraint -> !constraint.matches(node.constraintFacts()))
        .map(each -> each.key() + (each.equal() ? "==" : "!=") + each.value())
        .collect(Collectors.joining(", ", "scheduling constraints not satisfied: ", ""));
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("scheduling constraints not satisfied", nodes);
  }
}
