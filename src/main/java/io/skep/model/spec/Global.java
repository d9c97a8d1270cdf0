package io.skep.model.spec;

import io.skep.model.json.DockerJson;

/** The mode of a global service: one task on every eligible node. Has no fields. */
@DockerJson
public record Global() {}
