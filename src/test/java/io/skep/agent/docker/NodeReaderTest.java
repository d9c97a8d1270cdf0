package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.NodeDescription;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node tells the scheduler of every driver that its engine can use. */
final class NodeReaderTest {
  @Test
  void enabledPluginsAreListedOnceBesideTheBuiltInOnes() throws IOException {
    String info =
        """
        {"Plugins": {"Volume": ["local"], "Network": ["weave:2"], "Authorization": null}}
        """;
    String installed =
        """
        [{"Name": "both:latest", "Enabled": true, "Config": {"Interface":
           {"Types": ["docker.volumedriver/1.0", "docker.logdriver/1.0", "other.logdriver/1.0"]}}},
         {"Name": "weave:2", "Enabled": true, "Config": {"Interface":
           {"Types": ["docker.networkdriver/1.0", "docker.ipamdriver/1.0"]}}},
         {"Name": "off:latest", "Enabled": false, "Config": {"Interface":
           {"Types": ["docker.volumedriver/1.0"]}}}]
        """;
    NodeDescription node =
        NodeReader.read(
            EngineApi.JSON.readTree(info), EngineApi.JSON.readTree(installed), List.of());
    assertThat(node.engine().plugins())
        .extracting(plugin -> plugin.type() + " " + plugin.name())
        .containsExactly(
            "Log both:latest",
            "Network weave:2",
            "Volume both:latest",
            "Volume local",
            "ipamdriver weave:2");
  }
}
