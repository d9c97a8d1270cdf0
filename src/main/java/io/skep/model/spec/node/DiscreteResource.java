package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** A generic resource of which only the number counts. */
@DockerJson
public record DiscreteResource(@Nullable String kind, @OmitZero long value) {}
