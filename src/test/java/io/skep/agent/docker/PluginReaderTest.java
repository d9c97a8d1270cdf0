package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.EnginePlugin;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The engine's plugins are found by the names that users give them. */
final class PluginReaderTest {
  @Test
  void aPluginIsReadWithItsSocket() throws IOException {
    String installed =
        """
        [{"Id": "a1", "Name": "store:latest", "Enabled": true, "Config": {"PropagatedMount": "/data",
           "Interface": {"Socket": "s.sock", "Types": ["docker.volumedriver/1.0"]}}},
         {"Id": "b2", "Name": "off:2", "Enabled": false, "Config": {"PropagatedMount": "",
           "Interface": {"Socket": "o.sock", "Types": null}}}]
        """;
    List<EnginePlugin> plugins = PluginReader.read(EngineApi.JSON.readTree(installed));
    assertThat(plugins)
        .containsExactly(
            new EnginePlugin(
                "a1", "store:latest", true, List.of("docker.volumedriver/1.0"), "s.sock", "/data"),
            new EnginePlugin("b2", "off:2", false, List.of(), "o.sock", null));
    assertThat(plugins.getFirst().socket()).hasToString("/run/docker/plugins/a1/s.sock");
  }

  @Test
  void aNameWithoutATagMeansLatest() {
    assertThat(named("store:latest").isNamed("store")).isTrue();
    assertThat(named("store:latest").isNamed("store:latest")).isTrue();
    assertThat(named("hub:5000/store:latest").isNamed("hub:5000/store")).isTrue();
    assertThat(named("store:2").isNamed("store")).isFalse();
  }

  private static EnginePlugin named(String name) {
    return new EnginePlugin("id", name, true, List.of(), "s.sock", null);
  }
}
