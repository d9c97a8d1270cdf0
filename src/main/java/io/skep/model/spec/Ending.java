package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.skep.model.json.DockerJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What terminated a container whose program did not exit on its own. The exit code cannot tell: 137
 * may come from the OOM killer, from {@code docker kill} or from the program.
 *
 * @param signal the signal number that was sent through the Docker Engine; null if none is known
 * @param memoryLimit the container's limit in bytes if it ran out of memory; null if it had none
 * @param at when the container exited, perhaps long before Skep's agent noticed; null if unknown
 */
@DockerJson
public record Ending(
    Kind kind, @Nullable Integer signal, @Nullable Long memoryLimit, @Nullable Instant at) {
  public Ending(Kind kind, @Nullable Integer signal, @Nullable Long memoryLimit) {
    this(kind, signal, memoryLimit, null);
  }

  public enum Kind {
    /** The kernel's OOM killer killed a process of the container. */
    OUT_OF_MEMORY,
    /** An engine client other than the agent stopped the container. */
    STOPPED,
    /** An engine client other than the agent killed the container, perhaps to remove it. */
    KILLED,
    /** An engine client other than the agent removed the container. */
    REMOVED,
    /** The engine or the host shut down. */
    ENGINE_STOPPED,
    /** The agent stopped the container because its health check failed. */
    UNHEALTHY,
    /** A kind that only a newer release knows. */
    UNKNOWN;

    @JsonCreator
    public static Kind parse(String text) {
      return Arrays.stream(values())
          .filter(kind -> kind.toString().equals(text))
          .findFirst()
          .orElse(UNKNOWN);
    }

    /** Returns the name in events, such as {@code out-of-memory}. */
    @Override
    @JsonValue
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static Ending of(Kind kind) {
    return new Ending(kind, null, null);
  }

  public Ending withTime(Instant time) {
    return new Ending(kind, signal, memoryLimit, time);
  }

  /** Whether a user, the engine or the host was the cause, so the program is not at fault. */
  public boolean hasExternalCause() {
    return switch (kind) {
      case STOPPED, KILLED, REMOVED, ENGINE_STOPPED -> true;
      case OUT_OF_MEMORY, UNHEALTHY, UNKNOWN -> false;
    };
  }
}
