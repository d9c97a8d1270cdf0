package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A generic resource with a name of its own, such as one GPU. */
@DockerJson
public record NamedResource(@Nullable String kind, @Nullable String value) {}
