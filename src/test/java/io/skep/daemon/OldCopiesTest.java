package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.api.http.ListenAddress;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator lists, returns to and removes old copies. */
@Tag("integration")
final class OldCopiesTest {
  @TempDir Path folder;

  @Test
  void aSlotReturnsToWhatItHasLeftAndNoLastCopyIsRemoved() throws IOException {
    try (LocalDaemon first = daemon("first");
        LocalDaemon second = daemon("second")) {
      String address = first.init();
      String home = first.get("/nodes").at("/0/ID").asText();
      first.post(
          "/services/create",
          "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'a:1','Mounts':[{'Type':'volume','Source':'rows','Target':'/d'}]}}}");
      first.awaitRunning(1);
      Files.writeString(table("first", "rows"), "orders");
      second.join(first, address, "Worker");
      awaitText(first, "filled", "data", "volumes");
      assertThat(first.skep("doctor").out()).contains("db would start with an empty volume");
      assertThat(first.skep("data", "start-empty", "--yes", "db").err())
          .contains("does not wait for its data");

      makeAvailable(first, home, "drain");
      awaitText(first, "has started without its data", "why", "db");
      Files.writeString(table("second", "rows"), "later orders");
      assertThat(first.skep("health", "--services").exit()).isEqualTo(1);
      assertThat(first.skep("data", "prune", "--yes").orThrow()).contains("has lost data unasked");
      assertThat(first.skep("data", "return", "--yes", "db").err())
          .contains("not ready and active");

      makeAvailable(first, home, "active");
      assertThat(first.skep("data", "return", "--dry-run", "db.1").orThrow())
          .contains("It loses what it has written");
      String advice =
          first
              .skep("why", "db")
              .out()
              .lines()
              .filter(line -> line.contains("skep data return"))
              .findFirst()
              .orElseThrow();
      first.skep(advice.replaceAll(".*skep (data .*?) +#.*", "$1 --yes").split(" ", -1)).orThrow();
      awaitRunningOn(first, second);
      awaitText(first, "HEALTHY", "why", "db");

      first.skep("data", "move", "--yes", "db").orThrow();
      assertThat(table("second", "rows")).hasContent("orders");
      Files.writeString(table("second", "rows"), "ruined");
      awaitText(first, "rows.moved-", "data", "volumes");
      awaitText(first, "data were moved", "why", "db");
      assertThat(first.skep("data", "return", "--yes", "db").err())
          .contains("choose one with --to");
      first.skep("data", "return", "--yes", "db", "--to", home).orThrow();
      awaitRunningOn(first, second);
      assertThat(table("first", "rows")).hasContent("orders");
      assertThat(first.skep("why", "db").out())
          .containsOnlyOnce(" returned db: to the old copy rows.moved-")
          .doesNotContain("data were moved");
      assertThat(first.skep("why", "db.1").out()).contains(" returned db: ");

      Path aside = Files.move(table("first", "rows"), folder.resolve("aside"));
      assertThat(first.skep("data", "prune", "--yes").orThrow())
          .contains("it may be the last copy")
          .doesNotContain("Deleted");
      Files.move(aside, table("first", "rows"));
      awaitText(first, "Deletes volume rows on", "data", "prune", "--dry-run");
      assertThat(first.skep("data", "prune", "--yes").orThrow())
          .contains(
              "Deleted volume rows on",
              "Deleted volume rows.replaced-",
              "WARNING: it may have data that the current copy lacks");
      assertThat(second.engine().volumes().find("rows")).isEmpty();
      assertThat(table("first", "rows")).hasContent("orders");

      assertThat(first.skep("data", "policy", "freely").err())
          .contains("expected: never, or a duration");
      assertThat(first.skep("data", "policy", "never").orThrow()).isEqualTo("never\n");
      assertThat(first.skep("doctor").out()).doesNotContain("would start with an empty volume");
      makeAvailable(first, home, "drain");
      awaitText(first, "skep data start-empty db.1", "why", "db");
      first.skep("data", "start-empty", "--yes", "db.1").orThrow();
      awaitRunningOn(second, first);
      awaitText(first, "HEALTHY", "why", "db");
    }
  }

  private static void awaitRunningOn(LocalDaemon here, LocalDaemon notHere) {
    await().until(() -> runs(here) && !runs(notHere));
  }

  private static boolean runs(LocalDaemon daemon) {
    return daemon.engine().containers().stream()
        .anyMatch(it -> it.phase() == ContainerView.Phase.RUNNING);
  }

  private static void makeAvailable(LocalDaemon manager, String node, String availability) {
    manager.post(
        "/nodes/" + node + "/update?version=" + manager.get("/nodes/" + node).at("/Version/Index"),
        "{'Role':'manager','Availability':'" + availability + "'}");
  }

  private static void awaitText(LocalDaemon manager, String text, String... command) {
    await().untilAsserted(() -> assertThat(manager.skep(command).out()).contains(text));
  }

  private Path table(String host, String volume) {
    return folder.resolve(host + "-disk").resolve(volume).resolve("_data/table");
  }

  private LocalDaemon daemon(String name) throws IOException {
    Path volumes = Files.createDirectories(folder.resolve(name + "-disk"));
    return new LocalDaemon(
        folder.resolve(name),
        ListenAddress.parse("unix://" + volumes + ".none"),
        engine -> ((InMemoryEngine) engine).withVolumes(volumes));
  }
}
