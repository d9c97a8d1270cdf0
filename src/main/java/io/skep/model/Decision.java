package io.skep.model;

import java.util.List;

/** The result of validating a command: the events to store, or a rejection. */
public sealed interface Decision<E> {
  /** The command is accepted; there are no events if it changes nothing. */
  record Accepted<E>(List<E> events) implements Decision<E> {
    public Accepted {
      events = List.copyOf(events);
    }
  }

  record Refused<E>(Rejection rejection) implements Decision<E> {}

  static <E> Decision<E> accept(E event) {
    return new Accepted<>(List.of(event));
  }

  static <E> Decision<E> acceptIf(boolean changes, E event) {
    return changes ? accept(event) : noChange();
  }

  static <E> Decision<E> noChange() {
    return new Accepted<>(List.of());
  }

  static <E> Decision<E> refuse(Rejection why) {
    return new Refused<>(why);
  }
}
