package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;

/** Marks a config that is used by the container runtime, not as a file. Has no fields. */
@DockerJson
public record RuntimeTarget() {}
