package io.skep.model.data;

import java.time.Instant;

/**
 * The latest completed run of a backup job for a volume, by the job's task in {@code slot}. Writes
 * after {@code startedAt} may not be in the backup.
 */
public record LastBackup(String job, long slot, Instant startedAt) {}
