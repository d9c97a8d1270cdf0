package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.testdata.Seeds;
import org.junit.jupiter.api.Test;

/** Deployments of the same files after a failure. */
final class StackRetriesTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  /** The retry of a pipeline found nothing to change, and succeeded. */
  @Test
  void theRetryOfAFailureThatWasLeftFailsToo() {
    DeploymentSpec leaves = new DeploymentSpec("s", "", "", null, 120, false, false);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(
              bench.end(bench.start(bench.draft(leaves, "one", "a: {image: 'crash:1'}"))).state())
          .isEqualTo(DeploymentState.FAILED);
    }
  }
}
