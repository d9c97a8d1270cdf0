package io.skep.dispatcher;

import io.skep.entity.task.TaskCommand;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.protocol.TaskReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Batches a node's task status reports, so that those of one task are stored by one write. */
final class ReportBatches {
  /** Keeps a write small, although each report may quote an error. */
  private static final int MAX_BATCH_SIZE = 8;

  private ReportBatches() {}

  /** Returns batches of reports with the same task and cause, keeping each task's order. */
  static List<List<TaskReport>> of(List<TaskReport> reports) {
    List<List<TaskReport>> batches = new ArrayList<>();
    Map<TaskId, List<TaskReport>> latestBatch = new HashMap<>();
    for (TaskReport report : reports) {
      List<TaskReport> batch = latestBatch.get(report.id());
      if (batch == null
          || batch.size() == MAX_BATCH_SIZE
          || batch.getFirst().causeIndex() != report.causeIndex()) {
        batch = new ArrayList<>();
        batches.add(batch);
        latestBatch.put(report.id(), batch);
      }
      batch.add(report);
    }
    return batches;
  }

  static TaskCommand command(NodeId from, List<TaskReport> batch) {
    return batch.size() == 1
        ? new TaskCommand.ReportTaskStatus(from, batch.getFirst().status())
        : new TaskCommand.ReportTaskStatuses(from, batch.stream().map(TaskReport::status).toList());
  }
}
