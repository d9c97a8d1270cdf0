package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.raft.GroupConfig.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager that was put back to a snapshot has forgotten its vote, so a term is won twice. */
@Tag("integration")
final class SecondLeaderTest {
  @Test
  void logsOfEqualLengthAreFoundToDifferWithoutAnotherWrite(@TempDir Path dir) throws IOException {
    try (var managers = new TestManagers(dir, 1 << 20).with("whole", "lagging", "back")) {
      managers.stop("back");
      try (var files = Files.walk(dir.resolve("back"))) {
        for (Path file : files.toList()) {
          Files.copy(file, dir.resolve("snapshot").resolve(dir.resolve("back").relativize(file)));
        }
      }
      managers.start("back", Start.JOIN);
      managers.writeAll("a", 1, 1);
      managers.awaitSame();
      managers.stop("lagging");
      await(managers.leader().managers().transferLeadership("back"));
      managers.writeAll("a", 2, 2, " acknowledged");
      managers.awaitSame();
      managers.stop("whole");
      managers.stop("back");
      Files.move(dir.resolve("back"), dir.resolve("lost"));
      Files.move(dir.resolve("snapshot"), dir.resolve("back"));
      managers.start("lagging", Start.JOIN);
      managers.start("back", Start.JOIN);
      managers.writeAll("a", 2, 2, " later");

      var whole = managers.start("whole", Start.JOIN);

      await()
          .untilAsserted(
              () ->
                  assertThat(whole.whyUnavailable().map(JournalUnavailableException::reason))
                      .contains(Reason.DIVERGED));
      assertThat(TestManagers.payloadsOf(whole, "a")).containsExactly("a-1", "a-2 acknowledged");
    }
  }
}
