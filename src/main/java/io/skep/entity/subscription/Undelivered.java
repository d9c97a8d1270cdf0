package io.skep.entity.subscription;

import java.time.Instant;

/**
 * The event at this log index, which a subscription's webhook did not accept, with the time at
 * which the retries ended and the reason why the last attempt failed.
 */
public record Undelivered(long index, Instant since, String reason) {}
