package io.skep.model.spec.node;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Docker Engine of a node. */
@DockerJson
public record EngineDescription(
    @Nullable String engineVersion,
    @Nullable Map<String, String> labels,
    @Nullable List<PluginDescription> plugins) {
  public EngineDescription {
    labels = Immutable.sorted(labels);
    plugins = Immutable.list(plugins);
  }
}
