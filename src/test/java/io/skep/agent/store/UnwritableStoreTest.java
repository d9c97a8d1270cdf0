package io.skep.agent.store;

import static io.skep.model.spec.TaskState.COMPLETE;
import static io.skep.model.spec.TaskState.PREPARING;
import static io.skep.model.spec.TaskState.READY;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.model.spec.TaskState.SHUTDOWN;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.Tasks;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.Fault;
import io.skep.protocol.AssignedTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker with a full disk neither started nor stopped any task, and did not say why. */
final class UnwritableStoreTest extends AgentBench {
  private static final List<String> FILES = List.of("t1.json", "t2.json", "term", "probe");

  private final AssignedTask second = Tasks.of("t2");

  /** Puts folders where new versions are written, which stops root too. */
  private void refuseWrites() throws IOException {
    for (String name : FILES) {
      Files.createDirectories(folder.resolve(name + ".new/full"));
    }
  }

  private void acceptWrites() throws IOException {
    for (String name : FILES) {
      Files.delete(folder.resolve(name + ".new/full"));
      Files.deleteIfExists(folder.resolve(name + ".new"));
    }
  }

  private TaskStore.Contents onDisk() {
    return new TaskStore(folder).readAll();
  }

  @Test
  void tasksAreStoppedAndRemovedForANewLeaderAndTheStoreCatchesUp() throws IOException {
    try (TestDispatcher dispatcher = dispatcher().open(task, second)) {
      dispatcher.until(task, RUNNING);
      dispatcher.until(second, RUNNING);
      refuseWrites();
      dispatcher.term(2).open(task.withDesired(SHUTDOWN)).until(task, SHUTDOWN);
      await().until(() -> engine.containers().size() == 1);
      assertThat(onDisk().term()).isEqualTo(1);
      acceptWrites();
      await()
          .untilAsserted(
              () -> {
                assertThat(onDisk().term()).isEqualTo(2);
                assertThat(onDisk().tasks())
                    .extracting(stored -> stored.status().state())
                    .containsExactly(SHUTDOWN);
              });
    }
  }

  @Test
  void aTaskSaysOnceWhyItDoesNotStartAndStartsWhenTheDiskIsBack() throws IOException {
    refuseWrites();
    try (TestDispatcher dispatcher = dispatcher().open(task)) {
      assertThat(dispatcher.untilError(task, "waiting for the node's disk"))
          .endsWith("cannot write to " + folder + ": Is a directory");
      assertThat(heard(Operation.CREATE, task)).isZero();
      acceptWrites();
      assertThat(dispatcher.until(task, RUNNING).err()).isNull();
      assertThat(dispatcher.states(task)).filteredOn(PREPARING::equals).hasSize(2);
    }
  }

  @Test
  void aTaskThatEndedUnrecordedDoesNotRunAfterARestart() throws IOException {
    engine.failNext(Operation.PULL, Fault.HANGS);
    try (TestDispatcher first = dispatcher().open(task)) {
      first.until(task, PREPARING);
      refuseWrites();
      first.assign(task.withDesired(SHUTDOWN)).until(task, SHUTDOWN);
    }
    acceptWrites();
    try (TestDispatcher restarted = dispatcher()) {
      restarted.open(second, task.withDesired(SHUTDOWN)).until(second, RUNNING);
      restarted.until(task, SHUTDOWN);
      assertThat(restarted.states(task)).doesNotContain(READY);
      assertThat(heard(Operation.CREATE, task)).isZero();
    }
  }

  @Test
  void aJobThatCompletedUnrecordedIsNotStartedAgain() throws IOException {
    AssignedTask job = task.withDesired(COMPLETE);
    try (TestDispatcher first = dispatcher().open(job)) {
      first.until(job, RUNNING);
      refuseWrites();
      engine.crash(job.name(), 0);
      first.until(job, COMPLETE);
    }
    try (TestDispatcher restarted = dispatcher().open(job)) {
      restarted.until(job, COMPLETE);
      assertThat(heard(Operation.START, job)).isEqualTo(1);
    }
  }

  @Test
  void anAgentStartsThoughItsFolderCannotBeCreated() throws IOException {
    Path obstacle = Files.createFile(folder.resolve("swarm"));
    try (TestDispatcher dispatcher =
        new TestDispatcher(kit, engine, obstacle.resolve("agent"), clock).open(task)) {
      dispatcher.untilError(task, "waiting for the node's disk");
      Files.delete(obstacle);
      dispatcher.until(task, RUNNING);
    }
  }
}
