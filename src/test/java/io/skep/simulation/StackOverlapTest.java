package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.Operation;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.DeploymentId;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The monitoring periods of services that depend on each other overlap. */
class StackOverlapTest {
  private static final DeploymentSpec COMPOSE = StackBench.USUAL.withFormat("compose");

  /** So long that all other steps of a deployment together take less. */
  private static final Duration PERIOD = Duration.ofSeconds(100);

  private final StackBench bench = new ComposeBench().stacks;

  @Test
  void anyGraphOfServicesTakesOnePeriod() {
    Seeds.check(
        10,
        random -> {
          StackBench own = new StackBench(random);
          long graph = random.nextLong();
          Draft first = own.draft(COMPOSE, "one", graph(graph, "web:1"));
          assertThat(periods(own, own.deploy(first))).isEqualTo(1);
          DeploymentId release = own.deploy(own.draft(COMPOSE, "one", graph(graph, "slow:1")));
          assertThat(periods(own, release)).isEqualTo(1);
          assertThat(periods(own, own.deploy(own.undo(release)))).isEqualTo(1);
          assertThat(periods(own, own.deploy(own.operation(Operation.RESTART)))).isEqualTo(1);
        });
  }

  @ParameterizedTest
  @CsvSource({"compose,,1", "compose,false,3", "stack,,3", "stack,true,1"})
  void swarmsRulesKeepTheirTimingUnlessTheAuthorChooses(
      String format, Boolean overlap, long expected) {
    DeploymentSpec spec = StackBench.USUAL.withFormat(format).withOverlap(overlap);
    for (String image : new String[] {"web:1", "web:2"}) {
      DeploymentId id = bench.deploy(bench.draft(spec, "one", chain(image, image)));
      assertThat(periods(bench, id)).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({",3", "true,1"})
  void soDoesASwarmWithEarlierDefaults(Boolean overlap, long expected) {
    bench.swarm.users().cluster(new ClusterCommand.AdoptDefaults(4), bench.swarm.user());
    Draft draft = bench.draft(COMPOSE.withOverlap(overlap), "one", chain("web:1", "web:1"));
    assertThat(periods(bench, bench.deploy(draft))).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskThatFailsWithinItsPeriodRollsBackTheServicesThatHaveFollowed(boolean isRelease) {
    if (isRelease) {
      bench.deploy(bench.draft(COMPOSE, "one", chain("web:1", "web:1")));
    }
    Map<String, ServiceSpec> before = StackLaws.specs(bench.swarm.view());
    DeploymentId id = bench.start(bench.draft(COMPOSE, "one", chain("crash:2", "web:2")));
    bench.swarm.run(Duration.ofMillis(3_500));
    assertThat(bench.service("b").spec().image()).isEqualTo("web:2");

    Deployment end = bench.end(id);

    assertThat(end.state()).isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(end.failure().reason()).startsWith("s_a: ");
    assertThat(StackLaws.specs(bench.swarm.view())).isEqualTo(before);
  }

  /** The old version of a service may not start while one that it needs is being replaced. */
  @Test
  void aRollbackChangesNoServiceWhileOneThatItNeedsIsDown() {
    Seeds.check(
        25,
        random -> {
          StackBench own = new StackBench(random);
          long graph = random.nextLong();
          own.deploy(own.draft(COMPOSE, "one", graph(graph, "slow:1")));
          String broken = "s" + random.nextInt(6) + ": {image: '";
          String release = graph(graph, "web:2").replace(broken + "web:2", broken + "crash:2");
          Draft draft = own.draft(COMPOSE, "one", release);
          own.swarm.listen(
              (_, after, logged) -> {
                if (logged.recorded().event() instanceof TaskEvent.TaskCreated task
                    && task.spec().image().equals("slow:1")) {
                  assertThat(needs(draft, task.serviceName()))
                      .as("what %s needs in%n%s", task.serviceName(), release)
                      .allMatch(name -> serves(after, name));
                }
              });
          assertThat(own.end(own.start(draft)).state()).isEqualTo(DeploymentState.ROLLED_BACK);
        });
  }

  private static Stream<String> needs(Draft draft, String service) {
    return draft.changes().service(service).orElseThrow().dependencies().stream()
        .flatMap(each -> Stream.concat(Stream.of(each.service()), needs(draft, each.service())));
  }

  private static boolean serves(SwarmView view, String service) {
    return view.tasksOf(view.serviceNamed(service).orElseThrow()).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(Task::isRunnable)
        .allMatch(task -> task.isServing() && !task.spec().image().equals("crash:2"));
  }

  @Test
  void aMigrationWaitsForThePeriodsOfAllThatItNeeds() {
    String services =
        chain("web:1", "web:1")
            + "migrate: {image: 'job:1', depends_on: {c: {condition: service_healthy}}}\n"
            + service("web", "web:1", "migrate: {condition: service_completed_successfully}", "");
    DeploymentId id = bench.start(bench.draft(COMPOSE, "one", services));
    bench.swarm.run(PERIOD);
    assertThat(StackLaws.specs(bench.swarm.view())).containsOnlyKeys("s_a", "s_b", "s_c");
    assertThat(bench.end(id).failure()).isNull();
    assertThat(periods(bench, id)).isEqualTo(2);
  }

  @Test
  void soDoesAServiceThatHasRunToItsEndBefore() {
    String seed = "seed: {image: '%s', depends_on: {a: {condition: service_healthy}}}\n";
    bench.deploy(bench.draft(COMPOSE, "one", chain("web:1", "web:1") + seed.formatted("job:1")));
    DeploymentId id =
        bench.start(bench.draft(COMPOSE, "one", chain("web:2", "web:1") + seed.formatted("job:2")));
    bench.swarm.run(PERIOD);
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:1");
    assertThat(bench.end(id).failure()).isNull();
  }

  @Test
  void aServiceWaitsForCanariesAndForTheLastSlot() {
    String deploy =
        "replicas: 3, labels: {io.skep.canary: '1', io.skep.canary.promote-after: 30s},";
    String both = service("a", "IMAGE", "", deploy) + service("b", "IMAGE", healthy("a"), "");
    bench.deploy(bench.draft(COMPOSE, "one", both.replace("IMAGE", "web:1")));
    DeploymentId id = bench.start(bench.draft(COMPOSE, "one", both.replace("IMAGE", "slow:1")));
    bench.swarm.run(Duration.ofSeconds(36));
    assertThat(bench.service("b").spec().image()).isEqualTo("web:1");
    assertThat(bench.end(id).failure()).isNull();
    assertThat(periods(bench, id)).isEqualTo(1);
  }

  private static long periods(StackBench bench, DeploymentId id) {
    Deployment ended = bench.get(id);
    return Duration.between(ended.origin().time(), ended.updatedAt()).dividedBy(PERIOD);
  }

  private static String chain(String first, String others) {
    return service("a", first, "", "")
        + service("b", others, healthy("a"), "")
        + service("c", others, healthy("b"), "");
  }

  /** Six services, each of which depends on some of those before it. */
  private static String graph(long seed, String image) {
    Chance chance = new Chance(Seeds.generator(seed));
    StringBuilder services = new StringBuilder();
    for (int number = 0; number < 6; number++) {
      String needs =
          IntStream.range(0, number)
              .filter(_ -> chance.half())
              .mapToObj(
                  other ->
                      "s%d: {condition: %s, restart: %s}"
                          .formatted(
                              other,
                              chance.any("service_healthy", "service_started"),
                              chance.half()))
              .collect(Collectors.joining(", "));
      services.append(service("s" + number, image, needs, "replicas: " + chance.any(1, 2) + ","));
    }
    return services.toString();
  }

  private static String healthy(String service) {
    return service + ": {condition: service_healthy}";
  }

  private static String service(String name, String image, String needs, String deploy) {
    return "%s: {image: '%s', restart: always, depends_on: {%s}, deploy: {%s update_config: {monitor: %5$ds}, rollback_config: {monitor: %5$ds}}}\n"
        .formatted(name, image, needs, deploy, PERIOD.toSeconds());
  }
}
