package io.skep.command.admission;

import io.skep.model.Rejection;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A check of a command against the other objects of the swarm, such as that a name is free. The
 * verdict holds only while the state that it was based on is unchanged. So a rule also names locks
 * that protect this state: commands that hold a lock in different modes are not decided at once.
 *
 * @param locks the names of the locks, each with its mode
 * @param verdict why the command must be refused, given the state after all earlier commands
 */
public record AdmissionRule(
    Map<String, String> locks, Function<SwarmView, Optional<Rejection>> verdict) {
  /** For commands that depend on no other object. */
  static final AdmissionRule NONE = new AdmissionRule(Map.of(), view -> Optional.empty());

  public AdmissionRule {
    locks = Map.copyOf(locks);
  }

  public Optional<Rejection> check(SwarmView view) {
    return verdict.apply(view);
  }
}
