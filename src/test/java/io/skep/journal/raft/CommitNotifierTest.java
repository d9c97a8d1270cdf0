package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Followers learn of the last commit without having to wait for another entry or for the leader's
 * next heartbeat.
 */
@Tag("integration")
final class CommitNotifierTest {

  @Test
  void theLastWriteIsSeenLongBeforeTheNextHeartbeat(@TempDir Path dir) throws IOException {
    try (var managers = TestManagers.patient(dir).with("m1", "m2", "m3")) {
      for (int number = 1; number <= 5; number++) {
        managers.writeAll("a", number, number);
        long last = managers.leader().log().lastIndex();
        await()
            .until(
                () ->
                    managers.names().stream()
                        .allMatch(name -> managers.get(name).log().lastIndex() >= last));
      }
    }
  }
}
