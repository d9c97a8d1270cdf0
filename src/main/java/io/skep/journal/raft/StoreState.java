package io.skep.journal.raft;

import io.skep.journal.LogStart;
import java.util.UUID;

/**
 * How far the event store has applied the Raft log; updated atomically with every batch.
 *
 * @param appliedTerm the Raft term of the last applied entry
 * @param appliedIndex the Raft index of that entry, -1 before the first
 * @param lastEventIndex the index of the latest event, 0 for none
 * @param openTerm the latest term that a leader has opened by logging a marker event, 0 for none
 * @param leaderProcessId identifies that leader's process
 * @param archiveBoundary the last event that has moved to an archive; serialized only if there is
 *     one
 */
record StoreState(
    long appliedTerm,
    long appliedIndex,
    long lastEventIndex,
    long openTerm,
    UUID leaderProcessId,
    LogStart archiveBoundary) {
  private static final int FORMAT = 1;
  static final StoreState EMPTY = new StoreState(0, -1, 0, 0, new UUID(0, 0), LogStart.NONE);

  StoreState withApplied(long term, long index) {
    return new StoreState(term, index, lastEventIndex, openTerm, leaderProcessId, archiveBoundary);
  }

  StoreState withLastEvent(long index) {
    return new StoreState(
        appliedTerm, appliedIndex, index, openTerm, leaderProcessId, archiveBoundary);
  }

  StoreState withOpenTerm(long term, UUID processId) {
    return new StoreState(
        appliedTerm, appliedIndex, lastEventIndex, term, processId, archiveBoundary);
  }

  StoreState withArchiveBoundary(LogStart boundary) {
    return new StoreState(
        appliedTerm, appliedIndex, lastEventIndex, openTerm, leaderProcessId, boundary);
  }

  byte[] toBytes() {
    var out =
        new ByteWriter(64)
            .putByte(FORMAT)
            .varLong(appliedTerm)
            .varLong(appliedIndex)
            .varLong(lastEventIndex)
            .varLong(openTerm)
            .fixedLong(leaderProcessId.getMostSignificantBits())
            .fixedLong(leaderProcessId.getLeastSignificantBits());
    if (archiveBoundary.index() > 0) {
      out.varLong(archiveBoundary.index()).varLong(archiveBoundary.writtenAt());
    }
    return out.toBytes();
  }

  static StoreState of(byte[] bytes) {
    var in = new ByteReader(bytes);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "store of format " + format + " (expected: " + FORMAT + "); a newer Skep wrote it");
    }
    return new StoreState(
        in.varLong(),
        in.varLong(),
        in.varLong(),
        in.varLong(),
        new UUID(in.fixedLong(), in.fixedLong()),
        in.remaining() == 0 ? LogStart.NONE : new LogStart(in.varLong(), in.varLong()));
  }
}
