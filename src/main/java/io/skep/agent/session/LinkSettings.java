package io.skep.agent.session;

import java.time.Duration;

/**
 * Timeouts of the session between an agent and the leader.
 *
 * @param silenceTimeout how long a manager may send nothing before the agent connects to another
 *     one
 * @param initialRetryDelay the upper bound of the first retry delay, which is random
 * @param maxRetryDelay the upper bound of all retry delays; the bound doubles up to this value
 */
public record LinkSettings(
    Duration silenceTimeout, Duration initialRetryDelay, Duration maxRetryDelay) {}
