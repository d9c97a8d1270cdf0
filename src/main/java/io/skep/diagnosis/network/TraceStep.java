package io.skep.diagnosis.network;

/**
 * One step of a traced connection.
 *
 * @param node the name of the node that was queried; empty if the managers' state was used
 * @param text what was found, or why the connection fails here
 */
public record TraceStep(String node, String text, boolean works) {}
