package io.skep.entity.retention;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The events up to an index were copied to the archive and read back. They are deleted from the log
 * after this event; if the leader dies first, the next leader finishes the deletion.
 *
 * @param index the last archived event, from which on the log's history is complete
 * @param time when that event was written
 * @param piece the name of the archive file with the newly archived events
 * @param owner the name under which the swarm has claimed the archive's directory
 * @param parts how many {@link StateRecorded} events precede this event
 * @param signer the public key that verifies the file's signature; null before 0.5.0
 */
public record HistoryArchived(
    long index,
    Instant time,
    String piece,
    String owner,
    int parts,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String signer)
    implements HistoryEvent {}
