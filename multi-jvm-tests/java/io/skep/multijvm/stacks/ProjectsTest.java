package io.skep.multijvm.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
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
  void allProjectsDifferFromDockerComposeOnlyAsDocumented() {
    assumeTrue(
        Ran.isOnPath("apt-get") && Ran.isOnPath("micromamba"),
        "the images need apt-get and micromamba");
    assertThat(Compare.run("--peer=compose"))
        .as("the exit code; the output has the findings")
        .isZero();
  }
}
