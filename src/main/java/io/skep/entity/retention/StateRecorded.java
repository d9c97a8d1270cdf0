package io.skep.entity.retention;

/**
 * One chunk, in base64, of the swarm's serialized state at a log index. The state replaces the
 * events up to that index once they are archived. All chunks directly precede their {@link
 * HistoryArchived}.
 */
public record StateRecorded(long index, String part) implements HistoryEvent {}
