package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;

/** Options of a cluster volume mount. Has no fields. */
@DockerJson
public record ClusterOptions() {}
