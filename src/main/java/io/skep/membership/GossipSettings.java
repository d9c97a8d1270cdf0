package io.skep.membership;

import java.time.Duration;

/**
 * Timeouts of the gossip.
 *
 * @param heartbeat interval of heartbeats between nodes
 * @param pause how late a heartbeat may be before a node counts as unreachable, in addition to the
 *     usual variation
 * @param patience how long a node may miss the seed in its gossip before it restarts the gossip
 * @param forget how long a node may be unreachable before the others remove it; it joins again when
 *     it is back
 */
public record GossipSettings(
    Duration heartbeat, Duration pause, Duration patience, Duration forget) {}
