package io.skep.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.journal.LogStart;
import io.skep.journal.TermOpened;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DivergenceTest {
  private static final UUID OPENER = new UUID(1, 1);
  private static final UUID OTHER = new UUID(2, 2);
  private static final StoreState STORE = new StoreState(5, 40, 100, 5, OPENER, LogStart.NONE);
  private static final Operation WRITE = new Operation.DeleteEvents("task|a", 1);

  @ParameterizedTest
  @CsvSource({
    "4, 39, false", "5, 39, false", "6, 39, true",
    "4, 40, true", "5, 40, false", "6, 40, true",
    "4, 41, true", "5, 41, false", "6, 41, false"
  })
  void aLogInWhichTermsWouldFallIsAnother(long term, long index, boolean diverges) {
    var heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(index));
    var entries =
        AppendEntriesRequestProto.newBuilder()
            .addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(index));

    assertThat(Divergence.isRevealedBy(heartbeat.build(), STORE)).isEqualTo(diverges);
    assertThat(Divergence.isRevealedBy(entries.build(), STORE)).isEqualTo(diverges);
    assertThat(Divergence.isRevealedBy(entries.build(), StoreState.EMPTY)).isFalse();
  }

  @Test
  void onlyAWriteOfAnotherProcessInTheOpenTermShowsASecondLeader() {
    assertThat(diverges(5, OTHER, WRITE)).isTrue();
    assertThat(diverges(5, OPENER, WRITE)).isFalse();
    assertThat(diverges(4, OTHER, WRITE)).isFalse();
    assertThat(diverges(5, OTHER, new Operation.OpenTerm(5, "m2", 0))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"5, m1, false", "5, m2, true", "6, m2, false", "4, m2, false"})
  void aHeartbeatOfAnotherMemberInTheOpenTermShowsASecondLeader(
      long term, String leader, boolean diverges) {
    var heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(term)
            .setServerRequest(
                RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(leader)));

    assertThat(Divergence.isRevealedBy(heartbeat.build(), new TermOpened(5, "m1")))
        .isEqualTo(diverges);
  }

  private static boolean diverges(long term, UUID writer, Operation operation) {
    byte[] data = LogEntry.encode(term, writer, List.of(LogEntry.encode(operation)));
    var entry =
        LogEntryProto.newBuilder()
            .setTerm(5)
            .setIndex(41)
            .setStateMachineLogEntry(
                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)));
    return Divergence.isRevealedBy(
        AppendEntriesRequestProto.newBuilder().addEntries(entry).build(), STORE);
  }
}
