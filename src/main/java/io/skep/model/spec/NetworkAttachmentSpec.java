package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A task that represents a standalone container attached to a network. */
@DockerJson
public record NetworkAttachmentSpec(@JsonProperty("ContainerID") @Nullable String containerId) {}
