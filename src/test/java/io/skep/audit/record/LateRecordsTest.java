package io.skep.audit.record;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker whose only manager is away. It has no engine, so its requests fail and are recorded. */
@Tag("integration")
final class LateRecordsTest {
  @TempDir Path folder;

  @Test
  void recordsArriveOnceAndInOrderAfterBothHaveRestarted() throws IOException {
    try (LocalDaemon worker = new LocalDaemon(folder.resolve("w"))) {
      try (LocalDaemon manager = new LocalDaemon(folder.resolve("m"))) {
        worker.join(manager, manager.init(), "Worker");
      }
      for (String volume : List.of("one", "two", "three")) {
        assertThat(worker.skep("api", "DELETE", "/volumes/" + volume).exit()).isNotZero();
      }
    }
    try (LocalDaemon _ = new LocalDaemon(folder.resolve("w"));
        LocalDaemon manager = new LocalDaemon(folder.resolve("m"))) {
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          manager
                              .skep("log", "--commands", "--json")
                              .out()
                              .lines()
                              .map(line -> LocalDaemon.json(line).path("data"))
                              .filter(data -> data.path("kind").asText().equals("volume"))
                              .map(data -> data.path("name").asText()))
                      .containsExactly("one", "two", "three"));
    }
  }
}
