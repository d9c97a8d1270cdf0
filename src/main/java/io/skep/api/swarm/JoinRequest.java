package io.skep.api.swarm;

import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of {@code POST /swarm/join}. */
@DockerJson
record JoinRequest(
    @Nullable String listenAddr,
    @Nullable String advertiseAddr,
    @Nullable String dataPathAddr,
    @Nullable List<String> remoteAddrs,
    @Nullable String joinToken,
    @Nullable String availability) {}
