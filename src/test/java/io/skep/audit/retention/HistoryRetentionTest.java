package io.skep.audit.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.HistoryReader;
import io.skep.bench.CrashLoops;
import io.skep.entity.CommandResult;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.retention.HistoryEvent;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The retention removes what is old and gone, and the swarm's state stays the same. */
@Tag("integration")
final class HistoryRetentionTest {
  private static final int EVENTS = 25_000;
  private static final Duration WHOLE = Duration.ofSeconds(3L * EVENTS);
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path dir;
  private RaftJournal journal;
  private LiveView view;
  private EventLog.Subscription feed;
  private Instant now;

  @BeforeEach
  void writeALog() throws IOException {
    LongLog.append(dir, new CrashLoops(), EVENTS);
    open();
    now =
        view.current().tasks().values().stream()
            .map(task -> task.value().updatedAt())
            .max(Instant::compareTo)
            .orElseThrow();
  }

  private void open() throws IOException {
    journal = LongLog.open(dir);
    view = new LiveView();
    HistoryReader reader = new HistoryReader(journal.log());
    feed = journal.log().subscribe(0, events -> view.feed(reader.read(events)));
    view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
  }

  @AfterEach
  void close() {
    feed.close();
    journal.close();
  }

  @Test
  void theStateIsTheSameFromTheHorizonOn() throws IOException {
    SwarmView before = view.current();
    SwarmView later = at(EVENTS - 1_000);
    advance(retention(settings(Optional.of(WHOLE.dividedBy(4)), Optional.empty())));

    long horizon = view.current().horizon().index();
    assertThat(horizon).isBetween(EVENTS / 2L, EVENTS * 4L / 5);
    close();
    open();
    assertThat(view.current().tasks()).isEqualTo(before.tasks());
    assertThat(view.current().restarts()).isEqualTo(before.restarts());
    assertThat(view.current().shared()).isEqualTo(before.shared());
    assertThat(at(EVENTS - 1_000)).isEqualTo(later);
    assertThat(emptied()).isEqualTo(view.current().horizon().events()).isGreaterThan(10_000);
  }

  @Test
  void whatExistsKeepsAllItsEvents() {
    advance(retention(settings(Optional.of(HOUR), Optional.empty())));
    SwarmView then = at(view.current().horizon().index());
    for (StoredEvent event : all()) {
      assertThat(event.isEmptied())
          .as("%s", event)
          .isEqualTo(event.index() <= then.index() && then.isGone(event.persistenceId()));
    }
  }

  @Test
  void theNextLeaderFinishesWhatWasRecorded() {
    HistoryRetention dying =
        new HistoryRetention(
            journal,
            view,
            settings(Optional.of(HOUR), Optional.empty()),
            (removed, meta) -> {
              var _ = record(removed, meta);
              throw new CancellationException("the process ends");
            },
            () -> now,
            begun -> {});
    assertThatThrownBy(dying::advance).isInstanceOf(CancellationException.class);
    assertThat(emptied()).isZero();

    retention(settings(Optional.empty(), Optional.empty())).finishRemoval();
    assertThat(emptied()).isEqualTo(view.current().horizon().events()).isGreaterThan(10_000);
  }

  @Test
  void aLimitOfTheSizeRemovesTheOldestFirst() {
    long before = journal.flushedBytes().orElseThrow();
    advance(retention(settings(Optional.empty(), Optional.of(before * 3 / 4))));
    assertThat(journal.flushedBytes().orElseThrow()).isLessThan(before * 3 / 4);
    assertThat(view.current().horizon().index()).isLessThan(EVENTS - 1_000);
  }

  @Test
  void nothingIsRemovedByDefault() {
    assertThat(retention(settings(Optional.empty(), Optional.empty())).advance()).isFalse();
    assertThat(emptied()).isZero();
  }

  @Test
  void onlyTheNewestRefusalsAreKept() {
    for (int i = 0; i < 30; i++) {
      LongLog.append(
          journal,
          "refusal|r" + i,
          new Recorded<>(
              new Meta(now, Principal.tcp("a"), Cause.command("r" + i, "POST /x")),
              new CommandRefused("service", "web", "no")));
    }
    view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
    SwarmView before = view.current();
    RefusalRetention refusals =
        new RefusalRetention(
            journal, settings(Optional.empty(), Optional.empty()), () -> now, begun -> {});
    refusals.trim();
    refusals.trim();
    assertThat(all().subList(EVENTS + 1, all().size()).stream().filter(StoredEvent::isEmptied))
        .hasSize(20);
    assertThat(journal.log().readEntity("refusal|r19")).isEmpty();
    assertThat(journal.log().readEntity("refusal|r20")).hasSize(1);
    assertThat(view.current()).isEqualTo(before);
  }

  private static RetentionSettings settings(Optional<Duration> age, Optional<Long> bytes) {
    return new RetentionSettings(age, bytes, Optional.empty(), 10, Duration.ofMinutes(10));
  }

  private HistoryRetention retention(RetentionSettings settings) {
    return new HistoryRetention(journal, view, settings, this::record, () -> now, begun -> {});
  }

  private static void advance(HistoryRetention retention) {
    while (retention.advance()) {
      assertThat(Thread.interrupted()).isFalse();
    }
  }

  private CompletionStage<CommandResult> record(HistoryEvent removed, Meta meta) {
    LongLog.append(journal, "history|swarm", new Recorded<>(meta, removed));
    view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
    return CompletableFuture.completedFuture(new CommandResult.Done(true));
  }

  private SwarmView at(long index) {
    EventHistory history = new EventHistory(journal.log());
    return new LiveView().at(index, after -> history.eventsAfter(after, 1_000));
  }

  private List<StoredEvent> all() {
    return journal.log().read(0, Integer.MAX_VALUE);
  }

  private long emptied() {
    return all().stream().filter(StoredEvent::isEmptied).count();
  }
}
