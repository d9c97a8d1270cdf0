package io.skep.leader.term;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.util.function.LongSupplier;

/**
 * The context that every control loop of the leader gets for one Raft term.
 *
 * @param view this manager's copy of the swarm state, which includes all events of earlier terms
 * @param commands sends commands without a timeout, because a control loop would repeat a command
 *     that timed out but is still in progress
 * @param commandsWithTimeout the same, but commands time out after {@code skep.command.timeout}
 * @param committed the index of the last committed event
 */
public record Term(
    long number,
    LiveView view,
    Commands commands,
    Commands commandsWithTimeout,
    LongSupplier committed,
    SwarmClock clock,
    IdSource ids,
    Decrypter decrypter,
    Limits limits) {}
