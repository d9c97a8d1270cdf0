package io.skep.raft.ratis;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the entries of a Raft log from Ratis's segment files, without changing the files. */
public final class RaftLogReader {
  private RaftLogReader() {}

  public interface EntryConsumer {
    /** Receives one log entry. The data is empty for entries that Raft uses internally. */
    void accept(long term, long index, byte[] data);
  }

  /**
   * Passes all entries from an index on to the consumer, in order. An incomplete record at the end
   * is skipped: a crash has interrupted it, or it is still being written.
   *
   * @param directory Ratis's directory {@code current}; without a log there are no entries
   * @throws LogCorruptException if an entry is damaged or missing
   */
  public static void read(Path directory, long fromIndex, EntryConsumer consumer)
      throws IOException {
    long nextIndex = fromIndex;
    for (var segment : LogInspection.segments(directory)) {
      if (segment.lastIndex() < nextIndex) {
        continue;
      }
      if (segment.firstIndex() > nextIndex) {
        throw new LogCorruptException(
            segment.file(),
            0,
            "begins with entry " + segment.firstIndex() + " (expected: " + nextIndex + ")");
      }
      nextIndex = read(segment, nextIndex, consumer);
    }
  }

  private static long read(LogInspection.Segment segment, long fromIndex, EntryConsumer consumer)
      throws IOException {
    var content = SegmentFile.read(segment.file());
    long nextIndex = fromIndex;
    int offset = SegmentFile.HEADER.length;
    while (!content.isBlank() && !content.endsAt(offset)) {
      int end = content.endOfRecord(offset);
      if (end < 0) {
        if (segment.isOpen()) {
          break;
        }
        throw new LogCorruptException(
            segment.file(), offset, "the record does not match its checksum");
      }
      var entry = content.entryAt(offset);
      if (entry.getIndex() >= nextIndex) {
        consumer.accept(entry.getTerm(), entry.getIndex(), data(entry));
        nextIndex = entry.getIndex() + 1;
      }
      offset = end;
    }
    return nextIndex;
  }

  private static byte[] data(LogEntryProto entry) {
    return entry.hasStateMachineLogEntry()
        ? entry.getStateMachineLogEntry().getLogData().toByteArray()
        : new byte[0];
  }
}
