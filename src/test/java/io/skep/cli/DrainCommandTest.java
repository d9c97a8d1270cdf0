package io.skep.cli;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.DrainDeadline;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code skep drain} against a daemon whose only node has containers in memory. */
@Tag("integration")
final class DrainCommandTest {
  @TempDir Path folder;
  private LocalDaemon daemon;
  private String address;
  private String node;

  @BeforeEach
  void start() throws IOException {
    daemon = new LocalDaemon(folder.resolve("first"));
    address = daemon.init();
    node = daemon.get("/nodes").get(0).path("ID").asText();
  }

  @AfterEach
  void stop() {
    daemon.close();
  }

  private void create(String mounts) {
    daemon.post(
        "/services/create",
        """
        {"Name": "web", "UpdateConfig": {"Order": "start-first"},
         "TaskTemplate": {"ContainerSpec": {"Image": "a:1", "Mounts": [%s]}}}
        """
            .formatted(mounts));
    daemon.awaitRunning(1);
  }

  private String state() {
    return daemon.get("/skep/v1/nodes/" + node + "/drain").path("state").asText();
  }

  private void update(Consumer<ObjectNode> change) {
    JsonNode now = daemon.get("/nodes/" + node);
    ObjectNode spec = now.path("Spec").deepCopy();
    change.accept(spec);
    daemon.post("/nodes/" + node + "/update?version=" + now.at("/Version/Index"), spec.toString());
  }

  @Test
  void aDrainThatCannotFinishIsCalledOffOrMeetsItsDeadline() {
    create("");
    assertThat(daemon.skep("drain", node, "--deadline", "soon").err())
        .contains("\"soon\" (expected: a duration");
    assertThatThrownBy(
            () -> update(spec -> spec.putObject("Labels").put(DrainDeadline.LABEL, "-1s")))
        .hasMessageContaining("\"-1s\" (expected");
    assertThat(daemon.skep("plan", "drain", node, "--deadline", "1h").orThrow())
        .contains("slot 1 stays until the deadline", "after 3600s");
    assertThat(state()).isEqualTo("none");

    var waiting =
        CompletableFuture.supplyAsync(
            () -> daemon.skep("drain", node, "--deadline", "never"), Thread.ofPlatform()::start);
    await().until(() -> state().equals("draining"));
    JsonNode detached = LocalDaemon.json(daemon.skep("drain", node, "-d", "--json").orThrow());
    assertThat(detached.at("/tasks/0/phase").asText()).isEqualTo("waiting");
    assertThat(detached.has("deadline")).isFalse();
    assertThat(daemon.skep("why", detached.at("/tasks/0/task").asText()).orThrow())
        .contains("its node is being drained");
    update(spec -> spec.put("Availability", "active"));
    assertThat(waiting.join().err()).contains("was cancelled");
    assertThat(daemon.get("/nodes/" + node).at("/Spec/Labels")).isEmpty();

    Ran late = daemon.skep("drain", node, "--deadline", "1s");
    assertThat(late.exit()).isOne();
    assertThat(late.err()).contains("web.1 was still there at the deadline", "runs nowhere else");
  }

  @Test
  void dataAreLeftBehindOnlyOnRequest() throws IOException {
    create("{\"Type\": \"volume\", \"Source\": \"data\", \"Target\": \"/data\"}");
    try (LocalDaemon other = new LocalDaemon(folder.resolve("second"))) {
      other.join(daemon, address, "Worker");
      await()
          .until(
              () ->
                  daemon.get("/nodes").findValuesAsText("State").equals(List.of("ready", "ready")));
      assertThat(daemon.get("/skep/v1/nodes/" + node + "/drain-plan").path("leavesData"))
          .hasToString("[\"web\"]");
      assertThat(daemon.skep("drain", node).err()).contains("web would start without their data");
      assertThat(state()).isEqualTo("none");
      assertThat(daemon.skep("drain", node, "--leave-data").orThrow())
          .contains("the data of web stay behind", "web.1: moved to", "is drained");
    }
  }

  @Test
  void aServiceThatCanRunNowhereElseStopsOnlyWithConsent() {
    daemon.create("db");
    daemon.awaitRunning(1);
    Ran refused = daemon.skep("drain", node);
    assertThat(refused.out()).contains("warning: db will be down");
    assertThat(refused.err()).contains("nothing was changed; add --yes");
    assertThat(refused.exit()).isOne();
    assertThat(state()).isEqualTo("none");

    assertThat(daemon.skep("drain", node, "--yes").err())
        .contains("db.1 runs nowhere else", "docker node update --availability active");
    update(spec -> spec.put("Availability", "active"));
    daemon.awaitRunning(1);
    assertThat(daemon.skep("drain", node, "--detach").orThrow()).contains("db will be down");
    assertThat(state()).isNotEqualTo("none");
  }
}
