package io.skep.membership;

import java.time.Duration;

/**
 * Timeouts of the gossip that detects failed nodes.
 *
 * @param heartbeat interval of heartbeats between nodes
 * @param acceptablePause how late a heartbeat may be before a node counts as unreachable, in
 *     addition to the usual variation
 * @param seedTimeout how long the seed may be unreachable before a node restarts its gossip
 * @param removeAfter how long a node may be unreachable before the others remove it; it joins again
 *     when it is back
 */
public record GossipSettings(
    Duration heartbeat, Duration acceptablePause, Duration seedTimeout, Duration removeAfter) {}
