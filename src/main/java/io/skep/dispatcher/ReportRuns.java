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
final class ReportRuns {
  /** Keeps a write small, although each report may quote an error. */
  private static final int LONGEST = 8;

  private ReportRuns() {}

  /** Returns batches of reports with the same task and cause, keeping each task's order. */
  static List<List<TaskReport>> of(List<TaskReport> reports) {
    List<List<TaskReport>> runs = new ArrayList<>();
    Map<TaskId, List<TaskReport>> last = new HashMap<>();
    for (TaskReport report : reports) {
      List<TaskReport> run = last.get(report.id());
      if (run == null
          || run.size() == LONGEST
          || run.getFirst().causeIndex() != report.causeIndex()) {
        run = new ArrayList<>();
        runs.add(run);
        last.put(report.id(), run);
      }
      run.add(report);
    }
    return runs;
  }

  static TaskCommand command(NodeId from, List<TaskReport> run) {
    return run.size() == 1
        ? new TaskCommand.ReportTaskStatus(from, run.getFirst().status())
        : new TaskCommand.ReportTaskStatuses(from, run.stream().map(TaskReport::status).toList());
  }
}
