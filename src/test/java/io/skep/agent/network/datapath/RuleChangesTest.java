package io.skep.agent.network.datapath;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Needs root, as do all tests of {@link EngineTest}. */
@EngineTest
final class RuleChangesTest {
  @Test
  void eachChangeInAnotherNamespaceCountsAndNothingElseDoes() throws Exception {
    Process other = new ProcessBuilder("unshare", "--net", "sleep", "100").start();
    try {
      String inside = "nsenter --net=/proc/" + other.pid() + "/ns/net ";
      await().until(() -> Shell.run(inside + "ip -o link").text().lines().count() == 1);
      long before = count(other);
      assertThat(count(other)).isEqualTo(before);
      assertThat(Shell.run(inside + "nft add table inet t").errors()).isEmpty();
      assertThat(count(other)).isEqualTo(before + 1);
    } finally {
      other.destroyForcibly();
    }
  }

  @Test
  void aProcessThatHasEndedIsLeftOut() throws Exception {
    Process ended = new ProcessBuilder("true").start();
    ended.waitFor();
    assertThat(RuleChanges.generations(List.of(0L, ended.pid()))).containsOnlyKeys(0L);
  }

  private static long count(Process process) throws InterruptedException {
    Map<Long, Long> counts = RuleChanges.generations(List.of(process.pid()));
    return counts.get(process.pid());
  }
}
