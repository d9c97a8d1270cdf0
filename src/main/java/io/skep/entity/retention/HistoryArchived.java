package io.skep.entity.retention;

import java.time.Instant;

/**
 * The events up to an index are in the archive, and their copy has been read back. They leave the
 * log after this event; the next leader finishes that if the process ends meanwhile.
 *
 * @param index the last of these events, and the new horizon
 * @param time when that event was written
 * @param piece the name of the file with the events since the previous piece
 * @param owner the name under which the swarm has claimed the archive's directory
 * @param parts how many {@link StateRecorded} precede this event
 */
public record HistoryArchived(long index, Instant time, String piece, String owner, int parts)
    implements HistoryEvent {}
