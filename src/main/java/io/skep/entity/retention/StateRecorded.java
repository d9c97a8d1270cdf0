package io.skep.entity.retention;

/**
 * One chunk of the swarm's serialized state at a log index. The state replaces the events up to
 * that index once they are archived. All chunks directly precede their {@link HistoryArchived}.
 *
 * @param part the chunk, in base64
 */
public record StateRecorded(long index, String part) implements HistoryEvent {}
