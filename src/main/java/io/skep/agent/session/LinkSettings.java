package io.skep.agent.session;

import java.time.Duration;

/**
 * Timeouts of the session between an agent and the leader.
 *
 * @param silence how long a manager may send nothing before the agent connects to another one
 * @param retryFirst the upper bound of the first retry delay, which is random
 * @param retryMost the upper bound of all retry delays; the bound doubles up to this value
 */
public record LinkSettings(Duration silence, Duration retryFirst, Duration retryMost) {}
