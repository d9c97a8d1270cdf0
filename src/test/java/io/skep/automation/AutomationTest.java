package io.skep.automation;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ListenAddress;
import io.skep.model.spec.Autoscaling;
import io.skep.testbed.JsonServer;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.MockRegistry;
import io.skep.testbed.MockRegistry.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What labels ask for, rebalancing, and how it all shows in metrics and traces. */
@Tag("integration")
final class AutomationTest {
  @TempDir static Path folder;
  private static JsonServer others;
  private static LocalDaemon daemon;
  private static String address;

  @BeforeAll
  static void start() throws IOException {
    others = new JsonServer();
    others.answer("/version", "{'ApiVersion':'1.47','MinAPIVersion':'1.24'}");
    daemon =
        new LocalDaemon(
            folder.resolve("manager"),
            ListenAddress.parse(others.url().replace("http", "tcp")),
            "skep.autoscale { interval = 1s, prometheus = \"" + others.url() + "\" }",
            "skep.traces.endpoint = \"" + others.url() + "/v1/traces\"");
    address = daemon.init();
  }

  @AfterEach
  void clear() {
    daemon
        .get("/services")
        .forEach(
            each ->
                daemon.skep("api", "DELETE", "/services/" + each.path("ID").asText()).orThrow());
    daemon.awaitRunning(0);
  }

  @AfterAll
  static void stop() {
    daemon.close();
    others.close();
  }

  @Test
  void aJobRunsByItsScheduleButNeverBesideItself() {
    create("endless", "a", "'io.skep.cron':'*/2 * * * * *'", "'ReplicatedJob':{}");
    create("short", "missing", "'io.skep.cron':'*/2 * * * * *'", "'ReplicatedJob':{}");
    awaitLog("short", "cron", "was due at", "revision 3");
    assertThat(revisions("endless")).isOne();
  }

  @Test
  void aNewDigestIsAnUpdateUnlessItWasRolledBack() throws IOException {
    try (MockRegistry registry = new MockRegistry()) {
      registry.reply(request -> Reply.digest("sha256:" + "1".repeat(64)));
      String image = registry.host() + "/a:1";
      create("tracked", image, "'io.skep.image.track':'1s'", "'Replicated':{'Replicas':0}");
      awaitLog("tracked", "image-tracker", "new digest");
      daemon.skep("rollback", "tracked").orThrow();
      long asked = registry.manifests("HEAD");
      await().until(() -> registry.manifests("HEAD") > asked + 1);
      assertThat(revisions("tracked")).isEqualTo(3);
      registry.reply(request -> Reply.digest("sha256:" + "2".repeat(64)));
      awaitLog("tracked", "revision 4");
      assertThat(registry.manifests("GET")).isZero();
      assertThat(others.requests("/distribution/" + image + "/json")).isEmpty();
    }
  }

  @Test
  void aRegistryWithoutHeadIsAskedThroughTheEngineAndThatShows() throws IOException {
    try (MockRegistry registry = new MockRegistry()) {
      registry.reply(request -> Reply.of(405));
      String image = registry.host() + "/a:1";
      String path = "/distribution/" + image + "/json";
      others.answer(path, "{'Descriptor':{'digest':'sha256:" + "1".repeat(64) + "'}}");
      create("headless", image, "'io.skep.image.track':'1s'", "'Replicated':{'Replicas':0}");
      awaitLog("headless", "new digest", "status 405", "can count as a pull");
      await().until(() -> registry.manifests("HEAD") > 1);
      assertThat(others.requests(path)).hasSize(1);
      await()
          .untilAsserted(
              () -> assertThat(daemon.skep("health").out()).contains("service headless: image"));
    }
  }

  @Test
  void aQueryScalesWithinTheLimitsAndNoAnswerChangesNothing() {
    String labels =
        "'@max':'4','@query':'queue','@target':'10','@cooldown':"
            .replace("@", Autoscaling.LABEL_PREFIX);
    create("workers", "a", labels + "'0s'", "'Replicated':{'Replicas':2}");
    create("resting", "a", labels + "'1h'", "'Replicated':{'Replicas':2}");
    awaitLog("workers", "0 series");
    others.answer("/api/v1/query", "{'data':{'result':[{'value':[0,'900']}]}}");
    awaitLog("workers", "autoscaler", "replicas 2 -> 4");
    others.answer("/api/v1/query", "{'data':{'result':[{'value':[0,'0']}]}}");
    awaitLog("workers", "replicas 4 -> 1");
    assertThat(revisions("resting")).isOne();
    assertThat(daemon.get("/services/workers").has("PreviousSpec")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'io.skep.cron':'often'",
        "'io.skep.image.track':'yes'",
        "'io.skep.autoscale.cpu':'50'"
      })
  void wrongLabelsAreRefused(String label) {
    assertThatThrownBy(() -> create("wrong", "a", label, "'GlobalJob':{}"))
        .hasMessageContaining("(expected: ");
  }

  @Test
  void rebalancingMovesOnlyWhatItMust() throws IOException {
    create("web", "a", "", "'Replicated':{'Replicas':5}");
    List<JsonNode> before = daemon.awaitRunning(5);
    try (LocalDaemon worker = new LocalDaemon(folder.resolve("worker"))) {
      worker.join(daemon, address, "Worker");
      await()
          .until(
              () ->
                  LocalDaemon.json(daemon.skep("rebalance", "--plan", "--json").orThrow())
                          .path("moves")
                          .size()
                      == 2);
      assertThat(revisions("web")).isOne();
      daemon.skep("rebalance").orThrow();
      awaitLog("web", "update completed");
      List<JsonNode> after = daemon.awaitRunning(5);
      assertThat(after).filteredOn(before::contains).hasSize(3);
      assertThat(after)
          .filteredOn(task -> !task.path("NodeID").equals(before.getFirst().path("NodeID")))
          .hasSize(2);
      assertThat(daemon.get("/services/web").has("PreviousSpec")).isFalse();
      assertThat(daemon.skep("rebalance").orThrow()).startsWith("Nothing to move");
      worker.post("/swarm/leave", "");
    }
  }

  @Test
  void aCommandIsOneTraceUpToItsContainer() {
    daemon.create("traced");
    String container =
        daemon.awaitRunning(1).getFirst().at("/Status/ContainerStatus/ContainerID").asText();
    String service = daemon.get("/services/traced").path("ID").asText();
    await()
        .untilAsserted(
            () -> {
              // In OTLP a span begins with field 1, the 16 bytes of its trace, and field 2, its own
              // 8.
              List<String> spans =
                  List.of(
                      String.join("", others.requests("/v1/traces"))
                          .split("(?s)\\x0a\\x10(?=.{16}\\x12\\x08)"));
              assertThat(
                      spans.stream()
                          .filter(
                              span ->
                                  span.contains("service|" + service)
                                      || (span.contains("task running")
                                          && span.contains("traced.1.")
                                          && span.contains(container)))
                          .map(span -> span.substring(0, 16))
                          .toList())
                  .hasSize(2)
                  .satisfies(traces -> assertThat(traces.getFirst()).isEqualTo(traces.getLast()));
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yaml", "grafana.json"})
  void alertsAndPanelsUseMetricsThatExist(String file) throws IOException {
    daemon.create("measured");
    daemon.awaitRunning(1);
    List<String> used =
        Pattern.compile("skep_\\w+")
            .matcher(Files.readString(Path.of("deploy/monitoring", file)))
            .results()
            .map(found -> "\n" + found.group())
            .toList();
    await()
        .untilAsserted(
            () ->
                assertThat(daemon.skep("api", "GET", "/skep/v1/metrics").orThrow())
                    .contains(used)
                    .containsPattern("skep_task_start_duration_seconds_count [1-9]"));
  }

  private static void create(String name, String image, String labels, String mode) {
    daemon.post(
        "/services/create",
        "{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'%s'},'RestartPolicy':{'Condition':'none'}},'Labels':{%s},'Mode':{%s},"
                .formatted(name, image, labels, mode)
            + "'UpdateConfig':"
            + (mode.contains("Job") ? "null" : "{'Parallelism':1,'Monitor':1000000}")
            + "}");
  }

  private static int revisions(String service) {
    return daemon.get("/skep/v1/services/" + service + "/revisions").path("revisions").size();
  }

  private static void awaitLog(String service, String... texts) {
    await()
        .untilAsserted(
            () -> assertThat(daemon.skep("log", "--service", service).orThrow()).contains(texts));
  }
}
