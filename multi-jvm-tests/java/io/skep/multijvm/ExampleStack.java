package io.skep.multijvm;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs the application of {@code deploy/example/notes} on three hosts as its operator would: {@code
 * skep try-example}. It is updated and scaled under load, a host dies, and an engine is restarted.
 */
@Command(
    name = "skep try-example",
    mixinStandardHelpOptions = true,
    description = "Runs deploy/example/notes on three simulated hosts; 1: something did not work.")
public final class ExampleStack implements Callable<Integer> {
  private static final Path EXAMPLE = Path.of("deploy/example/notes").toAbsolutePath();
  private static final String STACK = "notes";
  private static final int TARGETS = 9;

  @Option(names = "--on", defaultValue = "skep", description = "skep (the default) or docker.")
  private String on;

  @Option(
      names = "--images",
      defaultValue = "target/example",
      description = "Keeps the downloaded packages (default: ${DEFAULT-VALUE}).")
  private Path images;

  private Swarm swarm;
  private Member manager;
  private Member database;
  private Member other;
  private int failures;

  /** Runs all steps; 1 if one failed. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ExampleStack()).execute(arguments));
  }

  @Override
  public Integer call() {
    swarm = Swarm.start(Member.Kind.valueOf(on.toUpperCase(Locale.ROOT)), 1, 2);
    try {
      manager = swarm.member("m1");
      database = swarm.member("w1");
      other = swarm.member("w2");
      swarm.members().forEach(member -> prepare(member, images));
      step("deployed", this::deploy);
      step("a note is written and read", this::use);
      step("clients in plain containers", this::connectClients);
      step("Prometheus finds its targets", this::observe);
      step("updated under load", this::update);
      step("scaled under load", this::scale);
      step("a host dies", this::lose);
      step("the host returns", this::regain);
      step("an engine is restarted", this::restartEngine);
      step("removed", this::remove);
    } finally {
      swarm.close();
    }
    return Math.min(1, failures);
  }

  private void step(String name, Supplier<String> action) {
    long began = System.nanoTime();
    String outcome;
    try {
      outcome = "ok: " + action.get();
    } catch (AssertionError | ConditionTimeoutException e) {
      failures++;
      outcome = "FAILED: " + e.getMessage() + "\n" + docker("stack", "ps", "--no-trunc", STACK);
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    System.out.printf(Locale.ROOT, "%-30s %5.1f s  %s%n", name, seconds, outcome);
  }

  static void prepare(Member member, Path images) {
    ProcessBuilder script =
        new ProcessBuilder("sh", EXAMPLE.resolve("images.sh").toString(), images.toString());
    script.environment().put("DOCKER_HOST", member.host().engineUri().toString());
    Ran.of(Wait.TIMEOUT.multipliedBy(2), script).orThrow();
  }

  private String docker(String... command) {
    return new DockerCli(manager.api()).run(command).toString();
  }

  private void awaitReplicas(String... others) {
    eventually(
        () -> {
          List<String> all =
              swarm
                  .docker(manager)
                  .lines("stack", "services", "--format", "{{.Name}} {{.Replicas}}", STACK);
          assertThat(all).hasSize(7).allMatch(line -> line.matches(".* (\\d+)/\\1"));
          assertThat(all).containsAll(List.of(others));
        });
  }

  static String page(Member through, int port) {
    return "http://%s:%d/".formatted(through.host().address(), port);
  }

  private String fetch(String options, String page) {
    return other.isAlive()
        ? other.shell("curl -s -m 15 " + options + " " + page).out()
        : database.shell("curl -s -m 15 " + options + " " + page).out();
  }

  private String deploy() {
    swarm.docker(manager).ok("node", "update", "--label-add", "disk=db", database.name());
    Path file = EXAMPLE.resolve("stack.yaml");
    swarm
        .docker(manager)
        .ok(
            "stack",
            "deploy",
            "--resolve-image",
            "never",
            "--detach=true",
            "-c",
            file.toString(),
            STACK);
    awaitReplicas();
    return "7 services";
  }

  private String use() {
    eventually(() -> assertThat(fetch("-d written", page(manager, 8080))).matches("\\d+\n"));
    for (Member through : swarm.members().stream().filter(Member::isAlive).toList()) {
      for (int port : new int[] {8080, 8081}) {
        eventually(() -> assertThat(fetch("", page(through, port))).contains("written"));
      }
    }
    return fetch("", page(manager, 8080)).lines().skip(2).findFirst().orElse("");
  }

  private String connectClients() {
    for (Member member : swarm.members()) {
      String notes =
          swarm
              .docker(member)
              .ok(
                  "run",
                  "--rm",
                  "--network",
                  "notes_back",
                  "-e",
                  "PGPASSWORD=not-a-real-password",
                  "--entrypoint",
                  "psql",
                  "postgres:15",
                  "-h",
                  "db",
                  "-U",
                  "notes",
                  "-c",
                  "select text from notes");
      assertThat(notes).contains("written");
      String readers =
          swarm
              .docker(member)
              .ok(
                  "run",
                  "--rm",
                  "--network",
                  "notes_back",
                  "redis:7.0",
                  "redis-cli",
                  "-h",
                  "cache",
                  "get",
                  "readers");
      assertThat(readers).matches("\\d+");
    }
    return "psql and redis-cli on each host";
  }

  private String observe() {
    eventually(
        () -> {
          JsonNode targets = targets();
          assertThat(targets).hasSize(TARGETS);
          assertThat(targets)
              .allSatisfy(
                  each ->
                      assertThat(each.path("health").asText()).as(each.toString()).isEqualTo("up"));
        });
    return TARGETS + " targets";
  }

  private JsonNode targets() throws IOException {
    return new ObjectMapper()
        .readTree(fetch("", page(database, 9090) + "api/v1/targets?state=active"))
        .path("data")
        .path("activeTargets");
  }

  private ExampleLoad load() {
    return ExampleLoad.start(
        manager,
        EXAMPLE.resolve("load.py"),
        List.of(page(manager, 8080), page(database, 8081), page(database, 8080)));
  }

  private String underLoad(String... command) {
    ExampleLoad load = load();
    String done = docker(command);
    awaitReplicas();
    String said = load.stopWithoutFailure();
    assertThat(done).contains("-> 0");
    return said;
  }

  private String update() {
    String said =
        underLoad(
            "service",
            "update",
            "-q",
            "--detach=false",
            "--no-resolve-image",
            "--image",
            "notes:2",
            "notes_web");
    assertThat(fetch("", page(manager, 8081))).contains("release 2");
    return said;
  }

  private String scale() {
    return underLoad("service", "scale", "--detach=false", "notes_web=5")
        + "; "
        + underLoad("service", "scale", "--detach=false", "notes_web=2");
  }

  private String lose() {
    ExampleLoad load = load();
    other.powerOff();
    eventually(() -> assertThat(docker("node", "ls")).contains("Down"));
    awaitReplicas("notes_haproxy 2/2");
    String during = load.stop();
    ExampleLoad after = load();
    use();
    return during + "\nafterwards: " + after.stopWithoutFailure();
  }

  private String regain() {
    other.powerOn();
    awaitReplicas("notes_haproxy 3/3");
    return use();
  }

  private String restartEngine() {
    database.host().stopEngine();
    database.host().startEngine();
    awaitReplicas("notes_haproxy 3/3");
    return use();
  }

  private String remove() {
    swarm.docker(manager).ok("stack", "rm", STACK);
    String left =
        """
        ip -o link | grep -E ' (ov|vx)'
        nft list tables | grep skep
        ip rule | grep fwmark
        iptables -S | grep -E 'vxm|skep'
        """;
    for (Member member : swarm.members()) {
      eventually(
          () -> {
            assertThat(
                    member
                        .host()
                        .docker()
                        .ok(
                            "ps",
                            "-a",
                            "--filter",
                            "name=notes_",
                            "--format",
                            "{{.Names}} {{.Status}}"))
                .as(member.name())
                .isEmpty();
            assertThat(member.shell(left).out()).isEmpty();
          });
    }
    return "no container, device or rule is left";
  }
}
