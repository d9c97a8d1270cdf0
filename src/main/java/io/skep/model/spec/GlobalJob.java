package io.skep.model.spec;

import io.skep.model.json.DockerJson;

/** The mode of a global job: one task on every eligible node, which runs to completion. */
@DockerJson
public record GlobalJob() {}
