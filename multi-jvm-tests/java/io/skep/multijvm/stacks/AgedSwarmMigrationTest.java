package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.DataHosts;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A Docker Swarm with a generated past moves to Skep and back. Each service then runs the same
 * program as often as before, unless the plan has refused it; its remedy must then lead on. {@code
 * -Dmigration.seed=N} chooses another past.
 */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class AgedSwarmMigrationTest {
  private static final Duration STEADY = Duration.ofSeconds(8);
  private static final long SEED = Long.getLong("migration.seed", 1);
  private static final Pattern COMMAND = Pattern.compile("'docker ([^']+)'");
  private static final String QUICK =
      "--update-monitor=3s --rollback-monitor=3s --restart-delay=1s --stop-grace-period=1s";
  private static final List<String> POLICIES =
      List.of(
          "any",
          "none",
          "on-failure",
          "any --restart-max-attempts=1",
          "on-failure --restart-max-attempts=1");

  /** What has happened to a service. */
  private enum Past {
    NOTHING,
    PAUSED_UPDATE,
    PAUSED_TWICE,
    PAUSED_ROLLBACK,
    ROLLED_BACK,
    ONE_CRASHED,
    ONE_COMPLETED,
    ONE_CRASHED_TWICE,
    ALL_COMPLETED,
    ALL_CRASHED_TWICE
  }

  private final Random random = new Random(SEED);
  private MovingSwarm swarm;

  @Test
  void whatRunsIsWhatRunsAfterTheMoveAndAfterTheWayBack() throws Exception {
    try (MovingSwarm started = new MovingSwarm(List.of("m1", "w1", "w2"))) {
      swarm = started;
      swarm.start();
      age();
      assertThat(followRemedies()).as("seed %d", SEED).isNotEmpty();
      Map<String, Long> before = steady();
      long jobRuns = jobRuns();
      swarm.plan();
      swarm.move();
      await()
          .during(STEADY)
          .untilAsserted(
              () -> assertThat(running()).as("in Skep, seed %d", SEED).isEqualTo(before));
      swarm.moveBack();
      await()
          .during(STEADY)
          .untilAsserted(() -> assertThat(running()).as("back, seed %d", SEED).isEqualTo(before));
      assertThat(jobRuns()).isEqualTo(jobRuns).isPositive();
    }
  }

  private void age() {
    Map<String, Past> pasts = new TreeMap<>();
    List<Past> all = new ArrayList<>(List.of(Past.values()));
    all.addAll(List.of(Past.values()));
    Collections.shuffle(all, random);
    for (Past past : all) {
      int number = pasts.size();
      String name = "s%02d-%s".formatted(number, past).toLowerCase(Locale.ROOT);
      String mode =
          List.of(
                  "--replicas=2",
                  "--replicas=2",
                  "--mode=global",
                  "--replicas=2 --mount=src=" + name + "{{.Task.Slot}},dst=/data")
              .get(random.nextInt(4));
      String order = mode.contains("mount") || random.nextBoolean() ? "stop-first" : "start-first";
      create(
          name,
          "%s --restart-condition=%s --update-order=%s"
              .formatted(mode, POLICIES.get(number % POLICIES.size()), order));
      pasts.put(name, past);
    }
    String once =
        "--mount=type=bind,src=%s,dst=/runs".formatted(swarm.machine("m1").folder())
            + " --constraint=node.hostname==m1";
    for (String job :
        List.of(
            "--mode=replicated-job",
            "--mode=global-job",
            "--restart-condition=none",
            "--restart-condition=on-failure",
            "--mode=global --restart-condition=none")) {
      docker(
          "service create -d --no-resolve-image %s %s busybox sh -c".formatted(once, job),
          "echo >>/runs/job-runs");
    }
    create("long-job", "--mode=replicated-job");
    // Whether Docker Swarm starts an ended service again depends on its mode and its policy.
    for (String mode : List.of("global", "replicated")) {
      for (Past past : List.of(Past.ALL_COMPLETED, Past.ALL_CRASHED_TWICE)) {
        String name = (mode + "-" + past).toLowerCase(Locale.ROOT);
        create(name, "--mode=%s --restart-condition=%s".formatted(mode, POLICIES.getLast()));
        pasts.put(name, past);
      }
    }
    steady();
    Threads.each(pasts.keySet(), name -> live(name, pasts.get(name)));
    steady();
    switch ((int) (SEED % 3)) {
      case 0 -> swarm.updateNode("w2", "--availability=drain");
      case 1 -> swarm.updateNode("w2", "--availability=pause");
      default -> swarm.lose("w2");
    }
    steady();
  }

  /** The program ends with the code that is written to its file {@code /end}. */
  private void create(String name, String options) {
    docker(
        "service create -d --init --no-resolve-image --name=%s %s %s busybox sh -c"
            .formatted(name, options.contains("job") ? "" : QUICK, options),
        "mkfifo /end; read code </end; exit $code",
        "v1");
  }

  private void live(String name, Past past) {
    String broken = "--no-resolve-image --entrypoint=/missing --init=false ";
    switch (past) {
      case NOTHING -> {}
      case PAUSED_UPDATE -> update(name, broken);
      case PAUSED_TWICE -> {
        update(name, broken);
        update(name, "--no-resolve-image --env-add=A=b ");
      }
      case PAUSED_ROLLBACK -> {
        update(name, broken);
        update(name, "--no-resolve-image --entrypoint= --init ");
        docker("service rollback -d " + name);
        awaitUpdate(name);
      }
      case ROLLED_BACK -> update(name, broken + "--update-failure-action=rollback ");
      case ONE_CRASHED -> end(name, 1, 1);
      case ONE_COMPLETED -> end(name, 1, 0);
      case ONE_CRASHED_TWICE, ALL_CRASHED_TWICE -> {
        end(name, 9, 1);
        steady();
        end(name, past == Past.ONE_CRASHED_TWICE ? 1 : 9, 1);
      }
      case ALL_COMPLETED -> end(name, 9, 0);
    }
  }

  private void update(String name, String options) {
    await()
        .until(() -> swarm.docker().run(words("service update -d " + options + name)).exit() == 0);
    awaitUpdate(name);
  }

  private void awaitUpdate(String name) {
    // An update is shown only a moment after the command that starts it.
    await()
        .during(Duration.ofSeconds(2))
        .until(
            () ->
                !docker("service inspect " + name)
                    .matches("(?s).*\"State\": \"(updating|rollback_started)\".*"));
  }

  private void end(String name, int count, int code) {
    swarm.containers(name).stream()
        .limit(count)
        .forEach(container -> swarm.in(container, "echo " + code + " >/end"));
  }

  /** Does what the plan asks for until it is accepted, and returns all its refusals. */
  private List<String> followRemedies() {
    List<String> all = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      JsonNode plan =
          LocalDaemon.json(swarm.run("m1", "plan", "--json", swarm.file().toString()).out());
      List<String> refusals = plan.path("refusals").valueStream().map(JsonNode::asText).toList();
      if (refusals.isEmpty()) {
        return all;
      }
      all.addAll(refusals);
      System.out.println(String.join("\n", refusals));
      Set<String> services = new HashSet<>();
      refusals.stream().filter(it -> services.add(serviceOf(it))).forEach(this::follow);
      steady();
    }
    throw new AssertionError("the remedies lead nowhere: " + all);
  }

  private static String serviceOf(String refusal) {
    return refusal.replaceAll("^service ([\\w-]+).*", "$1");
  }

  private void follow(String refusal) {
    String name = serviceOf(refusal);
    Matcher command = COMMAND.matcher(refusal);
    if (refusal.contains("is a job that still runs")) {
      if (swarm.containers(name).isEmpty()) {
        docker("service rm " + name); // Its task was on the lost host.
      }
      end(name, 9, 0);
    } else if (refusal.contains("give it a spec that works")) {
      update(name, "--no-resolve-image --entrypoint= --init --force ");
    } else if (refusal.contains("--force")) {
      update(name, "--no-resolve-image --force ");
    } else if (refusal.contains(DataHosts.LABEL)) {
      docker("service rm " + name); // Its data were on the lost host.
    } else if (command.find()) {
      docker(command.group(1).replace("rollback", "rollback -d"));
    } else {
      assertThat(refusal).contains("is being updated");
    }
  }

  /** Counts the running containers by their service and command. */
  private Map<String, Long> running() {
    return swarm.names().stream()
        .flatMap(
            host ->
                swarm
                    .engine(host)
                    .lines(
                        "ps",
                        "--no-trunc",
                        "--filter=label=com.docker.swarm.service.name",
                        "--format={{.Label \"com.docker.swarm.service.name\"}} {{.Command}}")
                    .stream())
        .map(line -> line.replace("mkfifo /end; read code </end; exit $code", ""))
        .collect(Collectors.groupingBy(line -> line, TreeMap::new, Collectors.counting()));
  }

  private Map<String, Long> steady() {
    return await().untilSteady(STEADY, this::running);
  }

  private long jobRuns() throws IOException {
    return Files.size(swarm.machine("m1").folder().resolve("job-runs"));
  }

  private String docker(String command, String... more) {
    return swarm
        .docker()
        .ok(Stream.concat(Stream.of(words(command)), Stream.of(more)).toArray(String[]::new));
  }

  private static String[] words(String command) {
    return command.strip().split(" +", -1);
  }
}
