package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.DeploymentId;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.deploy.Progress;
import io.skep.testdata.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a deployment says of its services while it is under way. */
final class StackProgressTest {
  private static final String WEB = "web: {image: 'web:%d', deploy: {replicas: 3}}";

  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void anUpdateCountsReplacedTasksAndAFirstDeploymentThoseThatAreUp() {
    assertThat(details(WEB.formatted(1)))
        .isNotEmpty()
        .allMatch(detail -> detail.contains("of 3 tasks are up"));
    assertThat(details(WEB.formatted(2)))
        .isNotEmpty()
        .allMatch(detail -> detail.contains("of 3 tasks replaced"));
  }

  /** Deploys a service, and returns what was said of it meanwhile. */
  private List<String> details(String service) {
    DeploymentId id = bench.start(bench.draft(service));
    List<String> said = new ArrayList<>();
    var _ =
        bench.end(
            id,
            () ->
                Progress.of(
                        bench.swarm.view(),
                        id,
                        bench.get(id),
                        bench.swarm.clock().instant(),
                        Limits.DEFAULT)
                    .forEach(progress -> said.add(progress.detail())));
    return said.stream().filter(detail -> !detail.isEmpty()).toList();
  }
}
