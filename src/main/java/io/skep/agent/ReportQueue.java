package io.skep.agent;

import io.skep.protocol.TaskReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Keeps reports in order until the managers have stored them. Only one batch is in flight at a
 * time.
 */
final class ReportQueue {
  private final int most;
  private final Deque<TaskReport> waiting = new ArrayDeque<>();
  private List<TaskReport> sent = List.of();
  private long batch;

  /** How many of the waiting reports, from the first on, must not be held back. */
  private int due;

  /**
   * Creates a queue whose batches are numbered from {@code before + 1}. After a restart the agent
   * must use other numbers than before. Otherwise a late confirmation of an old batch could be
   * taken for one of a new batch, whose reports would be lost.
   */
  ReportQueue(int most, long before) {
    this.most = most;
    this.batch = before;
  }

  void add(TaskReport report) {
    waiting.add(report);
    release();
  }

  /** Adds a report that waits for a later one, or for {@link #release}. */
  void hold(TaskReport report) {
    waiting.add(report);
  }

  void release() {
    due = waiting.size();
  }

  /** The batch to send or resend; empty if no report is due. */
  List<TaskReport> batch() {
    if (sent.isEmpty() && due > 0) {
      List<TaskReport> next = new ArrayList<>();
      while (next.size() < most && !waiting.isEmpty()) {
        next.add(waiting.remove());
      }
      sent = List.copyOf(next);
      batch++;
      due = Math.max(0, due - sent.size());
    }
    return sent;
  }

  long number() {
    return batch;
  }

  boolean isUnderWay() {
    return !sent.isEmpty();
  }

  /**
   * Handles the confirmation of a batch, and returns its reports; empty if it is not the current
   * one.
   */
  List<TaskReport> stored(long number) {
    if (number != batch) {
      return List.of();
    }
    List<TaskReport> done = sent;
    sent = List.of();
    return done;
  }
}
