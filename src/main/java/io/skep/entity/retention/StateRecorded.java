package io.skep.entity.retention;

/**
 * A part of the swarm's state after an event, which replaces the events up to there once they are
 * in the archive. All parts directly precede the {@link HistoryArchived} of their entity.
 *
 * @param part in base64
 */
public record StateRecorded(long index, String part) implements HistoryEvent {}
