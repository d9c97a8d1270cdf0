package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmSecretBox;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of an old swarm exceed the usual limits of a response, and of a string in Jackson. */
@Tag("exhaustive")
final class ManyRemovedSecretsTest {
  private static final int REMOVED = 8_000;

  @TempDir private Path folder;
  private ArchivedSwarms swarms;
  private LocalDaemon old;
  private String address;

  @BeforeEach
  void age() throws IOException, GeneralSecurityException {
    swarms = new ArchivedSwarms(folder);
    LocalDaemon young = swarms.start("first");
    address = young.init();
    young.post("/configs/create", "{'Name':'kept','Data':'a2VwdA=='}");
    young.close();
    NodeKeys.open(folder.resolve("first/swarm"))
        .destroyPayloads(IntStream.range(0, REMOVED).mapToObj(each -> "secret|" + each).toList());
    assertThat(Files.size(folder.resolve("first/swarm/keys/payload.keys")))
        .isGreaterThan(28_000_000);
    old = swarms.start("first");
    assertOpens(old);
  }

  @AfterEach
  void stop() {
    swarms.close();
  }

  @Test
  void aManagerJoins() throws IOException {
    LocalDaemon next = swarms.start("next");
    next.join(old, address, "Manager");

    assertOpens(next);
  }

  @Test
  void aWorkerIsPromoted() throws IOException {
    LocalDaemon next = swarms.start("next");
    next.join(old, address, "Worker");
    JsonNode nodes = old.get("/nodes");
    String node =
        "/nodes/" + nodes.get(nodes.get(0).has("ManagerStatus") ? 1 : 0).get("ID").asText();
    await()
        .until(
            () -> {
              String update = node + "/update?version=" + old.get(node).at("/Version/Index");
              String spec = "{\"Role\":\"manager\",\"Availability\":\"active\"}";
              return old.skep("api", "POST", update, "-d", spec).exit() == 0;
            });

    assertOpens(next);
  }

  @Test
  void theKeysOfRemovalsInQuickSuccessionLeaveTheFile() throws IOException {
    List<String> objects = new ArrayList<>();
    for (int each = 0; each < 5; each++) {
      String id = old.post("/configs/create", "{'Name':'c','Data':'eA=='}").path("ID").asText();
      old.skep("api", "DELETE", "/configs/c").orThrow();
      objects.add("config|" + id);
    }
    SwarmSecretBox running = (SwarmSecretBox) old.swarm().secretBox();
    await().until(running::areRemovedKeysDestroyed);

    try (SwarmSecretBox stored = NodeKeys.open(folder.resolve("first/swarm")).payloadCipher()) {
      for (String object : objects) {
        assertThatThrownBy(() -> stored.sealPayload(object, new byte[1]))
            .hasMessage(object + " was removed");
      }
    }
  }

  @Test
  void aBackupIsRestored() throws IOException {
    String backup = folder.resolve("backup").toString();
    old.skep("backup", backup, "-R", folder.resolve("recipients").toString()).orThrow();
    old.close();
    swarms.restore("restored", backup).orThrow();

    assertOpens(swarms.start("restored"));
  }

  private static void assertOpens(LocalDaemon manager) {
    await()
        .untilAsserted(
            () ->
                assertThat(manager.skep("api", "GET", "/configs/kept").out()).contains("a2VwdA=="));
  }
}
