package io.skep.entity.subscription;

import java.time.Instant;

/**
 * An event that a subscription's webhook did not accept.
 *
 * @param index the event's index in the log
 * @param since when the retries ended
 * @param reason why the last attempt failed
 */
public record Undelivered(long index, Instant since, String reason) {}
