package io.skep.audit.stats;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one service in one week (UTC). A service that was removed and created again
 * under the same name counts as the same.
 *
 * @param wanted how long at least one task should have run; zero for a job
 * @param available how much of that time at least one task ran
 * @param complete how much of that time all desired tasks ran
 * @param restarts the tasks that replaced one that had failed, was rejected or had lost its node;
 *     not replacements due to an update, a drained node or a changed constraint
 * @param updates the updates that ended, except by another update or the service's removal
 * @param failedUpdates how many of those updates were paused or rolled back
 * @param recoveries how many of this week's failures left too few tasks running, and were followed
 *     by all tasks running again
 * @param medianRecovery the median time from such a failure to recovery; null if there was none
 * @param longestRecovery the longest such time; null if there was none
 * @param failingSince the time of this week's failure from which the service had not recovered when
 *     the period ended; null if there is none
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
