package io.skep.journal.raft;

import static io.skep.fuzz.Laws.requireEqual;

import io.skep.fuzz.FuzzTarget;
import io.skep.journal.EmptiedPayload;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Decodes an entry of the Raft log. */
public final class LogEntryTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    PayloadBody payload = new PayloadBody(3, "x/1", new byte[] {1, 2, 3});
    Operation.Digest digest = new Operation.Digest(9, new byte[EmptiedPayload.DIGEST_BYTES]);
    return Stream.<List<Operation>>of(
            List.of(
                new Operation.OpenTerm(2, "m1", 1_000),
                new Operation.WriteEvents(
                    "task|a", 1, "w", List.of(new EventBody(5, "", payload)))),
            List.of(
                new Operation.SaveSnapshot("task|a", 4, 1_000, payload),
                new Operation.DeleteSnapshots("task|a", 0, 3, 0, Long.MAX_VALUE),
                new Operation.DeleteEvents("task|a", 3)),
            List.of(
                new Operation.SkipSequenceNrs("task|a", 5, 6),
                new Operation.EmptyEvents("task|a", 4, List.of(digest))))
        .map(operations -> encode(new LogEntry(2, new UUID(1, 2), operations)))
        .toList();
  }

  @Override
  public List<String> words() {
    return List.of("\1", "\3", "\7", "\u0080", "\u00ff\u00ff\u00ff\u00ff\7");
  }

  @Override
  public boolean accepts(byte[] input) {
    LogEntry entry;
    try {
      entry = LogEntry.decode(input);
    } catch (IllegalArgumentException refused) {
      return false;
    }
    byte[] written = encode(entry);
    requireEqual(encode(LogEntry.decode(written)), written, "a written entry reads the same");
    return true;
  }

  private static byte[] encode(LogEntry entry) {
    return LogEntry.encode(
        entry.term(),
        entry.processId(),
        entry.operations().stream().map(LogEntry::encode).toList());
  }
}
