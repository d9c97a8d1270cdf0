package io.skep.leader.term;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.util.function.LongSupplier;

/**
 * What every duty gets for one term of leadership.
 *
 * @param view this manager's view, which holds all events of earlier terms
 * @param commands have no timeout: if a command of the last plan were still in progress, the next
 *     plan would repeat it
 * @param timed the same commands, which are given up after {@code skep.command.timeout}
 * @param committed the index of the last committed event
 * @param decrypter decrypts what was encrypted with the swarm's cipher
 */
public record Term(
    long number,
    LiveView view,
    Commands commands,
    Commands timed,
    LongSupplier committed,
    SwarmClock clock,
    IdSource ids,
    Decrypter decrypter,
    Limits limits) {}
