package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Options of an image mount. */
@DockerJson
public record ImageOptions(@Nullable String subpath) {}
