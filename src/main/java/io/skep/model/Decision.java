package io.skep.model;

import java.util.List;

/**
 * The outcome of deciding on a command: events to be stored, or a refusal. It has no effect by
 * itself.
 *
 * @param <E> the entity's events
 */
public sealed interface Decision<E> {
  /** The command is accepted; there are no events if it changes nothing. */
  record Accepted<E>(List<E> events) implements Decision<E> {
    /** Copies the list. */
    public Accepted {
      events = List.copyOf(events);
    }
  }

  /** The command is refused for this reason. */
  record Refused<E>(Rejection why) implements Decision<E> {}

  /** Accepts the command with this event. */
  static <E> Decision<E> accept(E event) {
    return new Accepted<>(List.of(event));
  }

  /** Accepts the command, with this event only if the condition holds. */
  static <E> Decision<E> acceptIf(boolean changes, E event) {
    return changes ? accept(event) : nothing();
  }

  /** Accepts the command without a change. */
  static <E> Decision<E> nothing() {
    return new Accepted<>(List.of());
  }

  /** Refuses the command. */
  static <E> Decision<E> refuse(Rejection why) {
    return new Refused<>(why);
  }
}
