package io.skep.journal.raft;

import io.skep.journal.TermOpened;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Finds that a leader's log lacks entries that this member has applied.
 *
 * <p>Raft rules that out while every member remembers what it has confirmed. A manager that was put
 * back to a snapshot does not, and can elect a leader together with one that lags. Ratis would then
 * append that leader's entries to a store with a different past.
 */
final class Divergence {
  private Divergence() {}

  /** Whether the request contradicts the store. Its leader must not be a deposed one. */
  static boolean isShownBy(AppendEntriesRequestProto request, StoreState store) {
    var previous = request.getPreviousLog();
    return (request.hasPreviousLog()
            && isOutOfOrder(previous.getTerm(), previous.getIndex(), store))
        || request.getEntriesList().stream()
            .anyMatch(
                entry ->
                    isOutOfOrder(entry.getTerm(), entry.getIndex(), store)
                        || hasSecondLeader(entry, store));
  }

  /** Whether another member has opened this leader's term. A heartbeat is enough to show that. */
  static boolean isShownBy(AppendEntriesRequestProto request, TermOpened opened) {
    return request.getLeaderTerm() == opened.term()
        && !request.getServerRequest().getRequestorId().toStringUtf8().equals(opened.node());
  }

  /** Terms never fall along one log. */
  private static boolean isOutOfOrder(long term, long index, StoreState store) {
    return (index <= store.appliedIndex() && term > store.appliedTerm())
        || (index >= store.appliedIndex() && term < store.appliedTerm());
  }

  /** A member that has forgotten its vote lets a term be won twice. */
  private static boolean hasSecondLeader(LogEntryProto entry, StoreState store) {
    if (entry.getTerm() != store.openTerm() || !entry.hasStateMachineLogEntry()) {
      return false;
    }
    ByteString data = entry.getStateMachineLogEntry().getLogData();
    LogEntry header =
        LogEntry.decodeHeader(
            data.substring(0, Math.min(data.size(), LogEntry.HEADER_BYTES)).toByteArray());
    return header.term() == store.openTerm()
        && !header.incarnation().equals(store.opener())
        && !(LogEntry.decode(data.toByteArray()).operations().getFirst()
            instanceof Operation.OpenTerm);
  }
}
