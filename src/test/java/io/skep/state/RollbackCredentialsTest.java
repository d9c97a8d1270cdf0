package io.skep.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.model.Cause;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.testdata.Life;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RollbackCredentialsTest {
  private static final ServiceId ID = new ServiceId("s1");
  private static final Cause COMMAND = Cause.command("r1", "POST /services/s1/update");

  private static ServiceSpec spec(String image) {
    return new ServiceSpec(
        "web", Map.of(), Specs.task(image), Specs.service("web", 1).mode(), null, null, null, null);
  }

  @ParameterizedTest
  @CsvSource({"manifest unknown, true", "unauthorized: authentication required, false"})
  void theLoginOfAFailedUpdateStaysUnlessItWasRefused(String answer, boolean stays) {
    MemoryLog log = new MemoryLog();
    log.write("service|s1", new ServiceCreated(spec("app:1"), new Sealed("old"), null), COMMAND);
    log.write("service|s1", new ServiceUpdated(spec("app:2"), new Sealed("new"), null), COMMAND);
    log.write(
        "task|t1",
        new TaskCreated(
            ID,
            "web",
            Map.of(),
            1,
            null,
            2,
            Specs.task("app:2"),
            null,
            TaskState.RUNNING,
            null,
            null),
        COMMAND);
    String error = "No such image: app:2" + PullFailure.SEPARATOR + answer;
    log.write(
        "task|t1",
        new TaskStatusChanged(
            new TaskStatus(Life.START, TaskState.REJECTED, null, error, null, null)),
        COMMAND);

    assertThat(RollbackCredentials.keepsRegistryAuth(log.view().current(), ID)).isEqualTo(stays);
  }
}
