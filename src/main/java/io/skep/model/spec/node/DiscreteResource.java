package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** A generic resource that is counted rather than named, such as {@code SSD=3}. */
@DockerJson
public record DiscreteResource(@Nullable String kind, @OmitZero long value) {}
