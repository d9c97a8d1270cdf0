package io.skep.audit.record;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.record.RecordDelivery.DeliveryException;
import io.skep.entity.request.RequestDecider;
import io.skep.entity.request.RequestServed;
import io.skep.entity.request.RequestState;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The records of a node, with a leader that comes and goes. */
final class RequestLogTest {

  private final List<RequestRecord> received = new CopyOnWriteArrayList<>();
  private volatile Instant now = Instant.parse("2026-12-01T00:00:00Z");
  private volatile DeliveryException away = new DeliveryException("no leader", false);
  private volatile Optional<NodeId> node = Optional.of(new NodeId("n1"));

  @TempDir Path folder;

  private RequestLog log(long mostBytes) {
    return new RequestLog(
        folder,
        () -> node,
        records -> {
          DeliveryException why = away;
          if (why != null) {
            throw why;
          }
          received.addAll(records);
        },
        () -> now,
        mostBytes);
  }

  private RequestRecord stop(String name, int status) {
    return new RequestRecord(
        name,
        Principal.user("root", 0),
        "POST /containers/" + name + "/stop",
        new RequestServed(
            "stop", "container", name, "", "", "", "", List.of(), "", now, status, null),
        null,
        null);
  }

  private void deliver(RequestLog log) {
    away = null;
    log.startSender();
    log.awaitDelivery(Wait.TIMEOUT);
  }

  @Test
  void recordsOutlastACrashInTheirOrder() throws IOException {
    try (RequestLog crashed = log(RequestLog.MAX_SPOOL_BYTES)) {
      var _ = crashed.begin(stop("open", 0));
      crashed.add(stop("first", 204));
      crashed.begin(stop("second", 0)).end(Optional.of(stop("second", 404)));
    }
    Path file = folder.resolve("requests-n1.jsonl");
    Files.writeString(file, "{\"begun\":{\"id", StandardOpenOption.APPEND);
    try (RequestLog next = log(RequestLog.MAX_SPOOL_BYTES)) {
      deliver(next);
      assertThat(received)
          .containsExactly(stop("first", 204), stop("second", 404), stop("open", 0));
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void whatFindsNoRoomIsCounted() {
    try (RequestLog log = log(20_000)) {
      for (int i = 0; i < 200; i++) {
        log.add(stop("c" + i, 204));
      }
      await().until(() -> log.problem().isPresent());
      assertThat(log.problem().orElseThrow()).contains("only counted", "no leader");
      deliver(log);
      RequestServed last = received.getLast().served();
      assertThat(last.action()).isEqualTo("lose");
      assertThat(last.repeated()).isEqualTo(200L - (received.size() - 1));
      assertThat(log.problem()).isEmpty();
    }
  }

  @Test
  void waitingIsATroubleAfterAMinuteButNotDuringAnUpgrade() {
    away = AuditRecordWriter.awaitingUpgrade();
    try (RequestLog log = log(RequestLog.MAX_SPOOL_BYTES)) {
      log.add(stop("a", 204));
      log.awaitDelivery(Wait.TIMEOUT);
      now = now.plusSeconds(3600);
      assertThat(log.problem()).isEmpty();
      away = new DeliveryException("no leader", false);
      log.awaitDelivery(Wait.TIMEOUT);
      assertThat(log.problem()).isEmpty();
      now = now.plusSeconds(60);
      assertThat(log.problem().orElseThrow()).contains("1 records", "no leader");
    }
  }

  @Test
  void aPollerGetsOneRecordForEachPeriod() {
    try (RequestLog log = log(RequestLog.MAX_SPOOL_BYTES)) {
      for (int i = 0; i <= 200; i++) {
        log.addAggregated("root", stop("poll" + i, 200));
        now = now.plus(RepeatAggregator.PERIOD.dividedBy(100));
      }
      log.addAggregated("alice", stop("other", 200));
      deliver(log);
      assertThat(
              received.stream()
                  .map(each -> each.served().repeated())
                  .skip(RepeatAggregator.MAX_SINGLE_RECORDS))
          .containsExactly(90L, 100L, null);
    }
  }

  @Test
  void theNextSwarmGetsNoRecordsOfTheLast() {
    try (RequestLog log = log(RequestLog.MAX_SPOOL_BYTES)) {
      log.add(stop("old", 204));
      node = Optional.of(new NodeId("n2"));
      log.add(stop("new", 204));
      log.awaitDelivery(Wait.TIMEOUT);
      deliver(log);
      assertThat(received).containsExactly(stop("new", 204));
    }
  }

  @Test
  void aRecordThatIsSentAgainIsWrittenOnce() {
    RequestDecider decider = new RequestDecider();
    RequestServed first = stop("a", 204).served();
    RequestState state =
        decider.apply(null, first, new Meta(now, Principal.user("root", 0), Cause.event(1)));
    assertThat(decider.decide(state, stop("a", 0).served())).isEqualTo(Decision.noChange());
    now = now.plusNanos(1);
    RequestServed second = stop("a", 204).served();
    assertThat(decider.decide(state, second)).isEqualTo(Decision.accept(second));
  }
}
