package io.skep.multijvm.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.tiers.Divisible;
import io.skep.tiers.Share;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stack files as people run them on Docker Swarm work unchanged, and keep their data. */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 45, unit = TimeUnit.MINUTES) // the first run downloads packages
class StacksTest {

  @BeforeEach
  void needsPackages() {
    assumeTrue(
        Ran.isOnPath("apt-get") && Ran.isOnPath("micromamba"),
        "the images need apt-get and micromamba");
  }

  @Test
  void traefikEtcdAndPostgresGiveTheRightAnswersAfterEveryStep() throws IOException {
    Observations seen =
        Trial.run(Side.SKEP, SkepHost::start, Stack.MAIN, Step.OF_STACKS, Path.of("target/stacks"));

    assertThat(seen.facts()).filteredOn(Fact::wrong).isEmpty();
    assertThat(seen.facts())
        .map(Fact::seen)
        .contains(
            "outage: postgres_db: answer, rows: daemon deploy engine outage update",
            "return: postgres_ledger: answer, rows: daemon deploy engine outage return update",
            "return: etcd_etcd: answer, keys: daemon deploy drain engine outage return update",
            "return: traefik_blog: answer, each task answers by its host rule: 3 blog 2");
  }

  @Test
  @Divisible(2)
  void allStacksDifferFromDockerSwarmOnlyAsDocumented() {
    List<String> stacks = Share.slice(Stack.names());
    int exit =
        Compare.run(
            "--stacks=" + String.join(",", stacks), "--out=target/compare-" + stacks.getFirst());
    assertThat(exit).as("the exit code; the output has the findings").isZero();
  }
}
