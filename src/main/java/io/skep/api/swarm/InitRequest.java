package io.skep.api.swarm;

import io.skep.ca.SwarmIdentity;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.swarm.SwarmSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of {@code POST /swarm/init}. A migration presets ID, CA and tokens in the identity. */
@DockerJson
record InitRequest(
    @Nullable String listenAddr,
    @Nullable String advertiseAddr,
    @Nullable String dataPathAddr,
    long dataPathPort,
    boolean forceNewCluster,
    @Nullable SwarmSpec spec,
    boolean autoLockManagers,
    @Nullable String availability,
    @Nullable List<String> defaultAddrPool,
    long subnetSize,
    @Nullable SwarmIdentity skepIdentity) {}
