package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the leader knows about the liveness of nodes besides their heartbeats.
 *
 * @param unreachable the nodes whose Skep daemons cannot be reached by gossip or by a probe
 * @param hostAnswers whether the host of a node has answered a recent probe
 * @param onlyDaemonGone whether the host answers, but its Skep daemon has no session
 * @param rebooted whether the host answers but has lost its tasks; {@code hostAnswers} and {@code
 *     onlyDaemonGone} are then false
 */
record LifeSigns(
    Set<NodeId> unreachable,
    Predicate<NodeId> hostAnswers,
    Predicate<NodeId> onlyDaemonGone,
    Predicate<NodeId> rebooted) {}
