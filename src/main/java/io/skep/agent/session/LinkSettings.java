package io.skep.agent.session;

import java.time.Duration;

/**
 * Timeouts of the session between an agent and the leader. Retry delays are random, below a bound
 * that doubles from {@code initialRetryDelay} up to {@code maxRetryDelay}.
 *
 * @param silenceTimeout how long a manager may send nothing before the agent tries another one
 */
public record LinkSettings(
    Duration silenceTimeout, Duration initialRetryDelay, Duration maxRetryDelay) {}
