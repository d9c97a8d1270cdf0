package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The states of a task, as in SwarmKit and in order; the observed state only moves forward. {@link
 * #REMOVE} is only used as a desired state.
 */
public enum TaskState {
  NEW,
  PENDING,
  ASSIGNED,
  ACCEPTED,
  PREPARING,
  READY,
  STARTING,
  RUNNING,
  COMPLETE,
  SHUTDOWN,
  FAILED,
  REJECTED,
  REMOVE,
  ORPHANED;

  private final String apiName = name().toLowerCase(Locale.ROOT);

  public boolean isAfter(TaskState other) {
    return compareTo(other) > 0;
  }

  /** Whether a task with this desired state should run, now or later. */
  public boolean isWanted() {
    return !isAfter(COMPLETE);
  }

  /** Whether a task in this state will never run again. */
  public boolean isTerminal() {
    return isAfter(RUNNING);
  }

  /** Parses the API's name; throws {@link IllegalArgumentException} for an unknown one. */
  @JsonCreator
  public static TaskState parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }

  @Override
  @JsonValue
  public String toString() {
    return apiName;
  }
}
