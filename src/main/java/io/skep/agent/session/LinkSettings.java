package io.skep.agent.session;

import java.time.Duration;

/**
 * Timeouts of the session between an agent and the leader.
 *
 * @param silence how long a manager may send nothing before the agent calls another one
 * @param retryFirst upper bound of the first pause between attempts; the pause is random
 * @param retryMost upper bound of all pauses; the bound doubles up to this
 */
public record LinkSettings(Duration silence, Duration retryFirst, Duration retryMost) {}
