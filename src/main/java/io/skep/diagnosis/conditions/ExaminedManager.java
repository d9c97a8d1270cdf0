package io.skep.diagnosis.conditions;

import io.skep.journal.SwarmJournal;
import io.skep.leader.DutyStatus;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A snapshot of a manager for health checks.
 *
 * @param logReadError why its view (its copy of the swarm state) has stopped following the event
 *     log
 * @param signingError why it does not sign its event log
 * @param replayMismatch how its view differs from a replay of its log
 * @param elections detects frequent leader elections
 * @param limits the configured limits on the size and number of objects
 * @param duties the status of the leader's control loops; empty on other managers
 * @param diskForecast forecasts the growth of its log; reads from disk
 */
public record ExaminedManager(
    SwarmView view,
    SwarmJournal journal,
    Optional<String> logReadError,
    Optional<String> signingError,
    Optional<String> replayMismatch,
    Elections elections,
    Limits limits,
    List<DutyStatus> duties,
    Supplier<DiskForecast> diskForecast) {}
