package io.skep.agent;

import io.skep.protocol.TaskReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Queues task reports in order until the managers have stored them, one batch at a time. */
final class ReportQueue {
  private final int maxBatchSize;
  private final Deque<TaskReport> waiting = new ArrayDeque<>();
  private List<TaskReport> inFlight = List.of();
  private long batchNumber;

  /** How many reports at the head of the queue should be sent without waiting for others. */
  private int dueCount;

  /**
   * Numbers batches from {@code lastBatch + 1}. The numbers must differ after a restart, or a late
   * acknowledgement of an old batch could be taken for a new one's, whose reports would be lost.
   */
  ReportQueue(int maxBatchSize, long lastBatch) {
    this.maxBatchSize = maxBatchSize;
    this.batchNumber = lastBatch;
  }

  void add(TaskReport report) {
    waiting.add(report);
    markAllDue();
  }

  /** Adds a report that is not due until the next {@link #add} or {@link #markAllDue}. */
  void addDeferred(TaskReport report) {
    waiting.add(report);
  }

  void markAllDue() {
    dueCount = waiting.size();
  }

  /** Returns the batch to send or resend; empty if no report is due. */
  List<TaskReport> currentBatch() {
    if (inFlight.isEmpty() && dueCount > 0) {
      List<TaskReport> next = new ArrayList<>();
      while (next.size() < maxBatchSize && !waiting.isEmpty()) {
        next.add(waiting.remove());
      }
      inFlight = List.copyOf(next);
      batchNumber++;
      dueCount = Math.max(0, dueCount - inFlight.size());
    }
    return inFlight;
  }

  long batchNumber() {
    return batchNumber;
  }

  boolean hasBatchInFlight() {
    return !inFlight.isEmpty();
  }

  /** Handles an acknowledgement, and returns the batch's reports; empty if it is not in flight. */
  List<TaskReport> acknowledge(long number) {
    if (number != batchNumber) {
      return List.of();
    }
    List<TaskReport> acknowledged = inFlight;
    inFlight = List.of();
    return acknowledged;
  }
}
