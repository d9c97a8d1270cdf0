package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** A port that a service publishes, as in Docker's API. */
@DockerJson
public record PortConfig(
    @Nullable String name,
    @Nullable String protocol,
    @OmitZero long targetPort,
    @OmitZero long publishedPort,
    @Nullable String publishMode) {}
