package io.skep.agent.network.datapath;

/**
 * A shell command that repairs a network setting.
 *
 * @param description what was wrong, for the log; empty for a routine change that is not reported
 */
record RepairCommand(String description, String command) {}
