package io.skep.protocol;

/**
 * How long the leader's log is. An agent can tell by it that a leader has lost events.
 *
 * @param branch the ID of the log's latest branch, which a restore or a forced cluster starts;
 *     empty if there is none
 * @param inherited the index of the last event when the leader's dispatcher started
 * @param index the index of the last event now
 */
public record LogPosition(String branch, long inherited, long index) {}
