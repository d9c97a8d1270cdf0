package io.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.migration.MigrationSteps.JoinStep;
import io.skep.migration.MigrationSteps.ReturnStep;
import io.skep.migration.MigrationSteps.StartStep;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Explores every sequence of moves and returns on a model of a host, each interrupted before, in
 * and after any step.
 */
final class MigrationStepsTest {
  private enum Fact {
    IN_DOCKER,
    DOCKER_SCHEDULES,
    DOCKER_RUNS_TASKS,
    IN_SKEP,
    SKEP_RUNS_TASKS,
    /** The file has the place of each task of Docker Swarm. */
    TASKS_SAVED,
    /** Skep has run tasks since the file got the hosts of their data. */
    DATA_HOSTS_OUTDATED,
    HAS_MOVED
  }

  private record Host(Stage stage, Set<Fact> facts) {
    static final Host FRESH =
        new Host(Stage.PLANNED, Set.of())
            .with(Fact.IN_DOCKER, Fact.DOCKER_SCHEDULES, Fact.DOCKER_RUNS_TASKS);

    Host at(Stage next) {
      return new Host(next, facts);
    }

    Host with(Fact... more) {
      Set<Fact> all = EnumSet.of(more[0], more);
      all.addAll(facts);
      return new Host(stage, all);
    }

    Host without(Fact... fewer) {
      Set<Fact> all = new HashSet<>(facts);
      List.of(fewer).forEach(all::remove);
      return new Host(stage, all);
    }

    boolean is(Fact fact) {
      return facts.contains(fact);
    }

    Host requiring(boolean holds, String law) {
      assertThat(holds).as("%s, in %s", law, this).isTrue();
      return this;
    }
  }

  private final Set<Host> seen = new HashSet<>();
  private final Deque<Host> open = new ArrayDeque<>();
  private final Set<String> performed = new HashSet<>();
  private boolean movesFirst;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void afterAnyInterruptionAHostCanGoOnOrBack(boolean isFirst) {
    movesFirst = isFirst;
    reached(Host.FRESH);
    for (Host host = open.poll(); host != null; host = open.poll()) {
      List<? extends Enum<?>> onward =
          movesFirst ? MigrationSteps.start(host.stage()) : MigrationSteps.join(host.stage());
      assertThat(onward.isEmpty())
          .as("refusal in " + host)
          .isEqualTo(host.stage() == Stage.RETURNING);
      if (!onward.isEmpty()) {
        Host moved = run(host, onward);
        assertThat(moved.stage()).isEqualTo(Stage.MOVED);
        assertThat(moved.facts())
            .contains(Fact.IN_SKEP, Fact.SKEP_RUNS_TASKS)
            .doesNotContain(Fact.IN_DOCKER);
      }
      boolean isInSkep = host.is(Fact.IN_SKEP);
      List<ReturnStep> back = MigrationSteps.returnSteps(host.stage(), movesFirst, () -> isInSkep);
      assertThat(run(host, back)).isEqualTo(Host.FRESH);
      assertThat(MigrationSteps.needsConsentToReturn(host.stage()))
          .isEqualTo(back.contains(ReturnStep.RECORD_RETURNING));
    }
    assertThat(performed)
        .containsAll(
            Stream.of(movesFirst ? StartStep.values() : JoinStep.values())
                .map(Enum::name)
                .toList());
  }

  private Host run(Host from, List<? extends Enum<?>> steps) {
    Host host = from;
    for (Enum<?> step : steps) {
      performed.add(step.name());
      for (Host next : states(host, step.name())) {
        host = reached(next);
      }
    }
    return host;
  }

  private Host reached(Host host) {
    host.requiring(
        !host.is(Fact.DOCKER_RUNS_TASKS) || !host.is(Fact.SKEP_RUNS_TASKS),
        "a task never runs twice");
    if (seen.add(host)) {
      open.add(host);
    }
    return host;
  }

  /** Returns the states through which a step takes a host. */
  private List<Host> states(Host host, String step) {
    Host running = host.with(Fact.SKEP_RUNS_TASKS, Fact.DATA_HOSTS_OUTDATED);
    return switch (step) {
      case "RECORD_PAUSING" -> List.of(host.at(Stage.PAUSING));
      case "PAUSE_DOCKER" -> List.of(host.without(Fact.DOCKER_SCHEDULES));
      case "RECORD_STOPPING" -> {
        host.requiring(
            host.is(Fact.DOCKER_RUNS_TASKS) && !host.is(Fact.DOCKER_SCHEDULES),
            "tasks are saved while they run and cannot move");
        yield List.of(host.with(Fact.TASKS_SAVED), host.with(Fact.TASKS_SAVED).at(Stage.STOPPING));
      }
      case "STOP_TASKS" ->
          List.of(
              host.requiring(host.is(Fact.TASKS_SAVED), "tasks are saved before they stop")
                  .without(Fact.DOCKER_RUNS_TASKS));
      case "RECORD_LEAVING" ->
          List.of(
              host.requiring(host.is(Fact.IN_DOCKER), "attachments are read while they exist")
                  .at(Stage.LEAVING));
      case "LEAVE_DOCKER" ->
          List.of(
              host.without(Fact.DOCKER_RUNS_TASKS),
              host.without(Fact.DOCKER_RUNS_TASKS, Fact.IN_DOCKER));
      case "CREATE_SWARM" ->
          List.of(host.requiring(!host.is(Fact.IN_DOCKER), "the port is free").with(Fact.IN_SKEP));
      case "JOIN_SKEP" ->
          List.of(
              running.requiring(!host.is(Fact.IN_DOCKER), "the port is free").with(Fact.IN_SKEP));
      case "CREATE_OBJECTS" ->
          List.of(
              running.requiring(
                  host.is(Fact.IN_SKEP) && !host.is(Fact.HAS_MOVED),
                  "what was removed after the move stays removed"));
      case "RECORD_MOVED" -> List.of(host.with(Fact.HAS_MOVED).at(Stage.MOVED));
      case "ACTIVATE_DOCKER" -> List.of(host.with(Fact.DOCKER_SCHEDULES));
      case "SAVE_DATA_HOSTS", "AWAIT_TURN" ->
          List.of(
              host.requiring(host.is(Fact.IN_SKEP), "Skep is asked while it has the swarm")
                  .without(Fact.DATA_HOSTS_OUTDATED));
      case "RECORD_RETURNING" -> List.of(host.at(Stage.RETURNING));
      case "LEAVE_SKEP" ->
          List.of(
              host.without(Fact.SKEP_RUNS_TASKS), host.without(Fact.SKEP_RUNS_TASKS, Fact.IN_SKEP));
      case "RESUME_DOCKER" -> {
        Host back = host.requiring(!host.is(Fact.IN_SKEP), "the port is free").with(Fact.IN_DOCKER);
        yield List.of(back, movesFirst ? back : back.with(Fact.DOCKER_RUNS_TASKS));
      }
      case "RESTART_TASKS" ->
          List.of(
              host.requiring(
                      host.is(Fact.IN_DOCKER) && !host.is(Fact.DATA_HOSTS_OUTDATED),
                      "slots start on their data")
                  .with(Fact.DOCKER_SCHEDULES, Fact.DOCKER_RUNS_TASKS));
      case "CLEAN_UP" -> List.of(host.without(Fact.TASKS_SAVED, Fact.HAS_MOVED).at(Stage.PLANNED));
      default -> List.of(host);
    };
  }
}
