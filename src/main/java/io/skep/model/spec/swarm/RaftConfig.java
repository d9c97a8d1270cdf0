package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** Settings of Raft; ticks in seconds. */
@DockerJson
public record RaftConfig(
    @OmitZero long snapshotInterval,
    @Nullable Long keepOldSnapshots,
    @OmitZero long logEntriesForSlowFollowers,
    long electionTick,
    long heartbeatTick) {}
