package io.skep.model.data;

import java.time.Instant;

/**
 * The latest completed run of a backup job with a volume.
 *
 * @param slot that of the job's task
 * @param startedAt when the run began; what was written later may not be in the backup
 */
public record LastBackup(String job, long slot, Instant startedAt) {}
