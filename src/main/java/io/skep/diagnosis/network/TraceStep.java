package io.skep.diagnosis.network;

/**
 * A step on the way of a connection.
 *
 * @param node the name of the node that was asked; empty if the managers know it
 * @param text what is there, or why the connection ends here
 */
public record TraceStep(String node, String text, boolean works) {}
