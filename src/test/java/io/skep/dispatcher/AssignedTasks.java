package io.skep.dispatcher;

import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Decrypter;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.World;
import io.skep.testdata.Life;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** What tests of assignments share. */
final class AssignedTasks {
  /** Opens each secret as {@code x}. */
  static final Decrypter DECRYPTER =
      new Decrypter() {
        @Override
        public String decrypt(Sealed sealed) {
          return "";
        }

        @Override
        public Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
          return Optional.of("x".getBytes(StandardCharsets.UTF_8));
        }
      };

  private AssignedTasks() {}

  /** Creates a task of the service s1, and assigns it to the node n1. */
  static World assign(World world, String task, TaskSpec spec) {
    ServiceId web = new ServiceId("s1");
    TaskCreated created =
        new TaskCreated(
            web, "web", Map.of(), 1, null, 1, spec, null, TaskState.RUNNING, null, null);
    return world
        .task(task, new CreateTask(created))
        .task(task, new AssignTask(new NodeId("n1"), status(TaskState.ASSIGNED), null));
  }

  static TaskStatus status(TaskState state) {
    return new TaskStatus(Life.START, state, "test", null, null, null);
  }
}
