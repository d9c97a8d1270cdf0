package io.skep.model;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The kinds of objects that have events of their own.
 *
 * <p>What depends on the kind is a {@code switch} without a default, so that the compiler names
 * every place that a new kind needs: its actor, the stored names of its events, what they change in
 * the state, and which events the API shows for them.
 */
public enum EntityKind {
  /** The swarm itself; there is one. */
  SWARM("swarm"),
  /** A node. */
  NODE("node"),
  /** A service. */
  SERVICE("service"),
  /** A task. */
  TASK("task"),
  /** A secret. */
  SECRET("secret"),
  /** A config. */
  CONFIG("config"),
  /** A network. */
  NETWORK("network"),
  /** A cluster volume. */
  VOLUME("volume"),
  /** A subscription to events. */
  SUBSCRIPTION("subscription"),
  /** One change of a whole stack. */
  DEPLOYMENT("deployment"),
  /** A move of local volumes from one node to others. */
  MOVE("move"),
  /** A finding or a decision about local volumes. */
  DATA("data"),
  /** A request with an {@code Idempotency-Key}. */
  REQUEST("request"),
  /** A command that was refused. */
  REFUSAL("refusal"),
  /** The policy of who may do what; there is one. */
  ACCESS("access"),
  /** An exec, or another way into a container. */
  EXEC("exec"),
  /** What the retention has removed, or moved to the archive. */
  HISTORY("history"),
  /** The terms of the managers' leaders, which the journal itself writes down. */
  TERM("skep");

  private static final Map<String, EntityKind> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(EntityKind::toString, Function.identity()));

  private final String stored;

  EntityKind(String stored) {
    this.stored = stored;
  }

  /** The name under which the log keeps the events of one object: {@code service|ID}. */
  public String persistenceId(String id) {
    return stored + "|" + id;
  }

  /**
   * The kind of the object that a persistence id names.
   *
   * @throws IllegalArgumentException when there is no such kind
   */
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
    return stored;
  }
}
