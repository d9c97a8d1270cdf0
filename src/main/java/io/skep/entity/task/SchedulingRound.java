package io.skep.entity.task;

/**
 * The scheduling round in which a task was assigned. It allows the decision to be replayed from the
 * log at any time, to explain why the task got its node.
 *
 * @param seen the log index of the newest event that the scheduler knew
 * @param turn how many tasks were assigned before this one in the same round
 */
public record SchedulingRound(long seen, int turn) {}
