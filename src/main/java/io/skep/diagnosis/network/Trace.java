package io.skep.diagnosis.network;

import java.util.ArrayList;
import java.util.List;

/** Collects the steps of a traced connection, up to the first failure. Not thread-safe. */
final class Trace {
  private final List<TraceStep> steps = new ArrayList<>();

  /** Adds a successful step; returns true. */
  boolean pass(String node, String text) {
    return steps.add(new TraceStep(node, text, true));
  }

  /** Adds a failed step; returns false. */
  boolean fail(String node, String text) {
    steps.add(new TraceStep(node, text, false));
    return false;
  }

  List<TraceStep> steps() {
    return List.copyOf(steps);
  }
}
