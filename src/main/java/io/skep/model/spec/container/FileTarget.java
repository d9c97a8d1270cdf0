package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The file through which a container reads a secret or config; mode as Unix permission bits. */
@DockerJson
public record FileTarget(
    @JsonInclude @Nullable String name,
    @JsonProperty("UID") @JsonInclude @Nullable String uid,
    @JsonProperty("GID") @JsonInclude @Nullable String gid,
    long mode) {}
