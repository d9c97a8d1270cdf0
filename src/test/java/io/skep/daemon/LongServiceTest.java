package io.skep.daemon;

import static io.skep.entity.service.Automatic.Kind.RUN;
import static io.skep.entity.service.Automatic.Kind.SCALING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.Main;
import io.skep.external.files.Directories;
import io.skep.journal.cassandra.TestKeyspace;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.StoppedManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Services with hundreds of runs and scalings, as users see them before and after the retention.
 */
@Tag("integration")
final class LongServiceTest {
  private static final String RETENTION = "skep.retention.age = 1s\nskep.api.key-memory = 1s";
  private static final String WEB = "/skep/v1/services/web/revisions";

  @TempDir Path folder;
  private String address;

  /** The service web has 1, scalings 2 to 301, update 302, and scalings 303 to 602. */
  @BeforeEach
  void fill() throws IOException {
    String node;
    try (LocalDaemon daemon = daemon()) {
      address = daemon.init();
      node = daemon.get("/nodes").at("/0/ID").asText();
      create(
          daemon,
          "web",
          "'io.skep.autoscale.max':'9','io.skep.autoscale.cpu':'0.5','io.skep.autoscale.cooldown':'24h'",
          "'Replicated':{'Replicas':1}");
      create(daemon, "job", "'io.skep.cron':'0 0 29 2 *'", "'ReplicatedJob':{}");
    }
    try (StoppedManager manager = new StoppedManager(folder.resolve("data"), node)) {
      manager.extend("job", life -> life.automatically(RUN, 300));
      manager.extend(
          "web", life -> life.automatically(SCALING, 300).update().automatically(SCALING, 300));
    }
  }

  @Test
  void revisionsArePagedAndFoldedUnlessAProgramAsksAsItAlwaysDid() throws IOException {
    try (LocalDaemon daemon = daemon()) {
      requireFolded(daemon);
      assertThat(daemon.get(WEB).path("revisions")).hasSize(602);
      assertThat(
              LocalDaemon.json(daemon.skep("revisions", "web", "--json").orThrow())
                  .path("revisions"))
          .hasSize(602);
      JsonNode page = daemon.get(WEB + "?limit=2&before=303");
      assertThat(page.findValuesAsText("revision")).containsExactly("301", "302");
      assertThat(page.path("next").asLong()).isEqualTo(301);
      Ran each = daemon.skep("revisions", "web", "--no-fold");
      assertThat(each.out().lines()).hasSize(51);
      assertThat(each.err()).contains("--before 553");
      assertThat(daemon.skep("revisions", "web", "--no-fold", "--all").out().lines()).hasSize(603);
      assertThat(daemon.skep("revisions", "web", "--limit", "0").err())
          .contains("limit: '0' (expected: a number from 1 to 1000)");
      assertThat(daemon.get("/skep/v1/overview").findValues("nextRun")).hasSize(1);

      assertThat(daemon.skep("rollback", "job").err()).contains("no earlier revision");
      assertThat(daemon.skep("rollback", "web").orThrow()).contains("to revision 301");
      daemon.skep("rollback", "web", "--revision", "400").orThrow();
      assertThat(image(daemon, "")).isEqualTo("app:302");
    }
  }

  @Test
  void afterTheRetentionARestartANewManagerAndARestoreAgree() throws IOException {
    JsonNode web = retained("");
    requireRestored(web);
    try (LocalDaemon daemon = daemon("");
        LocalDaemon joined = new LocalDaemon(folder.resolve("second"))) {
      joined.join(daemon, address, "Manager");
      await().ignoreExceptions().untilAsserted(() -> requireThinned(joined, web));
    }
  }

  @Test
  void theNextRunIsShownWhenTheLastOneIsBeforeTheHorizon() throws IOException {
    try (LocalDaemon daemon = daemon(RETENTION)) {
      daemon.post(
          "/services/create",
          "{'Name':'rare','Labels':{'io.skep.cron':'0 0 29 2 *'},'Mode':{'ReplicatedJob':{}},"
              + "'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}");
      String path = "/skep/v1/tasks/rare/explain";
      await().ignoreExceptions().until(() -> daemon.get("/tasks").findValue("NodeID") != null);
      daemon.skep("api", "DELETE", "/services/web").orThrow();
      await().until(() -> !daemon.get(path).has("decision"));
      assertThat(daemon.skep("explain", "rare").orThrow())
          .contains("Next run: 20", "The nodes now");
    }
  }

  @Test
  @Tag("exhaustive")
  @Tag("cassandra")
  void theRetentionReachesThemInCassandra() throws IOException {
    try (TestKeyspace keyspace = new TestKeyspace()) {
      copyTo(keyspace);
      requireInCassandra(keyspace, retained(keyspace.lines()));
    }
  }

  @Test
  @Tag("exhaustive")
  @Tag("cassandra")
  void whatTheRetentionHasLeftIsCopiedToCassandra() throws IOException {
    try (TestKeyspace keyspace = new TestKeyspace()) {
      JsonNode web = retained("");
      copyTo(keyspace);
      requireInCassandra(keyspace, web);
    }
  }

  /** Lets the retention work, makes a backup, and deletes the checkpoints. Returns the service. */
  private JsonNode retained(String journal) throws IOException {
    JsonNode web;
    try (LocalDaemon daemon = daemon(journal, RETENTION)) {
      web = daemon.get("/services/web");
      await()
          .untilAsserted(
              () ->
                  assertThat(kept(daemon, "web").size() + kept(daemon, "job").size()).isEqualTo(6));
    }
    Directories.delete(folder.resolve("data/swarm/journal/views"));
    try (LocalDaemon daemon = daemon(journal)) {
      requireThinned(daemon, web);
      Files.writeString(folder.resolve("key"), daemon.skep("backup", folder + "/file").orThrow());
      daemon.skep("export", "--out", folder + "/export").orThrow();
      LocalDaemon.run(Main.commandLine(), "verify", folder + "/export").orThrow();
    }
    return web;
  }

  private void requireThinned(LocalDaemon daemon, JsonNode web) {
    JsonNode now = daemon.get("/services/web"); // Its update status may have changed since.
    assertThat(now.path("Spec")).isEqualTo(web.path("Spec"));
    assertThat(now.path("PreviousSpec")).isNotEmpty().isEqualTo(web.path("PreviousSpec"));
    assertThat(kept(daemon, "web")).containsExactly("1", "301", "302", "602");
    requireFolded(daemon);
    long horizon = daemon.get("/skep/v1/retention").findValue("index").asLong();
    assertThat(image(daemon, "?asOf=" + horizon)).isEqualTo("app:302");
    assertThat(daemon.skep("rollback", "web", "--revision", "400").err())
        .contains("revision 400 of service web", "the retention has removed");
    assertThat(daemon.get("/skep/v1/history/service/web")).isNotEmpty();
    daemon.skep("why", "web").orThrow();
    Ran stats = daemon.skep("stats");
    assertThat(stats.out()).contains("web");
    assertThat(stats.err()).contains("The retention has removed the history before");
  }

  private static void requireFolded(LocalDaemon daemon) {
    assertThat(daemon.skep("revisions", "web").orThrow().lines().map(line -> line.split(" ")[0]))
        .containsExactly("REVISION", "1", "2-301", "302", "303-602");
    assertThat(daemon.skep("revisions", "job").orThrow()).contains("2-301", "cron", "300 runs");
  }

  private void requireRestored(JsonNode web) throws IOException {
    LocalDaemon.restore(folder.resolve("key"), folder.resolve("new"), folder + "/file").orThrow();
    try (LocalDaemon restored = new LocalDaemon(folder.resolve("new"))) {
      requireThinned(restored, web);
      requireRollback(restored);
    }
  }

  private void requireInCassandra(TestKeyspace keyspace, JsonNode web) throws IOException {
    try (LocalDaemon daemon = daemon(keyspace.lines())) {
      requireThinned(daemon, web);
      requireRollback(daemon);
      assertThat(journal("check").orThrow()).startsWith("Cassandra has all");
    }
    requireRestored(web);
  }

  private static void requireRollback(LocalDaemon daemon) {
    daemon.post(
        "/services/web/update?rollback=previous&version="
            + daemon.get("/services/web").at("/Version/Index"),
        "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}");
    assertThat(image(daemon, "")).isEqualTo("a:1");
    assertThat(daemon.skep("revisions", "web").orThrow()).containsPattern("603 .* back to 301");
  }

  private void copyTo(TestKeyspace keyspace) throws IOException {
    Files.writeString(folder.resolve("data.conf"), keyspace.lines());
    journal("copy", "--from", "raft", "--to", "cassandra").orThrow();
  }

  private Ran journal(String... arguments) {
    return LocalDaemon.run(
        DaemonMain.commandLine(),
        Stream.of(
                List.of("journal"),
                List.of(arguments),
                List.of("--data-dir", folder + "/data", "--config", folder + "/data.conf"))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private static List<String> kept(LocalDaemon daemon, String name) {
    return daemon.get("/skep/v1/services/" + name + "/revisions").findValuesAsText("revision");
  }

  private static String image(LocalDaemon daemon, String query) {
    return daemon
        .get("/services/web" + query)
        .at("/Spec/TaskTemplate/ContainerSpec/Image")
        .asText();
  }

  /** No node takes its tasks, so that no rollout changes the service meanwhile. */
  private static void create(LocalDaemon daemon, String name, String labels, String mode) {
    daemon.post(
        "/services/create",
        """
        {'Name':'%s','Labels':{%s},'Mode':{%s},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'},
         'Placement':{'Constraints':['node.hostname==none']}}}\
        """
            .formatted(name, labels, mode));
  }

  private LocalDaemon daemon(String... settings) throws IOException {
    return new LocalDaemon(folder.resolve("data"), settings);
  }
}
