package io.skep.automation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When services are measured, and what their load does to their replicas. */
final class AutoscalerTest {
  private Limits limits = Limits.DEFAULT;
  private final LoopBench<LoadRequest, Load> bench =
      new LoopBench<>(() -> new Autoscaler(limits, Duration.ofSeconds(15)));

  @ParameterizedTest
  @CsvSource({"4,4.0,4", "4,4.3,4", "4,4.6,5", "4,2,2", "4,0,2", "4,-3,2", "4,180,8", "4,1e300,8"})
  void smallChangesOfTheLoadAreTolerated(long present, double needed, long next) {
    Autoscaling bounds = new Autoscaling(2, 8, Map.of(), "", Duration.ZERO);
    assertThat(ScalingPlan.replicas(bounds, present, needed)).isEqualTo(next);
  }

  @Test
  void theMetricThatNeedsMostCounts() {
    create(spec(2, "0s").withLabel(Autoscaling.LABEL_PREFIX + "memory", "100"));
    bench.outside = question -> new Load(60, 250, 0);
    bench.seconds(1);
    assertThat(replicas()).isEqualTo(5);
    assertThat(bench.reasons)
        .containsExactly(
            "cpu is 60.0 for each task, the target 50.0; memory is 250.0 for each task, the target"
                + " 100.0");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -100_000, 100_000})
  void aClockThatJumpsNeitherFreezesNorHurriesTheCooldown(long jump) {
    create(spec(2, "2m"));
    bench.outside = question -> new Load(100, 0, 0);
    bench.seconds(10);
    bench.now = bench.now.plusSeconds(jump);
    bench.seconds(109);
    assertThat(bench.asked).isEmpty();
    bench.seconds(1);
    assertThat(replicas()).isEqualTo(4);

    bench.start("web", 2);
    bench.now = bench.now.plusSeconds(jump);
    bench.seconds(120);
    assertThat(replicas()).isEqualTo(4);
    bench.seconds(1);
    assertThat(replicas()).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"0,60", "-100000,121", "100000,16"})
  void aNewLeaderGoesOnWithTheCooldownAsFarAsItsClockTells(long skew, long wait) {
    create(spec(2, "2m"));
    bench.outside = question -> new Load(100, 0, 0);
    bench.seconds(60);
    bench.failOver();
    bench.now = bench.now.plusSeconds(skew);
    bench.seconds(wait - 1);
    assertThat(replicas()).isEqualTo(2);
    bench.seconds(1);
    assertThat(replicas()).isEqualTo(4);
  }

  @Test
  void aLoadFromBeforeAChangeIsIgnored() {
    create(spec(2, "0s"));
    bench.seconds(1);
    bench.update(spec(3, "0s"));
    bench.answer(bench.asked.getFirst(), new Load(100, 0, 0));
    assertThat(replicas()).isEqualTo(3);
  }

  @Test
  void anAnswerCountsOnceAndOnlyInTime() {
    create(spec(2, "0s"));
    bench.seconds(62);
    assertThat(bench.cancelled).containsExactly(bench.asked.getFirst());
    assertThat(bench.reports).hasSize(1);
    bench.answer(bench.asked.getFirst(), new Load(200, 0, 0));
    assertThat(replicas()).isEqualTo(2);
    bench.answer(bench.asked.getLast(), new Load(100, 0, 0));
    bench.answer(bench.asked.getLast(), new Load(200, 0, 0));
    assertThat(replicas()).isEqualTo(4);
    assertThat(bench.loop.problems()).isEmpty();
  }

  @Test
  void theChangeOfADeadLeaderIsRefusedAfterThatOfTheNext() {
    create(spec(2, "0s"));
    bench.seconds(1);
    var late = bench.loop.onResponse(bench.view(), bench.asked.getFirst(), new Load(200, 0, 0));
    bench.failOver();
    bench.outside = question -> new Load(100, 0, 0);
    bench.seconds(1);
    bench.take(late);
    assertThat(replicas()).isEqualTo(4);
  }

  @Test
  void tasksThatDoNotRunAreNoReasonForFewer() {
    bench.create(spec(6, "0s"));
    bench.outside = question -> new Load(50, 0, 0);
    bench.seconds(1);
    bench.start("web", 2);
    bench.seconds(30);
    assertThat(bench.asked).hasSize(3);
    assertThat(replicas()).isEqualTo(6);
  }

  @Test
  void theSamplesTakeTurnsThroughAllTasks() {
    bench.create(spec(8, "0s"));
    var tasks = bench.start("web", 25);
    bench.outside = question -> new Load(50, 0, 0);
    bench.seconds(31);
    assertThat(bench.asked).allMatch(question -> question.sample().size() == 10);
    assertThat(bench.asked).flatMap(LoadRequest::sample).containsAll(tasks);
  }

  @Test
  void aStoppedOrUpdatingServiceIsLeftAlone() {
    bench.create(spec(0, "0s"));
    bench.seconds(20);
    bench.update(spec(2, "0s"));
    var paused = new UpdateStatus(UpdateState.PAUSED.toString(), bench.now, null, "");
    bench.send("web", new ServiceCommand.SetUpdateStatus(bench.service("web").revision(), paused));
    bench.seconds(20);
    assertThat(bench.asked).isEmpty();
    assertThat(bench.reports)
        .isEqualTo(bench.loop.problems())
        .singleElement()
        .asString()
        .contains("paused");

    bench.update(spec(3, "1h"));
    bench.seconds(1);
    assertThat(bench.loop.problems()).isEmpty();
  }

  @Test
  void aServiceGrowsAsFarAsTheSwarmAllowsAndSaysSoOnce() {
    limits = limits.with(Limit.TASKS, 9);
    bench.failOver();
    bench.create(Specs.service("other", 4));
    create(spec(2, "0s"));
    bench.outside = question -> new Load(400, 0, 0);
    bench.seconds(60);
    assertThat(replicas()).isEqualTo(5);
    assertThat(bench.reports)
        .containsExactly(
            new AutomationProblem(
                "web", "it needs more replicas than the setting skep.limits.tasks allows"))
        .isEqualTo(bench.loop.problems());
  }

  @Test
  void aTroubleIsReportedOnceUntilItEnds() {
    create(spec(2, "0s"));
    for (int round = 0; round < 5; round++) {
      bench.seconds(15);
      LoadRequest question = bench.asked.getLast();
      if (round == 3) {
        bench.answer(question, new Load(50, 0, 0));
      } else {
        bench.take(bench.loop.onFailure(bench.view(), question, "no answer"));
      }
    }
    assertThat(bench.reports).hasSize(2);
  }

  @Test
  void itRestsWhileNoServiceAsks() {
    bench.create(Specs.service("plain", 1));
    create(spec(2, "0s"));
    bench.seconds(1);
    assertThat(bench.loop.isIdle()).isFalse();
    bench.send("web", new ServiceCommand.RemoveService());
    bench.seconds(1);
    assertThat(bench.loop.isIdle()).isTrue();
    assertThat(bench.cancelled).hasSize(1).isEqualTo(bench.asked);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          max      | many | max: "many" (expected: a number above 0)
          max      | 1    | max: "1" (expected: a number of replicas, at least the minimum 2)
          min      | 0.5  | min: "0.5" (expected: at least 1)
          cpu      | 0    | cpu: "0" (expected: a number above 0)
          cooldown | 5    | cooldown: "5" (expected: a duration, such as 5m)
          target   | 5    | query: missing (expected: a PromQL query, since there is a target)
          query    | up   | target: missing (expected: the amount of the query's value for each task)
          """)
  void aWrongLabelIsNamedWithItsValue(String key, String value, String message) {
    ServiceSpec wrong = spec(2, "0s").withLabel(Autoscaling.LABEL_PREFIX + key, value);
    assertThat(Autoscaling.validate(wrong).orElseThrow().message())
        .isEqualTo(Autoscaling.LABEL_PREFIX + message);
    assertThat(Autoscaling.of(wrong)).isEmpty();
  }

  private static ServiceSpec spec(long replicas, String cooldown) {
    return Specs.service("web", replicas)
        .withLabel(Autoscaling.LABEL_PREFIX + "min", "2")
        .withLabel(Autoscaling.LABEL_PREFIX + "max", "8")
        .withLabel(Autoscaling.LABEL_PREFIX + "cpu", "50")
        .withLabel(Autoscaling.LABEL_PREFIX + "cooldown", cooldown);
  }

  private void create(ServiceSpec spec) {
    bench.create(spec);
    bench.start("web", spec.replicas().orElseThrow().intValue());
  }

  private long replicas() {
    return bench.service("web").spec().replicas().orElseThrow();
  }
}
