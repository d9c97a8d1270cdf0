package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.service.ServiceCommand;
import io.skep.leader.nodework.DataMoves;
import io.skep.leader.nodework.ImagePrefetcher;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.MovePlan;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For how long the leader asks a node that gives no answer, whichever work it is for. */
final class NodeWorkTest {
  private final SimulatedSwarm swarm = new SimulatedSwarm(Seeds.generator(1), 0);
  private final ServiceId service = new ServiceId(swarm.newId());

  /** When the node that joined last has got each question. */
  private final List<Duration> asked = new ArrayList<>();

  private Function<AgentQuestion, AgentAnswer> answers = _ -> AgentAnswer.Unable.NOT_CONNECTED;
  private SimulatedNode last;

  NodeWorkTest() {
    new Administrator(swarm).initialize(Release.CURRENT.format());
    SimulatedNodeWork.equip(
        swarm,
        (node, question) -> {
          if (node.equals(last)) {
            asked.add(swarm.time().elapsed());
          }
          return answers.apply(question);
        },
        _ -> List.of(new ImagePrefetcher(), new DataMoves()));
  }

  private void join(String name, Release release) {
    last =
        swarm.join(Specs.node("active", Map.of()), Specs.description(name, 4).withRelease(release));
    swarm.run(Duration.ofSeconds(3));
  }

  private void deploy(ServiceSpec spec) {
    ServiceCommand command =
        swarm
            .view()
            .service(service)
            .<ServiceCommand>map(
                it -> new ServiceCommand.UpdateService(spec, it.value().revision()))
            .orElse(new ServiceCommand.CreateService(spec));
    var _ = swarm.users().service(service, command, swarm.user());
    swarm.run(Duration.ofSeconds(10));
  }

  /** Starts an update of two nodes' tasks, in which the second waits for an hour for its turn. */
  private void updateSlowly(Release ofSecond) {
    join("n1", Release.CURRENT);
    var slowly = new UpdateConfig(1, Duration.ofHours(1).toNanos(), "pause", 0, 0, "stop-first");
    Specs web = Specs.replicated("web", 1).image("web:1").update(slowly);
    deploy(web.build());
    join("n2", ofSecond);
    deploy(web.replicas(2).build());
    deploy(web.replicas(2).image("web:2").build());
  }

  @Test
  void aNodeThatIsNotConnectedIsAskedForHalfAMinute() {
    updateSlowly(Release.CURRENT);
    swarm.run(Duration.ofMinutes(30));

    assertThat(asked.getLast().minus(asked.getFirst()))
        .isBetween(Duration.ofSeconds(29), Duration.ofSeconds(31));
  }

  @Test
  void aNodeThatHasAnsweredIsAskedAgainOnlyByANewLeader() {
    answers = _ -> new AgentAnswer.Pulled(true);
    updateSlowly(Release.CURRENT);
    swarm.run(Duration.ofMinutes(30));
    assertThat(asked).hasSize(1);

    swarm.killLeader();
    swarm.run(Duration.ofMinutes(1));
    assertThat(asked).hasSize(2);
  }

  @Test
  void aNodeThatIsTooOldIsNotAsked() {
    updateSlowly(Release.V0_1);

    assertThat(swarm.view().tasksOn(last.id())).isNotEmpty();
    assertThat(asked).isEmpty();
  }

  /** The manual gives a silent node five minutes, and a pull that fails a tenth of that. */
  @ParameterizedTest
  @CsvSource({"false, 300", "true, 30"})
  void aMoveIsGivenUpIfItsNewNodeDoesNotGetTheImage(boolean pullFails, int seconds) {
    join("n1", Release.CURRENT);
    NodeId from = last.id();
    deploy(Specs.replicated("db", 1).image(Images.GOOD).mounting(Specs.volume("data")));
    join("n2", Release.CURRENT);
    if (pullFails) {
      answers =
          question ->
              question instanceof AgentQuestion.FindImages
                  ? new AgentAnswer.Images(List.of())
                  : new AgentAnswer.Pulled(false);
    }
    MovePlan plan = new MovePlan(swarm.view(), from, DataGroup.on(swarm.view(), from), null, false);
    var part =
        plan.entries(Map.of(from, survey(true), last.id(), survey(false)), Map.of())
            .getFirst()
            .part();
    MoveId id = new MoveId(swarm.newId());
    var _ =
        swarm
            .users()
            .move(
                id,
                new MoveCommand.StartMove(new MoveSpec(plan.host(from), List.of(part), null)),
                swarm.user());

    swarm.run(Duration.ofSeconds(seconds - 2));
    assertThat(phase(id)).isEqualTo(MovePhase.COPYING);
    swarm.run(Duration.ofSeconds(5));
    assertThat(phase(id)).isIn(MovePhase.DISCARDING, MovePhase.FAILED);
  }

  private static VolumeSurvey survey(boolean hasData) {
    var data = new VolumeSurvey.Volume("data", hasData, !hasData, 100, 1, "", List.of());
    return new VolumeSurvey(List.of(data), 1_000_000, 1_000_000, "");
  }

  private MovePhase phase(MoveId id) {
    return swarm.view().shared().moves().get(id).orElseThrow().value().phase();
  }
}
