package io.skep.leader;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The health of one control loop (duty) of the leader in the current term. It is running, waiting
 * for something outside the swarm, or failing repeatedly; it is restarted after each failure.
 *
 * @param detail what the duty is waiting for, or else its last failure; null if there is neither
 */
public record DutyStatus(
    String name,
    String state,
    long failures,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String detail) {
  static final String RUNNING = "running";
  static final String WAITING = "waiting";
  static final String FAILING = "failing";

  @JsonIgnore
  public boolean isWaiting() {
    return state.equals(WAITING);
  }

  /** Returns a warning about the duties that keep failing; empty if there are none. */
  public static Optional<String> failureWarning(List<DutyStatus> duties) {
    return duties.stream()
        .filter(duty -> duty.state.equals(FAILING))
        .map(duty -> "The leader's duty '%s' keeps failing (%s).".formatted(duty.name, duty.detail))
        .reduce((first, second) -> first + " " + second)
        .map(text -> text + " The other duties go on; see the daemon's log.");
  }
}
