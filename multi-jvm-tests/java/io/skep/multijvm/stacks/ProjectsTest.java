package io.skep.multijvm.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.tiers.Divisible;
import io.skep.tiers.Share;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compose projects do under Skep what they do under Docker Compose, and keep their data. */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 45, unit = TimeUnit.MINUTES) // the first run downloads packages
class ProjectsTest {

  @Test
  @Divisible(2)
  void allProjectsDifferFromDockerComposeOnlyAsDocumented() {
    assumeTrue(
        Ran.isOnPath("apt-get") && Ran.isOnPath("micromamba"),
        "the images need apt-get and micromamba");
    List<String> projects = Share.slice(Project.names());
    assertThat(
            Compare.run(
                "--peer=compose",
                "--stacks=" + String.join(",", projects),
                "--out=target/compare-" + projects.getFirst()))
        .as("the exit code; the output has the findings")
        .isZero();
  }
}
