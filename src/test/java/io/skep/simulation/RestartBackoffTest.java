package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.HistoryVisibility;
import io.skep.agent.memory.Program;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.diagnosis.why.Asking;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.ServiceId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.state.RestartBackoff;
import io.skep.state.TaskWaits;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot whose tasks keep ending is restarted more slowly, unless its spec names the delay. */
final class RestartBackoffTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SimulatedSwarm swarm = new SimulatedSwarm(Seeds.generator(5), 0);
  private SimulatedNode node;

  @BeforeEach
  void oneNode() {
    node = swarm.join(Specs.node("active", Map.of()), Specs.description("n1", 8));
    swarm.run(Duration.ofSeconds(5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash:1", "job:1", "missing:1"})
  void afterFiveMinutesItWritesLessThanAFifthOfTheEvents(String image) {
    ServiceId id = create(spec(image));
    swarm.run(MINUTE);
    long early = eventsIn(Duration.ofMinutes(3));
    assertThat(delays(id)).allMatch(Optional::isEmpty);
    swarm.run(Duration.ofMinutes(4));
    swarm.killLeader();
    swarm.run(MINUTE);

    assertThat(eventsIn(Duration.ofMinutes(15))).isPositive().isLessThan(early);
    Task waiting = awaitWaiting(id);
    assertThat(TaskWaits.overdueReason(swarm.view(), waiting, swarm.time().instant()).orElseThrow())
        .contains("restarts are slowed to one in 60 s, the next at ");
    assertThat(ServiceHealth.of(swarm.view(), id, swarm.time().instant()).verdict().reason())
        .contains("times in a row", "restarts are slowed to one in 60 s");
  }

  @Test
  void whySaysOnlyOnceThatRestartsAreSlowed() {
    ServiceId id = create(spec("crash:1"));
    swarm.run(Duration.ofMinutes(12));
    String slot = awaitWaiting(id).slotName();
    MemoryLog log = new MemoryLog();
    swarm.log().log().forEach(event -> log.write(event.persistenceId(), event.recorded()));
    for (String name : List.of(id.value(), slot)) {
      assertThat(
              new Asking(log, swarm.time().instant(), HistoryVisibility.ALL)
                  .why(name)
                  .report()
                  .reason())
          .containsOnlyOnce("restarts are slowed")
          .containsOnlyOnce("the next at");
    }
  }

  @Test
  void aGivenDelayIsKeptEvenIfItIsTheDefault() {
    ServiceId id =
        create(crashing(new RestartPolicy(null, Duration.ofSeconds(5).toNanos(), null, null)));
    swarm.run(Duration.ofMinutes(8));
    assertThat(restartsIn(id, MINUTE)).isBetween(8L, 12L);
  }

  @Test
  void aLimitWithinAWindowIsStillReached() {
    ServiceId id =
        create(crashing(new RestartPolicy(null, null, 70L, Duration.ofMinutes(10).toNanos())));
    swarm.run(Duration.ofMinutes(9));
    assertThat(restartsIn(id, Duration.ofMinutes(3))).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"label", "force"})
  void anyUpdateEndsIt(String change) {
    ServiceId id = create(spec("crash:1"));
    swarm.run(Duration.ofMinutes(8));
    Task waiting = awaitWaiting(id);
    ServiceSpec before = swarm.view().service(id).orElseThrow().value().spec();
    swarm
        .log()
        .service(
            id,
            new ServiceCommand.UpdateService(
                change.equals("label") ? before.withLabel("a", "b") : StackFile.forcing(before, 1),
                1),
            swarm.user());

    swarm.run(Duration.ofSeconds(1));
    assertThat(TaskWaits.overdueReason(swarm.view(), waiting, swarm.time().instant()).orElse(""))
        .doesNotContain("slowed", "" + waiting.notBefore().truncatedTo(ChronoUnit.SECONDS));
    assertThat(restartsIn(id, Duration.ofSeconds(30))).isGreaterThanOrEqualTo(3);
    assertThat(restartsIn(id, Duration.ofMinutes(3))).isGreaterThan(20);
  }

  @Test
  void aGoodRunEndsIt() {
    ServiceId id = create(spec("crash:1"));
    swarm.run(Duration.ofMinutes(8));
    node.engine().withImage("crash:1", Program.exitsAfter(Duration.ofSeconds(70), 1));
    swarm.run(Duration.ofMinutes(3));
    node.engine().withImage("crash:1", Program.exitsAfter(Duration.ofSeconds(1), 1));
    swarm.run(Duration.ofSeconds(160));

    assertThat(restartsIn(id, MINUTE)).isGreaterThanOrEqualTo(8);
  }

  private static ServiceSpec spec(String image) {
    return Specs.replicated("web", 1).image(image).build();
  }

  private static ServiceSpec crashing(RestartPolicy policy) {
    return Specs.replicated("web", 1).image("crash:1").restart(policy).build();
  }

  private ServiceId create(ServiceSpec spec) {
    ServiceId id = new ServiceId(swarm.newId());
    swarm.log().service(id, new ServiceCommand.CreateService(spec), swarm.user());
    return id;
  }

  private long eventsIn(Duration time) {
    long before = swarm.view().index();
    swarm.run(time);
    return swarm.view().index() - before;
  }

  private long restartsIn(ServiceId id, Duration time) {
    long before = swarm.view().index();
    swarm.run(time);
    return swarm.log().log().stream()
        .filter(
            event ->
                event.index() > before
                    && event.recorded().event() instanceof TaskEvent.TaskCreated task
                    && task.serviceId().equals(id))
        .count();
  }

  private Stream<Task> tasks(ServiceId id) {
    return swarm.view().tasksOf(id).stream()
        .map(task -> swarm.view().task(task).orElseThrow().value());
  }

  private List<Optional<Duration>> delays(ServiceId id) {
    return tasks(id).map(RestartBackoff::backoffOf).toList();
  }

  /** Runs until a replacement has just been created, and returns it. */
  private Task awaitWaiting(ServiceId id) {
    for (int seconds = 0; restartsIn(id, Duration.ofSeconds(1)) == 0; seconds++) {
      assertThat(seconds).isLessThan(90);
    }
    swarm.run(Duration.ofSeconds(1));
    return tasks(id).filter(task -> task.desired() == TaskState.READY).findFirst().orElseThrow();
  }
}
