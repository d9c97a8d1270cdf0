package io.skep.agent.container;

import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.model.spec.TaskState.SHUTDOWN;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.HostDaemons;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.memory.Call.Operation;
import io.skep.model.FormerNodes;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.protocol.AssignedTask;
import io.skep.testbed.Advice;
import io.skep.testdata.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a restore, or a stop that failed, two containers of a slot wrote to one volume. */
final class SingleWriterRuleTest extends AgentBench {
  private static final String DB =
      "{\"Image\":\"app\",\"Mounts\":[{\"Type\":\"volume\",\"Source\":\"data\",\"Target\":\"/d\"}]}";

  private final NodeId other = someNode();
  private final AssignedTask db = Tasks.of("new", DB);

  @AfterEach
  void forgetTheOtherNode() {
    TmpfsDirectory.find(HostDaemons.DIRECTORY_NAME).delete(other.value());
  }

  private static NodeId someNode() {
    return new NodeId(UUID.randomUUID().toString().replace("-", ""));
  }

  private AssignedTask like(String id, ServiceId service, String name, long slot, NodeId node) {
    return new AssignedTask(
        new TaskId(id),
        service,
        name,
        Map.of(),
        slot,
        node,
        db.spec(),
        db.endpoint(),
        null,
        RUNNING,
        db.status(),
        1);
  }

  /** Runs a container that the agent has not started. */
  private AssignedTask leftBehind(AssignedTask old) {
    engine.start(engine.create(ContainerRequest.of(old, Tasks.container(old), List.of())));
    return old;
  }

  @Test
  void aSlotWaitsForItsContainerThatCannotBeStoppedAndSaysWhy() {
    AssignedTask old = Tasks.of("old", DB);
    try (TestDispatcher dispatcher = dispatcher().open(old)) {
      dispatcher.until(old, RUNNING);
      engine.refuseToStop(old.name(), "no exit event");
      assertThat(dispatcher.assign(old.withDesired(SHUTDOWN), db).untilError(db, "exit event"))
          .isEqualTo(
              "waiting for container all.1.old (c1) to stop, as both would write to volume data:"
                  + " no exit event");
      assertThat(heard(Operation.START, db)).isZero();
      engine.refuseToStop(old.name(), null);
      assertThat(dispatcher.until(db, RUNNING).err()).isNull();
    }
  }

  @Test
  void whatTheManagersWantSideBySideSharesTheVolume() {
    AssignedTask startFirst = Tasks.of("old", DB);
    AssignedTask otherSlot = like("s2", db.serviceId(), "all", 2, Tasks.NODE);
    AssignedTask otherService = like("s3", new ServiceId("backup"), "backup", 1, Tasks.NODE);
    AssignedTask oneOff =
        like(
            "s4",
            OneOffNames.serviceId(db.serviceId(), new TaskId("s4")),
            OneOffNames.serviceName("all"),
            1,
            Tasks.NODE);
    try (TestDispatcher dispatcher = dispatcher().open(startFirst, otherSlot, otherService)) {
      for (AssignedTask stuck : List.of(otherSlot, otherService)) {
        dispatcher.until(stuck, RUNNING);
        engine.refuseToStop(stuck.name(), "no exit event");
        dispatcher.assign(stuck.withDesired(SHUTDOWN));
      }
      dispatcher.until(startFirst, RUNNING);
      dispatcher.assign(db, oneOff).until(db, RUNNING);
      dispatcher.until(oneOff, RUNNING);
      assertThat(dispatcher.errors(db)).isEmpty();
      assertThat(engine.containers()).hasSize(5).allMatch(each -> each.phase() == Phase.RUNNING);
    }
  }

  @Test
  void whatTheHostRanUnderAnotherNodeIdIsStoppedFirst() {
    AssignedTask old = leftBehind(like("old", db.serviceId(), "all", 1, other));
    AssignedTask sibling = leftBehind(like("web", new ServiceId("web"), "web", 1, other));
    engine.refuseToStop(old.name(), "no exit event");
    try (TestDispatcher dispatcher = dispatcher().open(db)) {
      assertThat(dispatcher.untilError(db, "exit event")).contains("all.1.old", "Skep stops it");
      assertThat(heard(Operation.START, db)).isZero();
      engine.refuseToStop(old.name(), null);
      dispatcher.until(db, RUNNING);
      assertThat(container(old).phase()).isEqualTo(Phase.ENDED);
      await().until(() -> container(sibling).phase() == Phase.ENDED);
    }
  }

  @Test
  void aRestoredNodeStopsOldContainersThoughItHasNoTasks() throws IOException {
    AssignedTask old = leftBehind(like("old", new ServiceId("newer"), "web", 1, other));
    Files.writeString(
        folder.resolve(FormerNodes.FILE), "{\"nodes\":[\"" + other + "\"],\"services\":{}}");
    try (TestDispatcher _ = dispatcher().open()) {
      await().until(() -> container(old).phase() == Phase.ENDED);
    }
  }

  @Test
  void aNamesakeOfAnotherSwarmIsAwaitedButNeverStopped() {
    AssignedTask namesake = leftBehind(like("old", new ServiceId("theirs"), "all", 1, other));
    try (TestDispatcher dispatcher = dispatcher().open(db)) {
      String[] stop = Advice.arguments(dispatcher.untilError(db, "leaves it alone"), "docker stop");
      assertThat(container(namesake).phase()).isEqualTo(Phase.RUNNING);
      assertThat(engine.calls()).noneMatch(call -> call.operation() == Operation.STOP);
      engine.stop(stop[1], Duration.ZERO);
      dispatcher.until(db, RUNNING);
    }
  }

  @Test
  void aUsersContainerWithTheLabelsOfATaskIsNeitherAwaitedNorStopped() {
    AssignedTask committed = like("old", db.serviceId(), "all", 1, other);
    ContainerRequest its = ContainerRequest.of(committed, Tasks.container(committed), List.of());
    engine.start(engine.create(Requests.container("debug", its.labels(), its.spec())));
    try (TestDispatcher dispatcher = dispatcher().open(db)) {
      dispatcher.until(db, RUNNING);
      assertThat(engine.containers()).hasSize(2).allMatch(each -> each.phase() == Phase.RUNNING);
    }
  }

  @Test
  void aContainerWithClusterVolumesIsLeftToTheLeader() {
    Map<String, String> labels =
        Map.of(TaskLabels.NODE_ID, "former", TaskLabels.CLUSTER_VOLUMES, "v1");
    SingleWriterRule rule = new SingleWriterRule(_ -> false, Set.of("former"));

    assertThat(rule.isLeftOver(new ContainerSummary("c1", "db.1.a", "db", labels, true, Set.of())))
        .isFalse();
  }

  @Test
  void aNodeThatWasSeenLiveStaysSoWhileItsDaemonRestarts(@TempDir Path memory) throws Exception {
    HostDaemons theirs = new HostDaemons(other, TmpfsDirectory.at(memory), () -> false);
    HostDaemons ours = new HostDaemons(Tasks.NODE, TmpfsDirectory.at(memory), () -> false);
    assertThat(ours.isLive(other.value())).isFalse();
    try (EngineCalls calls = new EngineCalls(1, 1)) {
      var _ = calls.runWithoutTimeout(theirs::holdLock);
      await().until(() -> ours.isLive(other.value()));
    }
    await().until(() -> !seesLive(memory, other));
    assertThat(ours.isLive(other.value())).isTrue();
  }

  @Test
  void twoDaemonsKnowEachOtherFromTheStartOfTheLaterOne(@TempDir Path memory) {
    HostDaemons first = new HostDaemons(other, TmpfsDirectory.at(memory), () -> false);
    HostDaemons later = new HostDaemons(Tasks.NODE, TmpfsDirectory.at(memory), () -> false);
    try (EngineCalls calls = new EngineCalls(1, 1)) {
      var _ = calls.runWithoutTimeout(first::holdLock);
      await().until(() -> seesLive(memory, other));
      var _ = calls.runWithoutTimeout(later::holdLock);
      await().until(() -> Files.exists(memory.resolve(other + "/seen-by-" + Tasks.NODE)));
    }
    await().until(() -> !seesLive(memory, other) && !seesLive(memory, Tasks.NODE));
    assertThat(first.isLive(Tasks.NODE.value())).isTrue();
    assertThat(later.isLive(other.value())).isTrue();
  }

  /** Asks as a daemon that has never run on this host before. */
  private static boolean seesLive(Path memory, NodeId node) {
    return new HostDaemons(someNode(), TmpfsDirectory.at(memory), () -> false).isLive(node.value());
  }

  @Test
  void theContainerOfALiveCopyOfTheSwarmIsNeverStopped() {
    AssignedTask original = leftBehind(like("old", db.serviceId(), "all", 1, other));
    ContainerNetworks taken = ContainerNetworks.none(ContainerNetworks.OTHER_DAEMON);
    try (TestDispatcher dispatcher =
        new TestDispatcher(kit, engine, taken, folder, clock, TestDispatcher.QUICK).open(db)) {
      dispatcher.untilError(db, "leaves it alone");
      assertThat(container(original).phase()).isEqualTo(Phase.RUNNING);
      assertThat(heard(Operation.START, db)).isZero();
    }
  }
}
