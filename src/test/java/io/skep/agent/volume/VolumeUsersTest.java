package io.skep.agent.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeHandle;
import io.skep.simulation.Specs;
import io.skep.testdata.Requests;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A node gives a volume up only if no container of its host runs with it. */
final class VolumeUsersTest {
  private static final NodeId SELF = new NodeId("self");
  private static final NodeId FORMER = new NodeId("former");

  private final InMemoryEngine engine =
      new InMemoryEngine(InstantSource.fixed(Instant.EPOCH))
          .withImage("db", Program.runsUntilStopped());

  private String create(String task, String node, String volumes) {
    return engine.create(
        Requests.container(
            task,
            Map.of(
                TaskLabels.TASK_ID,
                task,
                TaskLabels.NODE_ID,
                node,
                TaskLabels.CLUSTER_VOLUMES,
                volumes),
            Specs.replicated("db", 1).image("db").build().taskTemplate().containerSpec()));
  }

  private Optional<AgentAnswer> ask(NodeId holder, Predicate<TaskId> concerned) {
    VolumeHandle data =
        new VolumeHandle(new VolumeId("data"), "store", null, null, Map.of(), Map.of());
    return new VolumeUsers(engine)
        .checkRelease(
            new AgentQuestion.UnmountVolume(data, 1, List.of(), false, holder), SELF, concerned);
  }

  private List<String> running() {
    return engine.containers().stream()
        .filter(each -> each.phase() == ContainerView.Phase.RUNNING)
        .map(ContainerView::name)
        .toList();
  }

  @Test
  void itWaitsForItsOwnTasksThatAreConcerned() {
    engine.start(create("one", "self", "logs,data"));
    engine.start(create("two", "self", "logs"));
    assertThat(ask(SELF, task -> task.value().equals("one")))
        .containsInstanceOf(AgentAnswer.Unable.class);
    assertThat(ask(SELF, task -> !task.value().equals("one"))).isEmpty();
    assertThat(running()).containsExactly("one", "two");
    engine.crash("one", 1);
    assertThat(ask(SELF, _ -> true)).isEmpty();
  }

  @Test
  void itRemovesAContainerThatCouldStillBeStarted() {
    create("one", "self", "data");
    assertThat(ask(SELF, _ -> true)).isEmpty();
    assertThat(engine.containers()).isEmpty();
  }

  @Test
  void itStopsThoseOfItsFormerNodeAndNamesOthers() {
    engine.start(create("old", "former", "data"));
    engine.start(create("elsewhere", "former", "logs"));
    engine.start(create("strange", "unknown", "data"));
    assertThat(ask(FORMER, _ -> true).orElseThrow())
        .isInstanceOf(AgentAnswer.VolumeWork.class)
        .asString()
        .contains("container strange");
    assertThat(running()).containsExactly("elsewhere", "strange");
  }
}
