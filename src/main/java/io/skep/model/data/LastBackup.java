package io.skep.model.data;

import java.time.Instant;

/**
 * The latest completed run of a backup job for a volume.
 *
 * @param slot the slot of the job's task
 * @param startedAt when the run began; later writes may not be in the backup
 */
public record LastBackup(String job, long slot, Instant startedAt) {}
