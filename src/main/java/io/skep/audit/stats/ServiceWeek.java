package io.skep.audit.stats;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/**
 * How one service ran in one week. A service that was removed and created again under the same name
 * counts as the same.
 *
 * @param service its name
 * @param monday the first day of the week, in UTC
 * @param wanted how long at least one task should have run; zero for a job
 * @param available how long at least one task ran of that time
 * @param complete how long all tasks ran that should have
 * @param restarts the tasks that replaced one that had failed, was rejected or had lost its node;
 *     not those of an update, a drained node or a changed constraint
 * @param updates the updates that ended, in any way but by another update or the removal
 * @param failedUpdates those of them that were paused or rolled back
 * @param recoveries the failures of this week after which too few tasks ran, until all ran again
 * @param medianRecovery how long that took; null if there was none
 * @param longestRecovery the longest of them; null if there was none
 * @param failingSince the failure of this week from which the service had not recovered when the
 *     period ended; null if there is none
 */
public record ServiceWeek(
    String service,
    LocalDate monday,
    Duration wanted,
    Duration available,
    Duration complete,
    long restarts,
    long updates,
    long failedUpdates,
    long recoveries,
    @Nullable Duration medianRecovery,
    @Nullable Duration longestRecovery,
    @Nullable Instant failingSince) {}
