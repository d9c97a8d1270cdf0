package io.skep.leader;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a duty fares in the present term.
 *
 * @param state {@code running}; {@code waiting} for something outside the swarm; or {@code failing}
 *     again and again
 * @param failures how often it has failed and was restarted
 * @param detail what it waits for, or else its last failure; null if there is neither
 */
public record DutyStatus(
    String name,
    String state,
    long failures,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String detail) {
  static final String RUNNING = "running";
  static final String WAITING = "waiting";
  static final String FAILING = "failing";

  /** Whether it cannot go on until something outside the swarm does. */
  @JsonIgnore
  public boolean isWaiting() {
    return state.equals(WAITING);
  }

  /** Describes the duties that a restart does not mend; empty if there are none. */
  public static Optional<String> trouble(List<DutyStatus> all) {
    return all.stream()
        .filter(duty -> duty.state.equals(FAILING))
        .map(duty -> "The leader's duty '%s' keeps failing (%s).".formatted(duty.name, duty.detail))
        .reduce((first, second) -> first + " " + second)
        .map(words -> words + " The other duties go on; see the daemon's log.");
  }
}
