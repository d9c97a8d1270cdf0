package io.skep.api.ui;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackSpec;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes of the dashboard on a follower, and the changes of an overview. */
final class OverviewTest {
  private static final String WEB =
      """
      {'Name':'web','Labels':{'com.docker.stack.namespace':'shop','team':'a'},
       'TaskTemplate':{'Placement':{'Constraints':['node.labels.gpu==yes']},
        'ContainerSpec':{'Image':'a:1','Env':['DB_PASSWORD=hunter2'],
         'Mounts':[{'Type':'volume','Source':'data','Target':'/data'}]}}}\
      """;
  private static final String DB =
      """
      {'Name':'db','Labels':{'com.docker.stack.namespace':'shop'},'Mode':{'Global':{}},
       'TaskTemplate':{'ContainerSpec':{'Image':'a:1'},
        'Resources':{'Reservations':{'MemoryBytes':8388608}}}}\
      """;
  private static final String JOB =
      """
      {'Name':'job','Mode':{'ReplicatedJob':{}},'TaskTemplate':{'ForceUpdate':%d,
       'ContainerSpec':{'Image':'a:1'},'Placement':{'Constraints':['node.hostname==none']}}}\
      """;

  @TempDir Path folder;

  @Test
  @Tag("integration")
  void aFollowerServesVerdictsUsageRunsUsersAndPorts() throws IOException {
    try (LocalDaemon leader = new LocalDaemon(folder.resolve("a"), "skep.usage.enabled = false");
        LocalDaemon follower = new LocalDaemon(folder.resolve("b"))) {
      follower.join(leader, leader.init(), "Manager");
      leader.post("/services/create", WEB);
      leader.post("/services/create", DB);
      leader.awaitRunning(2);
      await().until(() -> follower.skep("health", "web").out().contains("failing"));
      assertThat(follower.skep("health", "web").exit()).isOne();

      assertThat(follower.skep("health", "--services").out().lines().skip(1))
          .satisfiesExactly(
              web -> assertThat(web).contains("web", "failing", "constraint node.labels.gpu==yes"),
              db -> assertThat(db).contains("db", "2 of 2 tasks run"),
              next -> assertThat(next).startsWith("Next: skep explain"),
              next -> assertThat(next).startsWith("Next: docker node update --label-add gpu=yes"));
      assertThat(follower.skep("explain", "web").out())
          .contains("not satisfied: node.labels.gpu==yes");
      assertThat(follower.skep("health").out()).contains("web is failing");
      assertThat(follower.skep("api", "GET", "/skep/v1/metrics").out())
          .contains("skep_service_health{service=\"web\",state=\"failing\"} 1");
      JsonNode overview = follower.get("/skep/v1/overview");
      assertThat(overview.at("/stacks/shop/health/reason").asText()).startsWith("web: web.1");
      assertThat(overview.findValuesAsText("reservedMemory")).containsExactly("8388608", "8388608");
      JsonNode web = follower.get("/skep/v1/services/web/health");
      assertThat(web.at("/constraints/0/nodes").asInt(-1)).isZero();
      assertThat(web.toString()).contains("DB_PASSWORD", "exec").doesNotContain("hunter2");

      JsonNode resources = follower.get("/skep/v1/resources");
      assertThat(resources.at("/volumes/0/users").findValuesAsText("name")).containsExactly("web");
      assertThat(resources.at("/volumes/0/name").asText()).isEqualTo("data");
      usageIsPartial(follower);
      assertThat(follower.get("/skep/v1/hosts").findValues("load")).hasSize(2);
      runsAreKept(follower);
      eachPortIsOpened(follower);
    }
  }

  private static void usageIsPartial(LocalDaemon follower) {
    JsonNode db = follower.get("/services/db");
    follower.post("/services/db/update?version=" + db.at("/Version/Index"), "" + db.path("Spec"));
    assertThat(follower.skep("rollback", "db").err()).contains("no earlier revision");
    JsonNode usage = follower.get("/skep/v1/services/db/usage?seconds=600");
    assertThat(usage.path("times")).hasSize(60).hasSameSizeAs(usage.at("/total/cpu"));
    assertThat(usage.at("/reservation/memory").asLong()).isEqualTo(8 << 20);
    assertThat(usage.path("marks").findValuesAsText("text")).containsExactly("created");
    await()
        .untilAsserted(
            () ->
                assertThat(
                        follower
                            .get("/skep/v1/services/db/usage")
                            .path("missing")
                            .findValuesAsText("reason"))
                    .containsExactly("skep.usage.enabled is off there"));
    String node = follower.get("/nodes").at("/0/ID").asText();
    assertThat(follower.get("/skep/v1/nodes/" + node + "/usage").at("/reservation/memory").asLong())
        .isEqualTo(8 << 20);
    assertThat(follower.skep("api", "GET", "/skep/v1/services/db/usage?seconds=1").err())
        .contains("seconds: 1 (expected: 60 to 7200)");
  }

  /** A new run of a job removes the tasks of the one before. */
  private static void runsAreKept(LocalDaemon daemon) {
    daemon.post("/services/create", JOB.formatted(0));
    daemon.post(
        "/services/job/update?version=" + daemon.get("/services/job").at("/Version/Index"),
        JOB.formatted(1));
    assertThat(daemon.get("/skep/v1/services/job/runs").path("runs"))
        .extracting(run -> run.path("revision") + " " + run.path("state").asText())
        .containsExactly("2 running", "1 replaced");
  }

  /** A second {@code skep ui --port} printed the port of the first. */
  private static void eachPortIsOpened(LocalDaemon daemon) {
    daemon.skep("ui").orThrow();
    String port = Integer.toString(FreePorts.next());
    for (int i = 0; i < 2; i++) {
      assertThat(daemon.skep("ui", "--port", port).orThrow()).contains(":" + port + "/ui/");
    }
    assertThat(daemon.skep("ui", "--port", "70000").err()).contains("port: 70000 (expected");
  }

  @Test
  void aVerdictThatChangesWithTimeAloneIsSentToThoseWhoMayReadIt() {
    LiveView live = new LiveView();
    ServiceSpec spec = Specs.replicated("web", 1).build().withLabel(StackSpec.NAMESPACE, "shop");
    Instant start = Instant.parse("2030-01-01T00:00:00Z");
    new InMemoryCommands(live)
        .service(
            new ServiceId("w"),
            new ServiceCommand.CreateService(spec),
            new Meta(start, Principal.user("root", 0), Cause.command("1", "test")));
    Overview first = Overview.EMPTY.next(live.current(), start);
    Overview same = first.next(live.current(), first.validUntil().minusMillis(1));
    Overview later = same.next(live.current(), first.validUntil());

    assertThat(first.changesSince(Overview.EMPTY, Rights.ALL, null)).contains("starting");
    assertThat(same.changesSince(first, Rights.ALL, null)).endsWith("\"rows\":{}}");
    JsonNode sent = LocalDaemon.json(later.changesSince(same, Rights.ALL, null));
    assertThat(sent.at("/rows/w/health/code").asText()).isEqualTo("stuck");
    assertThat(sent.at("/stacks/shop/health/state").asText()).isEqualTo("failing");
    Rights team = new Rights(List.of(Rule.parse("read:service:team=a")));
    assertThat(later.changesSince(Overview.EMPTY, team, null)).doesNotContain("web", "shop");
  }
}
