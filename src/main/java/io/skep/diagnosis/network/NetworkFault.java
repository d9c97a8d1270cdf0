package io.skep.diagnosis.network;

/**
 * A problem that keeps containers from reaching each other.
 *
 * @param from the name of the node where it was found
 * @param to the name of the unreachable node; empty if the fault affects all other nodes
 */
public record NetworkFault(String from, String to, String problem, String remedy) {}
