package io.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.TaskReport;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Reports are kept until the managers have stored them. */
final class ReportQueueTest {
  private static TaskReport report(TaskState state) {
    return new TaskReport(
        new TaskId("t1"), new TaskStatus(Instant.EPOCH, state, null, null, null, null), 1);
  }

  @Test
  void heldReportsGoWithTheNextOtherInTheirOrder() {
    ReportQueue queue = new ReportQueue(2, 0);
    queue.addDeferred(report(TaskState.ACCEPTED));
    queue.addDeferred(report(TaskState.PREPARING));
    assertThat(queue.currentBatch()).isEmpty();
    queue.add(report(TaskState.REJECTED));
    assertThat(queue.currentBatch())
        .containsExactly(report(TaskState.ACCEPTED), report(TaskState.PREPARING));
    queue.acknowledge(queue.batchNumber());
    assertThat(queue.currentBatch()).containsExactly(report(TaskState.REJECTED));
  }

  @Test
  void aConfirmationReleasesNoHeldReport() {
    ReportQueue queue = new ReportQueue(10, 0);
    queue.add(report(TaskState.READY));
    queue.currentBatch();
    queue.addDeferred(report(TaskState.STARTING));
    queue.acknowledge(queue.batchNumber());
    assertThat(queue.currentBatch()).isEmpty();
    queue.markAllDue();
    assertThat(queue.currentBatch()).containsExactly(report(TaskState.STARTING));
  }

  @Test
  void noReportPassesOnWhichADecisionDepends() {
    assertThat(report(TaskState.READY).isTransient(TaskState.RUNNING)).isTrue();
    assertThat(report(TaskState.READY).isTransient(TaskState.READY)).isFalse();
    assertThat(report(TaskState.RUNNING).isTransient(TaskState.COMPLETE)).isFalse();
    assertThat(report(TaskState.FAILED).isTransient(TaskState.REMOVE)).isFalse();
    TaskStatus mayWriteData =
        new TaskStatus(
            Instant.EPOCH, TaskState.STARTING, null, null, new ContainerStatus("c", 7, 0), null);
    assertThat(new TaskReport(new TaskId("t1"), mayWriteData, 1).isTransient(TaskState.RUNNING))
        .isFalse();
  }

  /**
   * After a restart, the agent receives a late acknowledgement of its first batch before the
   * restart. If this counted for its first batch after the restart, reports would be lost (seed
   * 22312 of the simulation).
   */
  @Test
  void aWordOnABatchOfAFormerLifeSaysNothingOfThisOne() {
    ReportQueue former = new ReportQueue(10, 0);
    former.add(report(TaskState.ACCEPTED));
    former.currentBatch();
    ReportQueue now = new ReportQueue(10, 1_000_000);
    now.add(report(TaskState.SHUTDOWN));
    assertThat(now.currentBatch()).hasSize(1);
    assertThat(now.acknowledge(former.batchNumber())).isEmpty();
    assertThat(now.currentBatch()).hasSize(1);
    assertThat(now.acknowledge(now.batchNumber())).hasSize(1);
    assertThat(now.currentBatch()).isEmpty();
  }
}
