package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A plugin of a node's Docker Engine. */
@DockerJson
public record PluginDescription(@Nullable String type, @Nullable String name) {}
