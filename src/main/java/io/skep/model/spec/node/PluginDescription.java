package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A plugin of an engine. */
@DockerJson
public record PluginDescription(@Nullable String type, @Nullable String name) {}
