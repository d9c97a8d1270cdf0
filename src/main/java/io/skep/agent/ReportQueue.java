package io.skep.agent;

import io.skep.protocol.TaskReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Queues task reports in order until the managers have stored them, one batch at a time. */
final class ReportQueue {
  private final int most;
  private final Deque<TaskReport> waiting = new ArrayDeque<>();
  private List<TaskReport> sent = List.of();
  private long batch;

  /** How many reports at the head of the queue are due to be sent. */
  private int due;

  /**
   * Creates a queue whose batches are numbered from {@code lastBatch + 1}. After a restart the
   * agent must use different numbers. Otherwise a late acknowledgement of an old batch could be
   * mistaken for that of a new batch, whose reports would be lost.
   */
  ReportQueue(int most, long before) {
    this.most = most;
    this.batch = before;
  }

  void add(TaskReport report) {
    waiting.add(report);
    release();
  }

  /** Adds a report that is not due until the next {@link #add} or {@link #release}. */
  void hold(TaskReport report) {
    waiting.add(report);
  }

  void release() {
    due = waiting.size();
  }

  /** Returns the batch to send or resend; empty if no report is due. */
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

  /** Handles an acknowledgement, and returns the batch's reports; empty if it is not in flight. */
  List<TaskReport> stored(long number) {
    if (number != batch) {
      return List.of();
    }
    List<TaskReport> done = sent;
    sent = List.of();
    return done;
  }
}
