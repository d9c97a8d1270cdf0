package io.skep.membership;

import java.time.Duration;

/**
 * Timeouts of the gossip that detects failed nodes.
 *
 * @param heartbeat interval of heartbeats between nodes
 * @param pause how late a heartbeat may be before a node counts as unreachable, in addition to the
 *     usual variation
 * @param patience how long the seed may be unreachable before a node restarts its gossip
 * @param forget how long a node may be unreachable before the others remove it; it joins again when
 *     it is back
 */
public record GossipSettings(
    Duration heartbeat, Duration pause, Duration patience, Duration forget) {}
