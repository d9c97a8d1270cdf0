package io.skep.multijvm.stacks;

import org.jspecify.annotations.Nullable;

/**
 * One thing that a service's containers or clients see after a step, free of all that is random.
 *
 * @param right what the value must be; null if only the other side tells
 */
record Fact(Step step, String service, String kind, String value, @Nullable String right) {

  /** The value of an answer that Docker Swarm cannot give on this kernel. */
  static final String NO_IPVS = "not asked: the kernel has no IPVS";

  boolean wrong() {
    return right != null && !right.equals(value);
  }

  /** What was looked at. */
  String subject() {
    return step + ": " + service + ": " + kind;
  }

  /** What was looked at and what was seen. */
  String seen() {
    return subject() + ": " + value;
  }

  @Override
  public String toString() {
    return seen() + (wrong() ? " (expected: " + right + ")" : "");
  }
}
