package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A placement preference; spread is the only kind. */
@DockerJson
public record PlacementPreference(@Nullable SpreadOver spread) {}
