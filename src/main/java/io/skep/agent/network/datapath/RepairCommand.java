package io.skep.agent.network.datapath;

/**
 * A shell command that repairs a network setting. The description says what was wrong, for the log;
 * it is empty for a routine change that is not reported.
 */
record RepairCommand(String description, String command) {}
