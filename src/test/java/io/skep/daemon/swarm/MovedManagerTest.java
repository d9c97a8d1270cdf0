package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class MovedManagerTest {
  @TempDir Path folder;

  /** The worker stayed down, and nothing said how to tell it. */
  @Test
  void aWorkerIsToldWhereTheOnlyManagerIsAndRemembersIt() throws IOException {
    String moved;
    try (LocalDaemon manager = new LocalDaemon(folder.resolve("manager"));
        LocalDaemon worker = new LocalDaemon(folder.resolve("worker"))) {
      String address = manager.init();
      moved = address.replace("127.0.0.1", "127.0.0.9");
      worker.join(manager, address, "Worker");
      manager.skep("move", "127.0.0.9").orThrow();
      await()
          .untilAsserted(
              () -> assertThat(worker.skep("health").out()).contains("skep move --manager"));
      for (String bad : List.of("a b", "a:0", "a:65536", "http://a", "")) {
        Ran refused = worker.skep("move", "--manager", bad);
        assertThat(refused.err()).contains("manager: " + bad + " (expected: ");
      }
      worker.skep("move", "127.0.0.8", "--manager", moved).orThrow();
    }
    try (LocalDaemon worker = new LocalDaemon(folder.resolve("worker"));
        LocalDaemon manager = new LocalDaemon(folder.resolve("manager"))) {
      await()
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                assertThat(manager.get("/nodes"))
                    .extracting(
                        node ->
                            node.at("/Status/State").asText()
                                + " "
                                + node.at("/Status/Addr").asText())
                    .containsExactlyInAnyOrder("ready 127.0.0.9", "ready 127.0.0.8");
                assertThat(folder.resolve("worker/swarm/state.json")).content().contains(moved);
                assertThat(folder.resolve("worker/swarm/addresses.json"))
                    .content()
                    .doesNotContain(moved);
                assertThat(worker.skep("health").out()).doesNotContain("skep move");
              });
    }
  }
}
