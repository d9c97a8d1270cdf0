package io.skep.dispatcher;

import static io.skep.dispatcher.AssignedTasks.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.RegistryAuth;
import io.skep.state.World;
import io.skep.testdata.Specs;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An assignment contains all that the node needs to pull the image, and no other credentials. */
final class AssignmentBuilderTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final Sealed FIRST = new Sealed("first");
  private static final Sealed SECOND = new Sealed("second");

  private final World world = new World();
  private final AssignmentBuilder assignment =
      new AssignmentBuilder(secret -> "opened " + secret.base64());

  @Test
  void credentialsAreOpenedForTheNodeThatPulls() {
    world.service("s1", new CreateService(running("alpine"), FIRST));
    task("t1", "alpine", TaskState.ASSIGNED);

    assertThat(auth("t1")).contains(new RegistryAuth("opened first"));
    assertThat(assignment.of(world.view(), new TaskId("t1")).toString()).doesNotContain("first");
  }

  @Test
  void anImageThatAnyoneMayPullComesWithoutCredentials() {
    world.service("s1", new CreateService(running("alpine")));
    task("t1", "alpine", TaskState.ASSIGNED);

    assertThat(auth("t1")).isEmpty();
  }

  @Test
  void aTaskOfTheSpecBeforeHasTheCredentialsOfItsRegistry() {
    world
        .service("s1", new CreateService(running("alpine"), FIRST))
        .service("s1", new UpdateService(running("r.example/busybox"), 1, SECOND));
    task("t1", "alpine", TaskState.ASSIGNED);
    task("t2", "r.example/busybox", TaskState.ASSIGNED);

    assertThat(auth("t1")).contains(new RegistryAuth("opened first"));
    assertThat(auth("t2")).contains(new RegistryAuth("opened second"));
  }

  /** Canaries may wait for days, while the login of the other tasks expires. */
  @Test
  void aTaskOfTheSpecBeforeHasTheNewerCredentialsOfTheSameRegistry() {
    world
        .service("s1", new CreateService(running("alpine:1"), FIRST))
        .service("s1", new UpdateService(running("alpine:2"), 1, SECOND));
    task("t1", "alpine:1", TaskState.ASSIGNED);

    assertThat(auth("t1")).contains(new RegistryAuth("opened second"));
  }

  @Test
  void newCredentialsForTheSameImageServeOlderTasksToo() {
    world
        .service("s1", new CreateService(running("alpine"), FIRST))
        .service("s1", new UpdateService(running("alpine"), 1, SECOND));
    task("t1", "alpine", TaskState.ASSIGNED);

    assertThat(auth("t1")).contains(new RegistryAuth("opened second"));
  }

  @Test
  void anEndedTaskNeedsNone() {
    world.service("s1", new CreateService(running("alpine"), FIRST));
    task("t1", "alpine", TaskState.FAILED);

    assertThat(auth("t1")).isEmpty();
  }

  private Optional<RegistryAuth> auth(String task) {
    return assignment.of(world.view(), new TaskId(task)).map(AssignedTask::registryAuth);
  }

  private static ServiceSpec running(String image) {
    ServiceSpec one = Specs.service("web", 1);
    return new ServiceSpec(
        one.name(), one.labels(), Specs.task(image), one.mode(), null, null, null, null);
  }

  private void task(String id, String image, TaskState state) {
    AssignedTasks.assign(world, id, Specs.task(image));
    world.task(id, new ReportTaskStatus(NODE, status(state)));
  }
}
