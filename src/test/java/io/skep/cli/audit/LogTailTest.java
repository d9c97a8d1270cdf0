package io.skep.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class LogTailTest {
  @Test
  void theTailIsTheEndOfWhatTheOtherOptionsChoose(@TempDir Path folder) throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder)) {
      daemon.init();
      for (int count = 1; count <= 8; count++) {
        daemon.create("web" + count);
        daemon.awaitRunning(count);
      }
      String log = "log --until " + daemon.get("/skep/v1/retention").path("last");
      for (String filter :
          List.of(
              "",
              " --service web1",
              " --commands --json",
              " --since 1h",
              " --after 40",
              " --refused")) {
        List<String> all = daemon.skep((log + filter).split(" ")).orThrow().lines().toList();
        assertThat(all.isEmpty()).as(filter).isEqualTo(filter.contains("refused"));
        for (int count : List.of(0, 1, 3, 10_000)) {
          assertThat(
                  daemon
                      .skep((log + filter + " -n " + count).split(" "))
                      .orThrow()
                      .lines()
                      .toList())
              .as("%s -n %d", filter, count)
              .isEqualTo(all.subList(Math.max(0, all.size() - count), all.size()));
        }
      }
      for (String wrong : List.of("-1", "ten", "10001")) {
        assertThat(daemon.skep("log", "--tail=" + wrong).err())
            .contains("--tail: " + wrong + " (expected: all, or a number from 0 to 10000)");
      }
    }
  }
}
