package io.skep.journal.raft;

import io.skep.journal.TermOpened;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Detects that a leader's Raft log is missing entries that this member has applied.
 *
 * <p>Raft rules this out as long as every member remembers what it has acknowledged. A manager that
 * was restored from a disk snapshot does not, and can elect a leader together with a lagging one.
 * Ratis would then append that leader's entries to a store with a different history.
 */
final class Divergence {
  private Divergence() {}

  /** Whether the request contradicts the store. Only meaningful if its term is not outdated. */
  static boolean isRevealedBy(AppendEntriesRequestProto request, StoreState store) {
    var previous = request.getPreviousLog();
    return (request.hasPreviousLog()
            && isOutOfOrder(previous.getTerm(), previous.getIndex(), store))
        || request.getEntriesList().stream()
            .anyMatch(
                entry ->
                    isOutOfOrder(entry.getTerm(), entry.getIndex(), store)
                        || hasSecondLeader(entry, store));
  }

  /** Whether another node opened the request's term in this log. Works for heartbeats too. */
  static boolean isRevealedBy(AppendEntriesRequestProto request, TermOpened opened) {
    return request.getLeaderTerm() == opened.term()
        && !request.getServerRequest().getRequestorId().toStringUtf8().equals(opened.node());
  }

  /** Whether an entry and the last applied one break the rule that terms never decrease. */
  private static boolean isOutOfOrder(long term, long index, StoreState store) {
    return (index <= store.appliedIndex() && term > store.appliedTerm())
        || (index >= store.appliedIndex() && term < store.appliedTerm());
  }

  /**
   * Whether the entry is from another process than the leader of the store's newest term. A leader
   * opens its term by logging OpenTerm. A term can have two leaders if a member forgot its vote.
   */
  private static boolean hasSecondLeader(LogEntryProto entry, StoreState store) {
    if (entry.getTerm() != store.openTerm() || !entry.hasStateMachineLogEntry()) {
      return false;
    }
    ByteString data = entry.getStateMachineLogEntry().getLogData();
    LogEntry header =
        LogEntry.decodeHeader(
            data.substring(0, Math.min(data.size(), LogEntry.MAX_HEADER_BYTES)).toByteArray());
    return header.term() == store.openTerm()
        && !header.processId().equals(store.leaderProcessId())
        && !(LogEntry.decode(data.toByteArray()).operations().getFirst()
            instanceof Operation.OpenTerm);
  }
}
