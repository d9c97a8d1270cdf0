package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.skep.model.json.DockerJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What has ended a container whose program did not end by itself. The exit code does not tell: 137
 * may come from the OOM killer, from {@code docker kill} or from the program.
 *
 * @param signal the number of the signal that was sent through the engine; null if none is known
 * @param memoryLimit the container's limit in bytes if it ran out of memory; null if it had none
 * @param at when the container ended, which may be long before its agent saw it; null if unknown
 */
@DockerJson
public record Ending(
    Kind kind, @Nullable Integer signal, @Nullable Long memoryLimit, @Nullable Instant at) {
  /** An ending without a time. */
  public Ending(Kind kind, @Nullable Integer signal, @Nullable Long memoryLimit) {
    this(kind, signal, memoryLimit, null);
  }

  /** The ways in which a container is ended. */
  public enum Kind {
    /** The kernel's OOM killer has killed a process of the container. */
    OUT_OF_MEMORY,
    /** A client of the engine other than the agent has asked it to stop. */
    STOPPED,
    /** A client of the engine other than the agent has killed it, perhaps to remove it. */
    KILLED,
    /** A client of the engine other than the agent has removed it. */
    REMOVED,
    /** It ended with its engine or its host. */
    ENGINE_STOPPED,
    /** The agent has stopped it because its health check failed. */
    UNHEALTHY,
    /** A way that only a later release knows. */
    UNKNOWN;

    /** Reads the name that {@link #toString} gives. */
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

  /** An ending of which only the kind is known. */
  public static Ending of(Kind kind) {
    return new Ending(kind, null, null);
  }

  /** Returns it with its time. */
  public Ending at(Instant time) {
    return new Ending(kind, signal, memoryLimit, time);
  }

  /** Whether a user, the engine or the host has ended it, so that its program is not at fault. */
  public boolean cameFromOutside() {
    return switch (kind) {
      case STOPPED, KILLED, REMOVED, ENGINE_STOPPED -> true;
      case OUT_OF_MEMORY, UNHEALTHY, UNKNOWN -> false;
    };
  }
}
