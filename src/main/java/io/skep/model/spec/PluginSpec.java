package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** The spec of a task that installs a Docker plugin. It is accepted and stored, but not run. */
@DockerJson
public record PluginSpec(
    @Nullable String name, @Nullable String remote, @OmitZero boolean disabled) {}
