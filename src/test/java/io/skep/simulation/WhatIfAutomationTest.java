package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.automation.Rebalancing;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.ForecastBudget;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Seeds;
import io.skep.whatif.RecordedPeriod;
import io.skep.whatif.Report;
import io.skep.whatif.WhatIf;
import io.skep.whatif.WhatIfChanges;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What automation did is part of the record, be it as the plain updates of format 2 or with the
 * marks of format 3. The replay once dropped it all, so a service that had grown from 2 to 6
 * replicas stayed at 2, and a swarm seemed to do without a node that it needed.
 */
@Tag("integration")
final class WhatIfAutomationTest {
  private static final long CPU = 1_000_000_000L;
  private static final Duration WHILE = Duration.ofSeconds(40);
  private static final Map<String, String> AUTOSCALED =
      Map.of(
          ChangeLaws.MIN,
          "2",
          ChangeLaws.MAX,
          "8",
          "io.skep.autoscale.cpu",
          String.valueOf(Surroundings.TARGET),
          "io.skep.autoscale.cooldown",
          "5s");

  private final SimulatedSwarm swarm = new SimulatedSwarm(Seeds.generator(3), 0);
  private final Surroundings surroundings = new Surroundings(swarm.chance());
  private int start;

  private void begin(int format) {
    swarm.equipLeaders(new SimulatedAutomation(swarm, surroundings, situation -> {})::start);
    new Administrator(swarm).initialize(format);
    join("n1");
    start = swarm.log().size();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void anAutoscaledHistoryIsPlacedAsRecorded(int format) {
    begin(format);
    join("n2");
    grow(create(web(CPU, AUTOSCALED)));

    Report report = ask(WhatIfChanges.NONE);

    assertThat(report.fidelity()).isEqualTo(new Report.Fidelity(6, 6));
    assertThat(report.moved()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aNodeThatTheAutoscalerFilledIsNeeded(int format) {
    begin(format);
    NodeId n2 = join("n2");
    grow(create(web(CPU, AUTOSCALED)));

    Report report = ask(new WhatIfChanges(Set.of(n2), List.of(), Map.of()));

    assertThat(report.was().waiting()).isZero();
    assertThat(report.would().waiting()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void scalingsApplyToAnotherSpecAndDoNotPutTheOldOneBack(int format) {
    begin(format);
    ServiceId web = create(web(CPU, AUTOSCALED));
    grow(web);

    Report report = ask(web, StackFile.scaled(web(CPU / 2, AUTOSCALED), 8L));

    assertThat(report.was().waiting()).isEqualTo(2);
    assertThat(report.would().waiting()).isZero();
    assertThat(mostReserved(report)).as("six tasks, not the spec's eight").isEqualTo(3 * CPU);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void scalingsKeepToTheLimitsOfAnotherSpecAndEndWithoutThem(int format) {
    begin(format);
    ServiceId web = create(web(CPU, AUTOSCALED));
    grow(web);

    assertThat(mostReserved(ask(web, web(CPU, AUTOSCALED).withLabel(ChangeLaws.MAX, "3"))))
        .isEqualTo(3 * CPU);
    assertThat(mostReserved(ask(web, web(CPU, Map.of())))).isEqualTo(2 * CPU);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void runsAreRepeatedAndAnotherSpecHasItsOwnSchedule(int format) {
    begin(format);
    ServiceId job = create(job(Timetable.EVERY_10_SECONDS));
    swarm.run(Duration.ofSeconds(65));

    assertThat(ask(WhatIfChanges.NONE).fidelity()).isEqualTo(new Report.Fidelity(7, 7));
    assertThat(ask(job, job(Timetable.EVERY_30_SECONDS)).would().placements()).isEqualTo(3);
    assertThat(ask(job, StackFile.labeled(job(Timetable.HOURLY), Map.of())).would().placements())
        .isEqualTo(1);
  }

  @Test
  void aRunThatAnUpdateHasStoppedEndsWithoutThatUpdateToo() {
    begin(3);
    ServiceSpec spec = job(Timetable.EVERY_10_SECONDS);
    ServiceId job = create(spec);
    swarm.run(Duration.ofSeconds(15));
    while (swarm.view().tasks().values().stream()
        .noneMatch(task -> task.value().state() == TaskState.RUNNING)) {
      swarm.run(Duration.ofMillis(10));
    }
    long revision = swarm.view().services().get(job).value().revision();
    swarm
        .users()
        .service(
            job,
            new ServiceCommand.UpdateService(spec.withLabel("a", "b"), revision),
            swarm.user());
    swarm.run(Duration.ofSeconds(45));

    assertThat(ask(job, spec).would().placements()).isEqualTo(7);
  }

  /** An event has the time of its command. On a busy leader, commands overtake each other. */
  @Test
  void theOrderOfTheLogCountsAndNotThatOfItsTimes() {
    begin(3);
    join("n2");
    join("n3");
    create(job(Timetable.EVERY_10_SECONDS));
    grow(create(web(CPU, AUTOSCALED)));
    var random = Seeds.generator(1);
    List<LoggedEvent> log =
        swarm.log().log().stream()
            .map(
                event ->
                    event.kind() == EntityKind.TASK ? earlier(event, random.nextInt(300)) : event)
            .toList();

    RecordedPeriod time = WhatIfTest.after(log, start, swarm.clock().instant());
    Report report = WhatIf.analyze(time, WhatIfChanges.NONE, Limits.DEFAULT, percent -> {});

    assertThat(report.fidelity()).isEqualTo(ask(WhatIfChanges.NONE).fidelity());
    assertThat(report.fidelity().same()).isEqualTo(report.fidelity().placements()).isGreaterThan(9);
  }

  private static LoggedEvent earlier(LoggedEvent event, int millis) {
    Meta meta = event.recorded().meta();
    Meta other = new Meta(meta.time().minusMillis(millis), meta.principal(), meta.cause());
    return new LoggedEvent(
        event.index(), event.persistenceId(), new Recorded<>(other, event.recorded().event()));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aRunThatFindsNoNodeIsNotReplacedByTheNextOnes(int format) {
    begin(format);
    NodeId n2 = join("n2");
    Specs onSecond = Specs.job("report", 1, 1).image("job:1").constraints("node.hostname==n2");
    create(onSecond.build().withLabel(Timetable.LABEL, Timetable.EVERY_10_SECONDS.text));
    swarm.run(Duration.ofSeconds(65));

    Report report = ask(new WhatIfChanges(Set.of(n2), List.of(), Map.of()));

    assertThat(report.would().waiting()).isEqualTo(1);
    assertThat(report.would().waited()).isGreaterThan(60);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void newDigestsAreRolledOutAsLongAsTheSpecFollowsTheirTag(int format) {
    begin(format);
    ServiceSpec tracked =
        web(CPU, Map.of(ChangeLaws.TRACK, "2s"))
            .withImage(surroundings.resolve(Images.TRACKED_SERVICE));
    ServiceId web = create(tracked);
    swarm.run(WHILE);
    surroundings.push(Images.TRACKED_SERVICE, Images.GOOD_DIGESTS.getLast());
    swarm.run(WHILE);

    assertThat(ask(WhatIfChanges.NONE).fidelity()).isEqualTo(new Report.Fidelity(4, 4));
    Report smaller = ask(web, web(CPU / 4, tracked.labels()).withImage(tracked.image()));
    assertThat(smaller.would().placements()).isEqualTo(4);
    assertThat(mostReserved(smaller)).isLessThan(CPU);
    assertThat(ask(web, tracked.withImage(Images.GOOD)).would().placements()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aRebalanceMovesTheTasksOfAnotherSpecToo(int format) {
    begin(format);
    ServiceId web = create(web(CPU, Map.of()));
    for (int update = 0; update < 3; update++) {
      var same = new ServiceCommand.UpdateService(web(CPU, Map.of()), update + 1);
      swarm.users().service(web, same, swarm.user());
    }
    swarm.run(WHILE);
    join("n2");
    Rebalancing plan =
        Rebalancing.of(
                swarm.view(),
                web,
                swarm.user(),
                () -> new TaskId(swarm.newId()),
                ForecastBudget.UNTIMED)
            .orElseThrow();
    swarm.users().service(web, plan.command(), swarm.user());
    swarm.run(WHILE);

    assertThat(ask(WhatIfChanges.NONE).fidelity()).isEqualTo(new Report.Fidelity(3, 3));
    Report smaller = ask(web, web(CPU / 2, Map.of()));
    assertThat(smaller.would().placements()).isEqualTo(3);
    assertThat(smaller.nodes().getLast().nanoCpusWould()).isEqualTo(CPU / 2);
  }

  /** Tasks fail here, so a decision that comes a moment earlier may have another result. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void mostTasksOfAnyAutomatedHistoryArePlacedWhereTheyWere(int format) {
    long all = 0;
    long same = 0;
    for (int seed = 1; seed <= 8; seed++) {
      List<LoggedEvent> log = new AutomatedStory(Seeds.generator(seed), 0).runCalmly(format);
      RecordedPeriod time =
          WhatIfTest.after(log, log.size() / 4, log.getLast().recorded().meta().time());
      Report report = WhatIf.analyze(time, WhatIfChanges.NONE, Limits.DEFAULT, percent -> {});
      all += report.fidelity().placements();
      same += report.fidelity().same();
    }
    assertThat(all).isGreaterThan(50);
    assertThat(same).isGreaterThan(all * 80 / 100);
  }

  private NodeId join(String hostname) {
    return swarm.join(Specs.node("active", Map.of()), Specs.description(hostname, 4)).id();
  }

  private static ServiceSpec web(long nanoCpus, Map<String, String> labels) {
    Specs web = Specs.replicated("web", 2).image("web:1").reserving(nanoCpus, 0);
    return StackFile.labeled(web.build(), labels);
  }

  private static ServiceSpec job(Timetable timetable) {
    return Specs.job("report", 1, 1)
        .image("job:1")
        .build()
        .withLabel(Timetable.LABEL, timetable.text);
  }

  private ServiceId create(ServiceSpec spec) {
    ServiceId id = new ServiceId(swarm.newId());
    swarm.users().service(id, new ServiceCommand.CreateService(spec), swarm.user());
    return id;
  }

  /** Lets the autoscaler go from two replicas to six. */
  private void grow(ServiceId id) {
    swarm.run(WHILE);
    surroundings.load(id, 5.5);
    swarm.run(WHILE);
    assertThat(swarm.view().services().get(id).value().spec().replicas()).contains(6L);
  }

  private static long mostReserved(Report report) {
    return report.nodes().getFirst().nanoCpusWould();
  }

  private Report ask(ServiceId id, ServiceSpec spec) {
    return ask(new WhatIfChanges(Set.of(), List.of(), Map.of(id, spec)));
  }

  private Report ask(WhatIfChanges changes) {
    RecordedPeriod time = WhatIfTest.after(swarm.log().log(), start, swarm.clock().instant());
    return WhatIf.analyze(time, changes, Limits.DEFAULT, percent -> {});
  }
}
