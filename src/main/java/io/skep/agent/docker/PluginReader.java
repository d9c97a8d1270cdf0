package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.EnginePlugin;
import java.util.List;

/** Parses the response of the engine's {@code /plugins}. */
final class PluginReader {
  private PluginReader() {}

  static List<EnginePlugin> read(JsonNode installed) {
    return installed.valueStream().map(PluginReader::plugin).toList();
  }

  private static EnginePlugin plugin(JsonNode plugin) {
    String propagated = plugin.at("/Config/PropagatedMount").asText("");
    return new EnginePlugin(
        plugin.path("Id").asText(),
        plugin.path("Name").asText(),
        plugin.path("Enabled").asBoolean(),
        plugin.at("/Config/Interface/Types").valueStream().map(JsonNode::asText).toList(),
        plugin.at("/Config/Interface/Socket").asText(),
        propagated.isEmpty() ? null : propagated);
  }
}
