package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.client.ApiClient;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dry runs of a swarm with access control that has lost its quorum. */
@Tag("integration")
final class OutdatedPlanTest {
  /** The look for a lacking approval waited for a leader. */
  @Test
  void rootGetsAPlanIfItAcceptsOutdatedData(@TempDir Path folder) throws IOException {
    try (TeamSwarm swarm = new TeamSwarm(folder, 2);
        ApiClient client = ApiClient.at(URI.create(swarm.root().host()), Map.of())) {
      swarm.stopLast();
      client.allowStale(_ -> {});
      String spec = "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a:1\"}}}";
      assertThat(
              client
                  .post("/services/create?dryRun=true", LocalDaemon.json(spec))
                  .at("/service/name")
                  .asText())
          .isEqualTo("web");
    }
  }
}
