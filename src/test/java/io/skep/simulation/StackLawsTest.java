package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.Operation;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.model.DeploymentId;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Random stacks are deployed, cancelled, undone, stopped and started while leaders, commands and
 * hosts fail.
 */
final class StackLawsTest {
  private static final int SEEDS = Integer.getInteger("skep.simulation.seeds", 1_000) / 8;

  @Test
  void aDeploymentIsMadeOrTakenBackAsAWhole() {
    Seeds.check(SEEDS, random -> story(new StackBench(random)));
  }

  @Test
  void theLawsFindARollbackThatForgetsAService() {
    finds(
        "a rollback leaves all as it was",
        planned ->
            planned.source().rollback()
                    && planned.command() instanceof DeploymentAction.ToService to
                    && to.name().equals("s_job")
                    && to.command() instanceof RollBackToRevision
                ? skipping(planned, to)
                : planned);
  }

  @Test
  void theLawsFindAJobThatIsNotAwaited() {
    finds(
        "after those that it depends on",
        planned ->
            planned.command() instanceof DeploymentAction.ToService to && to.name().equals("s_job")
                ? skipping(planned, to)
                : planned);
  }

  private static PlannedCommand.OfDeployment skipping(
      PlannedCommand.OfDeployment planned, DeploymentAction.ToService to) {
    return new PlannedCommand.OfDeployment(
        planned.source(),
        planned.origin(),
        new DeploymentAction.ToDeployment(
            new FinishStep(new StepFinished(to.name(), planned.source().rollback(), null))),
        planned.cause());
  }

  private static void finds(String law, UnaryOperator<PlannedCommand.OfDeployment> defect) {
    assertThatThrownBy(
            () ->
                LongStream.rangeClosed(1, 30)
                    .forEach(seed -> story(new StackBench(Seeds.generator(seed), defect))))
        .hasStackTraceContaining(law);
  }

  static void story(StackBench bench) {
    Chance chance = bench.swarm.chance();
    bench.swarm.troubles().deathAtEvent = chance.any(0.0, 0.02);
    bench.swarm.troubles().notStored = chance.any(0.0, 0.05);
    bench.swarm.troubles().answerLost = chance.any(0.0, 0.05);
    for (int round = 0; round < 4; round++) {
      round(bench, chance, round == 3 && chance.half());
    }
  }

  private static void round(StackBench bench, Chance chance, boolean isRough) {
    String bad = chance.any("", "", "", "job", "a", "b");
    String services = services(chance, bad);
    String config = chance.any("one", "two", "three");
    Map<String, ServiceSpec> before = StackLaws.specs(bench.swarm.view());
    Draft draft = bench.draft(StackBench.USUAL.withOverlap(chance.half()), config, services);
    assertThat(bench.draft(StackBench.USUAL, config, services).fingerprint())
        .isEqualTo(draft.fingerprint());
    assertThat(bench.forecast(draft).refusals()).as(services).isEmpty();
    DeploymentId id = bench.start(draft);
    boolean cancels = chance.in(0.2);
    Deployment end =
        bench.end(
            id,
            () -> {
              if (cancels && chance.in(0.1)) {
                bench.cancel(id, true);
              }
              if (isRough && chance.in(0.1)) {
                trouble(bench, chance);
              }
            });
    if (isRough) {
      return;
    }
    boolean succeeds = bad.isEmpty() && !(cancels && end.hasFailed());
    assertThat(end.state())
        .as("%s%s %s", services, end.failure(), end.finished())
        .isEqualTo(succeeds ? DeploymentState.SUCCEEDED : DeploymentState.ROLLED_BACK);
    if (succeeds) {
      assertThat(bench.draft(StackBench.USUAL, config, services).changes().hasChanges())
          .as("a repetition has changes")
          .isFalse();
      if (chance.in(0.3)) {
        bench.deploy(bench.undo(id));
        assertThat(StackLaws.specs(bench.swarm.view())).isEqualTo(before);
      } else if (chance.half()) {
        operations(bench, chance);
        assertThat(bench.draft(StackBench.USUAL, config, services).changes().hasChanges())
            .as("a repetition after a start has changes")
            .isFalse();
        if (chance.in(0.3)) {
          bench.deploy(bench.operation(Operation.STOP)); // The next deployment has to start it.
        }
      }
    }
  }

  /** Stops, starts and restarts parts of the stack, and ends with all of it running. */
  private static void operations(StackBench bench, Chance chance) {
    long running = containers(bench);
    long runs = bench.service("job").revision();
    for (int i = 0; i < 3; i++) {
      Operation operation = chance.any(Operation.values());
      boolean isWhole = chance.half();
      Draft draft =
          isWhole ? bench.operation(operation) : bench.operation(operation, chance.any("a", "b"));
      assertThat(bench.get(bench.deploy(draft)).state()).isEqualTo(DeploymentState.SUCCEEDED);
      if (isWhole) {
        assertThat(containers(bench)).isEqualTo(operation == Operation.STOP ? 0 : running);
      }
    }
    bench.deploy(bench.operation(Operation.START));
    assertThat(containers(bench)).isEqualTo(running);
    assertThat(bench.service("job").revision()).as("the runs of the job").isEqualTo(runs);
  }

  /** Counts them once those of removed services and replaced tasks have had time to end. */
  private static long containers(StackBench bench) {
    bench.swarm.run(Duration.ofSeconds(15));
    return bench.swarm.nodes().stream().mapToLong(node -> node.running().size()).sum();
  }

  private static void trouble(StackBench bench, Chance chance) {
    SimulatedNode node = chance.oneOf(bench.swarm.nodes());
    chance
        .<Runnable>any(
            node::crashOne,
            node::restartAgent,
            node::powerOff,
            node::powerOn,
            node::powerOn,
            node::troubleEngine,
            () -> bench.availability(node.id(), chance.any("drain", "active")),
            bench.swarm::killLeader)
        .run();
  }

  /**
   * A chain from {@code a} over a job to {@code b}, and a port and a volume that go from service to
   * service.
   */
  private static String services(Chance chance, String bad) {
    return "job: {image: '%s', depends_on: {a: {condition: service_healthy}}}\n"
            .formatted(
                bad.equals("job")
                    ? chance.any("jobfail:1", "missing:1")
                    : chance.any("job:1", "job:2"))
        + service(chance, "a", bad, "")
        + StackBench.DATABASE.formatted(chance.any("db", "pg"), "web:1")
        + service(
            chance,
            "b",
            bad,
            "depends_on: {job: {condition: service_completed_successfully}}, configs: [{source: c}],")
        + service(
            chance,
            chance.any("c", "d"),
            bad,
            "ports: [{target: 80, published: '80'}],"
                + chance.any(
                    "",
                    "depends_on: {b: {condition: service_started}},",
                    "depends_on: {b: {condition: service_started, restart: true}},"))
        + (chance.half() ? service(chance, "global", bad, "") : "");
  }

  private static String service(Chance chance, String name, String bad, String more) {
    return "%s: {image: '%s', %s deploy: {%s, update_config: {order: %s, failure_action: %s, parallelism: %d, monitor: 12s}}}\n"
        .formatted(
            name,
            name.equals(bad)
                ? chance.any("crash:1", "broken:1", "missing:1", "sick:1", "ends:1")
                : chance.oneOf(Images.SERVICES),
            more,
            name.equals("global")
                ? "mode: global"
                : "replicas: "
                    + chance.any(1, 2, 3)
                    + (name.equals("b") && chance.half()
                        ? ", labels: {io.skep.canary: '1', io.skep.canary.promote-after: 10s}"
                        : ""),
            chance.any("start-first", "stop-first"),
            chance.any("pause", "rollback", "continue"),
            chance.below(3));
  }
}
