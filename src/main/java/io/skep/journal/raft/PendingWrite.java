package io.skep.journal.raft;

import java.util.concurrent.CompletableFuture;

/**
 * A journal operation that has been submitted and awaits its result from Raft.
 *
 * @param order the position among all operations submitted by this process; a retry keeps it
 * @param term the latest Raft term that this process had led at submission; 0 for none
 * @param submittedAtNanos by {@link System#nanoTime}
 * @param done completes with the result, or fails when it is known that there will be none
 */
record PendingWrite(
    long order,
    long term,
    long submittedAtNanos,
    byte[] encodedOperation,
    CompletableFuture<OperationResult> done) {}
