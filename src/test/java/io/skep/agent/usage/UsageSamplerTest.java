package io.skep.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.ContainerUsage;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.UsageReport;
import io.skep.simulation.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UsageSamplerTest {
  private static final long STEP = 10_000;

  private final Map<String, ContainerUsage> engine = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private long now = 1_000_000 * STEP;
  private final UsageSampler sampler = sampler(true);

  private UsageSampler sampler(boolean enabled) {
    return new UsageSampler(
        new UsageSettings(enabled, Duration.ofMillis(STEP)),
        container -> {
          asked.add(container);
          return Optional.ofNullable(engine.get(container));
        },
        () -> Instant.ofEpochMilli(now));
  }

  private static TaskStatus status(TaskState state, String container) {
    return new TaskStatus(null, state, null, null, new ContainerStatus(container, 7, 0), null);
  }

  private void start(String task, String service, long slot, boolean fresh) {
    TaskStatus status = status(TaskState.RUNNING, task);
    sampler.onAssigned(
        new AssignedTask(
            new TaskId(task),
            new ServiceId(service),
            service,
            Map.of(),
            slot,
            new NodeId("n"),
            Specs.replicated(service, 1).task(),
            null,
            null,
            TaskState.RUNNING,
            status,
            1,
            null,
            null));
    sampler.onStatus(new TaskId(task), status, fresh);
  }

  private void tick(String task, long cpuSeconds, long bytes, boolean costly) {
    engine.put(task, new ContainerUsage(cpuSeconds * 1_000_000_000, bytes, costly));
    now += STEP;
    sampler.sample();
  }

  private UsageReport report(int slots, long step, int points, long managerAhead) {
    long end = now + managerAhead;
    return (UsageReport)
        sampler.usageReport(
            new AgentQuestion.ReadUsage(List.of("web"), slots, end, end, step, points));
  }

  @Test
  void theTasksOfASlotContinueOneLineAndOutliveTheirContainers() {
    start("a", "web", 1, true);
    tick("a", 5, 100, false);
    tick("a", 15, 300, false);
    sampler.onStatus(new TaskId("a"), status(TaskState.FAILED, "a"), true);
    tick("a", 15, 300, false);
    start("b", "web", 1, true);
    tick("b", 1, 50, false);

    UsageReport.Points points =
        new UsageReport.Points(
            List.of(500_000L, 1_000_000L, -1L, 100_000L), List.of(100L, 300L, -1L, 50L));
    assertThat(report(9, STEP, 4, 0).series())
        .containsExactly(new UsageReport.Series("web", 1, "b", points));
    assertThat(report(9, STEP, 4, 3_600_000).total()).as("a wrong clock").isEqualTo(points);
    assertThat(report(9, 2 * STEP, 2, 0).total())
        .isEqualTo(new UsageReport.Points(List.of(750_000L, 100_000L), List.of(300L, 50L)));
    now += UsageRing.TICKS * STEP;
    tick("b", 1, 60, false);
    assertThat(report(9, STEP, 720, 0).total().memory()).containsOnly(-1L, 60L);
  }

  @Test
  void servicesThatWereNotNamedAreOneSeriesOfANodeAndNoneOfAService() {
    for (String service : List.of("web", "db", "cache")) {
      start(service, service, 1, true);
      engine.put(service, new ContainerUsage(1, 10, false));
    }
    tick("web", 1, 1, false);
    assertThat(report(0, STEP, 1, 0).series())
        .extracting(each -> each.service() + each.points().memory())
        .containsExactly("[20]", "web[1]");
    assertThat(report(0, STEP, 1, 0).total().memory()).containsExactly(21L);
    assertThat(report(9, STEP, 1, 0).total().memory()).containsExactly(1L);
  }

  @Test
  void anEngineIsAskedSeldomAndAnAdoptedTaskHasNoPeak() {
    start("a", "web", 1, false);
    for (int i = 0; i <= 6; i++) {
      tick("a", 9000 + 2 * i, 5, true);
    }
    assertThat(asked).hasSize(2);
    assertThat(report(1, STEP, 7, 0).total().microCpus())
        .startsWith(-1L)
        .filteredOn(each -> each >= 0)
        .hasSize(6)
        .containsOnly(200_000L);
  }

  @Test
  void aNodeThatDoesNotMeasureSaysSo() {
    assertThat(
            sampler(false)
                .usageReport(new AgentQuestion.ReadUsage(List.of(), 0, now, now, STEP, 1)))
        .isEqualTo(new AgentAnswer.Unable("skep.usage.enabled is off there"));
  }
}
