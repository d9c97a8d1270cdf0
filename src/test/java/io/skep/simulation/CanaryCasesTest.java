package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.automation.ImagePlan;
import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import io.skep.automation.ScalingPlan;
import io.skep.command.admission.ServiceRules;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.CommandResult;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.state.CanaryProgress;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What canaries do when they meet failures, further updates and automation. */
final class CanaryCasesTest extends LawBench {
  private static final Duration MOMENT = Duration.ofSeconds(30);
  private static final Specs OLD =
      Specs.replicated("web", 3).update(new UpdateConfig(1, 0, "continue", 0, 1, "stop-first"));
  private static final Specs NEW = OLD.image("alpine:2");

  private final NodeId node = swarm.join("n1", 4, Map.of());
  private final ServiceId id = swarm.create(labelled(OLD));
  private List<Task> old = List.of();

  @BeforeEach
  void start() {
    swarm.settle(MOMENT);
    old = running(id);
  }

  private static ServiceSpec labelled(Specs specs) {
    return specs.build().withLabel(CanaryPolicy.LABEL, "1");
  }

  private void deploy(ServiceSpec spec) {
    swarm.update(id, spec);
    swarm.settle(MOMENT);
  }

  private CommandResult give(ServiceCommand command) {
    return swarm.commands().service(id, command, swarm.user()).toCompletableFuture().join();
  }

  private CommandResult promote() {
    return give(new ServiceCommand.PromoteCanaries(swarm.service(id).revision()));
  }

  private TaskId canary() {
    return CanaryProgress.of(swarm.view(), id).orElseThrow().tasks().getFirst().id();
  }

  /** Returns the tags of the running tasks, as {@code 1112}. */
  private String tags() {
    return running(id).stream()
        .map(task -> task.spec().image().split(":", 2)[1])
        .sorted()
        .collect(Collectors.joining());
  }

  @Test
  void aCanaryWaitsAndStaysAfterItsPromotion() {
    deploy(labelled(NEW));
    swarm.settle(Duration.ofDays(1));
    Task canary = running(id).getLast();
    assertThat(running(id)).hasSize(4).containsAll(old);
    assertThat(status(id).message())
        .isEqualTo("waiting for 'skep promote web'; 1 of 1 canary healthy");
    assertThat(ServiceHealth.of(swarm.view(), id, swarm.clock().instant()).verdict().code())
        .isEqualTo("canaries");
    promote();
    swarm.settle(LONG);
    assertThat(tags()).isEqualTo("222");
    assertThat(running(id)).contains(canary);
    assertThat(status(id).state()).isEqualTo("completed");
    swarm.rollBack(id);
    swarm.settle(LONG);
    assertThat(tags()).isEqualTo("111");
  }

  @Test
  void aLateFailureOfASecondUpdateReturnsToTheLastGoodSpec() {
    deploy(labelled(NEW));
    deploy(labelled(OLD.image("alpine:3").replicas(1)));
    assertThat(tags()).isEqualTo("1113");
    assertThat(give(new ServiceCommand.PromoteCanaries(2)))
        .isInstanceOf(CommandResult.Refused.class);
    swarm.clock().advance(Duration.ofHours(1));
    TaskId canary = canary();
    swarm.agents().kill(canary);
    swarm.settle(LONG);
    assertThat(swarm.service(id).spec()).isEqualTo(labelled(OLD));
    assertThat(running(id)).isEqualTo(old);
    assertThat(swarm.tasks(id)).hasSize(5);
    assertThat(status(id).message())
        .startsWith("rollback completed; canaries taken back: task " + canary + " failed");
  }

  @Test
  void aDrainMovesOldTasksAsOldOnes() {
    deploy(labelled(NEW));
    NodeId other = swarm.join("n2", 4, Map.of());
    swarm.availability(node, "drain");
    swarm.settle(LONG);
    assertThat(tags()).isEqualTo("1112");
    assertThat(running(id)).allMatch(task -> other.equals(task.nodeId()));
  }

  @Test
  void aRepeatedDeployAndAScalingKeepTheCanary() {
    deploy(labelled(NEW));
    TaskId canary = canary();
    deploy(labelled(NEW));
    assertThat(swarm.service(id).revision()).isEqualTo(2);
    deploy(labelled(NEW.replicas(4)));
    assertThat(canary()).isEqualTo(canary);
    assertThat(tags()).isEqualTo("11112");
    swarm.rollBack(id);
    swarm.settle(LONG);
    assertThat(tags()).isEqualTo("1111");
  }

  @Test
  void theLabelNeedsAFinishedUpgrade() {
    SimulatedSwarm earlier = new SimulatedSwarm(Seeds.generator(1), 0);
    new Administrator(earlier).initialize(Release.V0_2.format());
    var rule = ServiceRules.of(earlier.view(), id, new ServiceCommand.CreateService(labelled(OLD)));
    assertThat(rule.check(earlier.view()).orElseThrow().message()).contains("skep upgrade finish");
  }

  @Test
  void theOldSpecEndsTheWait() {
    deploy(labelled(NEW));
    deploy(labelled(OLD));
    assertThat(running(id)).isEqualTo(old);
    assertThat(swarm.service(id).hasNoOpenUpdate()).isTrue();
  }

  @Test
  void theAutoscalerGoesOnWithOldTasks() {
    UnaryOperator<ServiceSpec> scaled =
        spec ->
            spec.withLabel("io.skep.autoscale.max", "5").withLabel("io.skep.autoscale.cpu", "50");
    deploy(scaled.apply(labelled(OLD)));
    deploy(scaled.apply(labelled(NEW)));
    var question = new LoadRequest(1, id, 3, 4, List.of(), "");
    give(
        ScalingPlan.of(swarm.view(), Limits.DEFAULT, question, new Load(100, 0, 0))
            .change()
            .command());
    swarm.settle(MOMENT);
    assertThat(tags()).isEqualTo("111112");
  }

  @Test
  void aTrackedDigestGetsACanaryAndIsNotTriedTwice() {
    give(ImagePlan.of(swarm.view(), id, swarm.service(id), "sha256:b").orElseThrow().command());
    swarm.settle(MOMENT);
    swarm.agents().kill(canary());
    swarm.settle(LONG);
    assertThat(running(id)).isEqualTo(old);
    assertThat(ImagePlan.of(swarm.view(), id, swarm.service(id), "sha256:b")).isEmpty();
  }

  @Test
  void aRebalanceHasNoCanaries() {
    NodeId other = swarm.join("n2", 4, Map.of());
    give(
        new ServiceCommand.ChangeAutomatically(
            Automatic.Kind.REBALANCE,
            RebalanceLabel.set(labelled(OLD), 2, List.of(1L)),
            1,
            1,
            "uneven"));
    swarm.settle(LONG);
    assertThat(running(id)).hasSize(3).anyMatch(task -> other.equals(task.nodeId()));
  }

  @Test
  void aCanaryWithoutRoomCannotBePromotedAndIsTakenBack() {
    deploy(labelled(NEW.placement(new Placement(null, null, 3, null))));
    assertThat(promote().toString()).contains("0 of 1 canary healthy", "max replicas");
    swarm.settle(LONG.plus(LONG));
    assertThat(status(id).message()).contains("not healthy within 10m", "max replicas");
    assertThat(running(id)).isEqualTo(old);
  }

  @Test
  void aPromotedCanaryIsStillMonitored() {
    deploy(
        labelled(NEW.update(new UpdateConfig(1, 0, "rollback", LONG.toNanos(), 0, "stop-first"))));
    TaskId canary = canary();
    promote();
    swarm.settle(MOMENT);
    swarm.agents().kill(canary);
    swarm.settle(LONG);
    assertThat(tags()).isEqualTo("111");
  }

  /** The scaling took the canary's slot, and the update the last old task: nothing served. */
  @Test
  void theCanaryStaysIfItsUpdateLowersTheReplicas() {
    deploy(labelled(NEW.replicas(1)));
    TaskId canary = canary();
    promote();
    swarm.settle(LONG);
    assertThat(running(id)).containsExactly(Past.task(swarm.view(), canary));
  }
}
