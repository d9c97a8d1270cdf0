package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** The Raft settings in Docker's swarm spec. A tick is one second. */
@DockerJson
public record RaftConfig(
    @OmitZero long snapshotInterval,
    @Nullable Long keepOldSnapshots,
    @OmitZero long logEntriesForSlowFollowers,
    long electionTick,
    long heartbeatTick) {}
