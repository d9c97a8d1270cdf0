package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.NeededImages;
import io.skep.model.DeploymentId;
import io.skep.testdata.Seeds;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The images that nodes must keep while stacks are deployed. */
final class StackImagesTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  private Set<String> needed(int keep) {
    return new NeededImages(bench.past().history()::eventsOf).find(bench.swarm.view(), keep);
  }

  /** The old image went when its service was done, and the rollback of the whole had none. */
  @Test
  void theWayBackOfADeploymentKeepsItsImagesUntilTheEnd() {
    bench.deploy(CHAIN.replaceFirst("web:1", "web:2"));
    DeploymentId id = bench.start(bench.draft(CHAIN.replace("web:1", "web:3")));
    bench.end(id, () -> assertThat(needed(1)).containsOnly("web:1", "web:2", "web:3"));
    assertThat(needed(1)).containsOnly("web:3");
    assertThat(needed(2)).containsOnly("web:1", "web:2", "web:3");
  }
}
