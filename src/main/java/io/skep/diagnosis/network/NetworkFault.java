package io.skep.diagnosis.network;

/**
 * Something that keeps containers from reaching each other.
 *
 * @param from the name of the node where it was found
 * @param to that of the node that is not reached; empty if the fault concerns all others
 * @param problem what is wrong, in words
 * @param remedy what to do
 */
public record NetworkFault(String from, String to, String problem, String remedy) {}
