package io.skep.diagnosis.network;

import java.util.ArrayList;
import java.util.List;

/** What a connection meets on its way, up to the first thing that stops it. Not thread-safe. */
final class Trace {
  private final List<TraceStep> steps = new ArrayList<>();

  /** Adds something that is as it should be; returns true. */
  boolean passes(String node, String text) {
    return steps.add(new TraceStep(node, text, true));
  }

  /** Adds what stops the connection; returns false. */
  boolean stops(String node, String text) {
    steps.add(new TraceStep(node, text, false));
    return false;
  }

  List<TraceStep> steps() {
    return List.copyOf(steps);
  }
}
