package io.skep.diagnosis.network;

/**
 * One step in the diagnosis of a network connection: the name of the queried node (empty if the
 * managers' state was used), and what was found there or why the connection fails.
 */
public record TraceStep(String node, String text, boolean works) {}
