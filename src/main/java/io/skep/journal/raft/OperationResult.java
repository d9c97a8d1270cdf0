package io.skep.journal.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientReply;

/** The result of applying an {@link Operation} in the Raft state machine. */
sealed interface OperationResult {

  /**
   * Applied, in this attempt or an earlier one. {@code index} is that of the first event written;
   * for {@link Operation.OpenTerm} it is 1 if the same process led the previous term, otherwise 0.
   */
  record Done(long index) implements OperationResult {}

  /** The operation was permanently rejected, because a newer Raft term has started. */
  record Fenced(long currentTerm) implements OperationResult {}

  /** The operation was rejected: its events do not follow the entity's last sequence number. */
  record OutOfSequence(long highestSequenceNr) implements OperationResult {}

  /** Decodes the results from Raft's reply; fails if the reply reports an error. */
  static CompletableFuture<List<OperationResult>> of(CompletableFuture<RaftClientReply> reply) {
    return reply.thenApply(
        response -> {
          if (!response.isSuccess()) {
            throw new CompletionException(response.getException());
          }
          return decode(response.getMessage().getContent().toByteArray());
        });
  }

  static byte[] encode(List<OperationResult> results) {
    var out = new ByteWriter(results.size() * 6 + 8);
    out.varLong(results.size());
    for (var result : results) {
      switch (result) {
        case Done done -> out.putByte(0).varLong(done.index());
        case Fenced fenced -> out.putByte(1).varLong(fenced.currentTerm());
        case OutOfSequence other -> out.putByte(2).varLong(other.highestSequenceNr());
      }
    }
    return out.toBytes();
  }

  static List<OperationResult> decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    int count = in.varInt();
    var results = new ArrayList<OperationResult>(Math.min(count, bytes.length));
    for (int i = 0; i < count; i++) {
      int kind = in.readByte();
      long value = in.varLong();
      results.add(
          switch (kind) {
            case 0 -> new Done(value);
            case 1 -> new Fenced(value);
            case 2 -> new OutOfSequence(value);
            default ->
                throw new IllegalArgumentException("outcome " + kind + " (expected: 0 to 2)");
          });
    }
    return results;
  }
}
