package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.PluginDescription;
import io.skep.model.spec.node.Resources;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds a node's description from Docker Engine's {@code /info}, with lists sorted like Swarm. */
final class NodeReader {
  private static final long NANO_CPUS_PER_CPU = 1_000_000_000L;
  private static final Comparator<PluginDescription> BY_TYPE_AND_NAME =
      Comparator.comparing((PluginDescription plugin) -> plugin.type() + "\0" + plugin.name());

  /** Matches a plugin's interface type, such as {@code docker.volumedriver/1.0}. */
  private static final Pattern INTERFACE_TYPE = Pattern.compile("docker\\.([^./]+)/.*");

  private static final Map<String, String> PLUGIN_TYPES =
      Map.of("volumedriver", "Volume", "networkdriver", "Network", "logdriver", "Log");

  private NodeReader() {}

  /** Describes a node. Also takes {@code /plugins}, because {@code /info} omits most plugins. */
  static NodeDescription read(
      JsonNode info, JsonNode installedPlugins, List<GenericResource> declared) {
    return new NodeDescription(
        info.path("Name").asText(),
        new Platform(info.path("Architecture").asText(), info.path("OSType").asText()),
        new Resources(
            info.path("NCPU").asLong() * NANO_CPUS_PER_CPU,
            info.path("MemTotal").asLong(),
            genericResources(info, declared)),
        new EngineDescription(
            info.path("ServerVersion").asText(),
            labels(info.path("Labels")),
            plugins(info.path("Plugins"), installedPlugins)),
        null);
  }

  /** Generic resources that are declared to the Skep daemon replace those of Docker Engine. */
  private static @Nullable List<GenericResource> genericResources(
      JsonNode info, List<GenericResource> declared) {
    List<GenericResource> resources =
        CdiDevices.mergeDiscovered(
            declared.isEmpty()
                ? info.path("GenericResources")
                    .valueStream()
                    .map(each -> EngineApi.JSON.convertValue(each, GenericResource.class))
                    .toList()
                : declared,
            info);
    return resources.isEmpty() ? null : resources;
  }

  private static @Nullable Map<String, String> labels(JsonNode list) {
    Map<String, String> labels = new TreeMap<>();
    for (JsonNode label : list) {
      String text = label.asText();
      int equals = text.indexOf('=');
      labels.put(
          equals < 0 ? text : text.substring(0, equals),
          equals < 0 ? "" : text.substring(equals + 1));
    }
    return labels.isEmpty() ? null : labels;
  }

  private static List<PluginDescription> plugins(JsonNode byType, JsonNode installedPlugins) {
    Set<PluginDescription> plugins = new TreeSet<>(BY_TYPE_AND_NAME);
    byType
        .properties()
        .forEach(
            type ->
                type.getValue()
                    .forEach(
                        name -> plugins.add(new PluginDescription(type.getKey(), name.asText()))));
    for (JsonNode plugin : installedPlugins) {
      for (JsonNode each : plugin.at("/Config/Interface/Types")) {
        Matcher matcher = INTERFACE_TYPE.matcher(each.asText());
        if (plugin.path("Enabled").asBoolean() && matcher.matches()) {
          String type = PLUGIN_TYPES.getOrDefault(matcher.group(1), matcher.group(1));
          plugins.add(new PluginDescription(type, plugin.path("Name").asText()));
        }
      }
    }
    return List.copyOf(plugins);
  }
}
