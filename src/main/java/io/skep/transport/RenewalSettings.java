package io.skep.transport;

import java.time.Duration;

/**
 * Intervals for renewing a node's certificate: how often the node requests its certificate policy,
 * and the delay after a failure, which doubles each time up to the maximum.
 */
public record RenewalSettings(
    Duration policyInterval, Duration initialBackoff, Duration maxBackoff) {}
