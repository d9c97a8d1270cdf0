package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;

/** The interval at which agents send heartbeats, in nanoseconds. */
@DockerJson
public record DispatcherConfig(@OmitZero long heartbeatPeriod) {}
