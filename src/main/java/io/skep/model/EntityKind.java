package io.skep.model;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The kinds of event-sourced entities, that is, of objects with their own stream of events.
 *
 * <p>Code that depends on the kind uses a {@code switch} without a default, so that the compiler
 * reports every place that must handle a new kind.
 */
public enum EntityKind {
  /** The swarm itself; a singleton. */
  SWARM("swarm"),
  NODE("node"),
  SERVICE("service"),
  TASK("task"),
  SECRET("secret"),
  CONFIG("config"),
  NETWORK("network"),
  /** A cluster volume. */
  VOLUME("volume"),
  /** A subscription to events. */
  SUBSCRIPTION("subscription"),
  /** One change of a whole stack. */
  DEPLOYMENT("deployment"),
  /** A move of local volumes from one node to others. */
  MOVE("move"),
  /** A node's report on a local volume, or a decision about one. */
  DATA("data"),
  /** A request with an {@code Idempotency-Key}. */
  REQUEST("request"),
  /** A command that was refused. */
  REFUSAL("refusal"),
  /** The access policy; a singleton. */
  ACCESS("access"),
  /** An exec, or another way of entering a container. */
  EXEC("exec"),
  /** A record of the old events that were deleted or archived. */
  HISTORY("history"),
  /** The Raft terms of the leaders. The journal itself writes these events. */
  TERM("skep");

  private static final Map<String, EntityKind> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(EntityKind::toString, Function.identity()));

  private final String storedName;

  EntityKind(String storedName) {
    this.storedName = storedName;
  }

  /** Returns the key under which the log stores one object's events: {@code service|ID}. */
  public String persistenceId(String id) {
    return storedName + "|" + id;
  }

  /** Returns the kind in a persistence ID; throws {@link IllegalArgumentException} if unknown. */
  public static EntityKind of(String persistenceId) {
    int end = persistenceId.indexOf('|');
    EntityKind kind = end < 0 ? null : BY_NAME.get(persistenceId.substring(0, end));
    if (kind == null) {
      throw new IllegalArgumentException(
          "persistence id: " + persistenceId + " (expected: KIND|ID, KIND one of " + names() + ")");
    }
    return kind;
  }

  private static String names() {
    return Arrays.stream(values()).map(EntityKind::toString).collect(Collectors.joining(", "));
  }

  /** The stored name, which is also the one that the API shows, such as {@code service}. */
  @Override
  public String toString() {
    return storedName;
  }
}
