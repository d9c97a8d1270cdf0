package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.DeploymentId;
import io.skep.testdata.Seeds;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes that are drained during a deployment. */
final class StackDrainsTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void aJobThatTheDeadlineStopsNamesTheDrain() {
    DeploymentId id =
        bench.startedFor(
            5,
            "job: {image: 'web:1', deploy: {mode: replicated-job, restart_policy: {condition: none}, placement: {constraints: ['node.hostname==n1']}}}");
    bench.availability(bench.node("n1"), "drain", Map.of("io.skep.drain.deadline", "5s"));
    assertThat(bench.end(id).failure().reason()).contains("the deadline of a drain");
  }
}
