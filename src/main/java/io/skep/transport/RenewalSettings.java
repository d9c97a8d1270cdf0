package io.skep.transport;

import java.time.Duration;

/**
 * Intervals for renewing a node's certificate.
 *
 * @param policyInterval how often the node requests its certificate policy
 * @param initialBackoff the delay after the first failure; it doubles with each further one
 * @param maxBackoff the maximum delay
 */
public record RenewalSettings(
    Duration policyInterval, Duration initialBackoff, Duration maxBackoff) {}
