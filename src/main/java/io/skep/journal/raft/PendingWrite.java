package io.skep.journal.raft;

import java.util.concurrent.CompletableFuture;

/**
 * An operation that waits for its result.
 *
 * @param order its position among all operations submitted here, which a retry keeps
 * @param term the term that was open when it was submitted, 0 if none had been opened yet
 * @param offeredAt when it was submitted, by {@link System#nanoTime}
 * @param bytes the encoded operation
 * @param done completes with the result, or fails when it is known that there will be none
 */
record PendingWrite(
    long order, long term, long offeredAt, byte[] bytes, CompletableFuture<OperationResult> done) {}
