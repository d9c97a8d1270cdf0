package io.skep.diagnosis.health;

import io.skep.journal.SwarmJournal;
import io.skep.leader.DutyStatus;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state of a manager at one moment.
 *
 * @param stuck why its view has stopped following the log
 * @param unsigned why it does not sign its log
 * @param replayed how its view differs from a replay of its log
 * @param duties empty unless it is the leader
 * @param outlook measures how fast its log grows; reads from disk
 */
public record ExaminedManager(
    SwarmView view,
    SwarmJournal journal,
    Optional<String> stuck,
    Optional<String> unsigned,
    Optional<String> replayed,
    Elections elections,
    Limits limits,
    List<DutyStatus> duties,
    Supplier<DiskOutlook> outlook) {}
