package io.skep.agent.network;

/**
 * A shell command that repairs a network setting.
 *
 * @param what what was wrong, for the log; empty for a routine change that is not reported
 */
record Correction(String what, String command) {}
