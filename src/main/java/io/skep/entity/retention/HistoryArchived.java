package io.skep.entity.retention;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The events up to an index are in the archive, and their copy has been read back. They leave the
 * log after this event; the next leader finishes that if the process ends meanwhile.
 *
 * @param index the last of these events, and the new horizon
 * @param time when that event was written
 * @param piece the name of the file with the events since the previous piece
 * @param owner the name under which the swarm has claimed the archive's directory
 * @param parts how many {@link StateRecorded} precede this event
 * @param signer the public key that has signed the piece; null before 0.5.0
 */
public record HistoryArchived(
    long index,
    Instant time,
    String piece,
    String owner,
    int parts,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String signer)
    implements HistoryEvent {}
