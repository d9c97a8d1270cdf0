package io.skep.agent.network;

/**
 * A difference that a program must remove.
 *
 * @param what for people; empty if it is nobody's fault
 */
record Correction(String what, String command) {}
