package io.skep.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.ComposeService;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A container belongs to the task that its name ends with, if that is of the same slot. */
final class TaskLabelsTest {
  private static final Map<String, String> LABELS =
      Map.of(
          TaskLabels.TASK_ID, "aaa",
          TaskLabels.TASK_NAME, "db.1.aaa",
          ComposeService.LABEL, "db",
          TaskLabels.FIRST_TASK_ID, "../set-by-an-image");

  @ParameterizedTest
  @CsvSource({
    "db.1.aaa, aaa,",
    "db.1.bbb, bbb, aaa",
    "db.2.bbb, aaa,",
    "db.1.aaa.old, aaa,",
    "copy, aaa,"
  })
  void onlyTheNameTellsOfAReuse(String name, String task, String firstTask) {
    Map<String, String> current = TaskLabels.withCurrentTask(name, LABELS);
    assertThat(current.get(TaskLabels.TASK_ID)).isEqualTo(task);
    assertThat(current.get(TaskLabels.FIRST_TASK_ID)).isEqualTo(firstTask);
  }
}
