package io.skep.protocol;

/**
 * The end of the leader's event log, by which an agent detects that a leader has lost events.
 *
 * @param branch the ID of the log's latest branch; a restore from backup or a forced new cluster
 *     starts a branch. Empty if there is none
 * @param inherited the index of the last event when the leader's dispatcher started
 * @param index the index of the last event now
 */
public record LogPosition(String branch, long inherited, long index) {}
