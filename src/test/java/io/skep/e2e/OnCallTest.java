package io.skep.e2e;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.Main;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.SkepDaemon;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the dashboard asks a manager, with real containers. */
@EngineTest
@Tag("exhaustive")
final class OnCallTest {

  private static SkepDaemon daemon;

  @BeforeAll
  static void startDaemonAndSwarm(EngineHost host) {
    daemon = SkepDaemon.start(host);
    daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
  }

  @AfterAll
  static void stopDaemon() {
    daemon.close();
  }

  private static void create(String name, String script, String... options) {
    List<String> words =
        new ArrayList<>(List.of("service", "create", "-d", "--name", name, "--no-resolve-image"));
    words.addAll(List.of(options));
    words.addAll(List.of("alpine", "sh", "-c", script));
    daemon.docker().ok(words.toArray(String[]::new));
  }

  private static String text(String path) {
    return skep("api GET /skep/v1/" + path);
  }

  private static String skep(String words) {
    return LocalDaemon.run(Main.commandLine(), (words + " --host " + daemon.uri()).split(" "))
        .orThrow();
  }

  private static JsonNode get(String path) {
    return LocalDaemon.json(text(path));
  }

  @Test
  void aCrashLoopFailsAndItsEndedTasksAreInTheChart() {
    daemon.docker().ok("swarm", "update", "--task-history-limit", "0");
    create("loop", "sleep 12; exit 3", "--restart-delay", "1s", "--limit-memory", "32M");
    awaitVerdict("loop", "crash-loop");

    JsonNode usage = get("services/loop/usage?seconds=300");
    assertThat(usage.path("series").findValuesAsText("name")).containsExactly("loop.1");
    assertThat(usage.at("/total/memory").valueStream().filter(each -> each.asLong() > 0))
        .hasSizeGreaterThan(1);
    assertThat(usage.at("/limit/memory").asLong()).isEqualTo(32 << 20);
    assertThat(usage.path("marks").findValuesAsText("kind"))
        .startsWith("deploy", "failure", "failure");
    String node = daemon.docker().ok("node", "ls", "-q");
    assertThat(get("nodes/" + node + "/usage").path("series").findValuesAsText("name"))
        .contains("loop");
    daemon.docker().ok("service", "rm", "loop");
  }

  @Test
  @Tag("exhaustive")
  void periodicAndEvictedTasksHaveNotFailed() {
    String node = daemon.docker().ok("node", "ls", "-q");
    daemon.docker().ok("node", "update", "--label-add", "disk=ssd", node);
    daemon.docker().ok("swarm", "update", "--task-history-limit", "0");
    create("report", "true", "--restart-delay", "2m");
    awaitVerdict("report", "periodic");
    assertThat(skep("health report")).contains("idle");
    daemon.docker().ok("swarm", "update", "--task-history-limit", "5");
    create("moved", "exec sleep 600", "--constraint", "node.labels.disk==ssd");
    awaitVerdict("moved", "running");
    daemon.docker().ok("node", "update", "--label-rm", "disk", node);
    awaitVerdict("moved", "unplaceable");

    for (String name : List.of("report", "moved")) {
      assertThat(get("services/" + name + "/usage").path("marks").findValuesAsText("kind"))
          .containsExactly("deploy");
      assertThat(get("stats?service=" + name).findValuesAsText("restarts")).containsOnly("0");
    }
    daemon.docker().ok("service", "rm", "report", "moved");
  }

  private static void awaitVerdict(String service, String code) {
    eventually(
        () ->
            assertThat(get("services/" + service + "/health").at("/health/code").asText())
                .isEqualTo(code));
  }

  @Test
  void theFirstLineOfALongLogIsFoundAndItsSecretHasAUser() {
    daemon.docker().ok("secret", "create", "key", "pom.xml");
    daemon.docker().ok("network", "create", "-d", "overlay", "back");
    create(
        "talks", "echo FIRST-ERROR; seq 3000; sleep 9999", "--secret", "key", "--network", "back");
    eventually(
        () ->
            assertThat(get("services/talks/lines?limit=1").findValuesAsText("text"))
                .containsExactly("3000"));

    String older = get("services/talks/lines?limit=2000").path("older").asText();
    JsonNode rest = get("services/talks/lines?limit=2000&before=" + older);
    assertThat(rest.findValuesAsText("text"))
        .hasSize(1001)
        .startsWith("FIRST-ERROR")
        .endsWith("1000");
    assertThat(rest.has("older")).isFalse();
    assertThat(get("services/talks/lines?limit=5&search=first").findValuesAsText("text"))
        .containsExactly("FIRST-ERROR");
    assertThat(text("services/talks/lines?download=true").lines()).hasSize(3001);
    JsonNode resources = get("resources");
    assertThat(resources.at("/secrets/0/users/0/name").asText()).isEqualTo("talks");
    assertThat(resources.at("/networks/0/users/0/name").asText()).isEqualTo("talks");
  }
}
