package io.skep.audit.retention;

import static io.skep.entity.service.Automatic.Kind.RUN;
import static io.skep.entity.service.Automatic.Kind.SCALING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.HistoryReader;
import io.skep.audit.history.ServiceRevisions;
import io.skep.entity.CommandResult;
import io.skep.entity.retention.HistoryEvent;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import io.skep.model.Meta;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.testdata.ServiceLife;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The retention removes the old runs and scalings of a service, whose state stays the same. */
@Tag("integration")
final class RunRetentionTest {
  private static final Duration AGE = Duration.ofHours(1);

  @TempDir Path dir;
  private RaftJournal journal;
  private final LiveView view = new LiveView();
  private EventLog.Subscription feed;

  /** Later than the start of the journal's term, which has the real time. */
  private Instant now = Instant.now().plus(Duration.ofDays(1));

  @BeforeEach
  void open() throws IOException {
    journal = LongLog.open(dir);
    HistoryReader reader = new HistoryReader(journal.log());
    feed = journal.log().subscribe(0, events -> view.feed(reader.read(events)));
  }

  @AfterEach
  void close() {
    feed.close();
    journal.close();
  }

  @Test
  void theLastOfEachSeriesStaysWithAllThatUsersAndEarlierReleasesWrote() {
    extend("web", life -> life.unmarked(RUN, 2).automatically(RUN, 50).update());
    extend("web", life -> life.automatically(SCALING, 3).automatically(RUN, 4));
    retain();
    assertThat(kept("web")).containsExactly(1L, 2L, 3L, 53L, 54L, 57L, 61L);

    extend("web", life -> life.automatically(RUN, 2));
    retain();

    assertThat(kept("web")).containsExactly(1L, 2L, 3L, 53L, 54L, 57L, 63L);
    assertThat(replayed(SwarmView.empty())).isEqualTo(view.current());
  }

  @Test
  void aReplayFromAnyEarlierViewGivesTheSameState() {
    Random random = new Random(1);
    SwarmView checkpoint = SwarmView.empty();
    for (int round = 0; round < 4; round++) {
      for (int step = 0; step < 12; step++) {
        extend("web" + step % 3, life -> life.any(random).any(random).any(random));
        checkpoint = step == 5 ? view.current() : checkpoint;
      }
      retain();
      assertThat(replayed(SwarmView.empty())).isEqualTo(view.current());
      assertThat(replayed(checkpoint)).isEqualTo(view.current());
    }
    assertThat(emptied()).isEqualTo(view.current().horizon().events()).isGreaterThan(100);
  }

  @Test
  void theNextLeaderFinishesALongSeries() {
    extend("web", life -> life.automatically(RUN, 1_500));
    now = now.plus(AGE.multipliedBy(2));
    HistoryRetention dying =
        retention(
            begun -> {
              if (view.current().horizon().index() > 0) {
                throw new CancellationException("the process ends");
              }
            });
    assertThatThrownBy(dying::advance).isInstanceOf(CancellationException.class);
    assertThat(emptied()).isEqualTo(1_000);
    assertThat(replayed(SwarmView.empty())).isEqualTo(view.current());

    retention(begun -> {}).finishRemoval();

    assertThat(kept("web")).containsExactly(1L, 1_501L);
    assertThat(emptied()).isEqualTo(view.current().horizon().events());
  }

  @Test
  void aRemovedServiceLosesTheRestInSeveralWrites() {
    extend("web", life -> life.automatically(RUN, 100));
    retain();
    SwarmView checkpoint = view.current();
    extend("web", life -> life.automatically(RUN, 5_100).remove());

    retain();

    assertThat(journal.log().readEntity("service|web")).isEmpty();
    assertThat(emptied()).isEqualTo(view.current().horizon().events()).isEqualTo(5_202);
    assertThat(replayed(SwarmView.empty())).isEqualTo(view.current());
    assertThat(replayed(checkpoint)).isEqualTo(view.current());
  }

  private void extend(String name, Consumer<ServiceLife> story) {
    var known = view.current().service(new ServiceId(name));
    LongLog.append(
        journal,
        "service|" + name,
        log -> {
          var life =
              new ServiceLife(name, known.isEmpty() ? null : known.get().value(), () -> now, log);
          story.accept(known.isEmpty() ? life.create(Specs.service(name, 1)) : life);
        });
    view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
  }

  /** Lets all events so far become too old. */
  private void retain() {
    now = now.plus(AGE.multipliedBy(2));
    assertThat(retention(begun -> {}).advance()).isTrue();
  }

  private HistoryRetention retention(Throttle pace) {
    var settings =
        new RetentionSettings(Optional.of(AGE), Optional.empty(), Optional.empty(), 10, AGE);
    return new HistoryRetention(journal, view, settings, this::record, () -> now, pace);
  }

  private CompletionStage<CommandResult> record(HistoryEvent removed, Meta meta) {
    LongLog.append(journal, "history|swarm", new Recorded<>(meta, removed));
    view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
    return CompletableFuture.completedFuture(new CommandResult.Done(true));
  }

  /** Folds the stored events, as a manager does after a restart or when it joins. */
  private SwarmView replayed(SwarmView start) {
    EventHistory history = new EventHistory(journal.log());
    return new LiveView()
        .at(view.current().index(), start, after -> history.eventsAfter(after, 1_000));
  }

  private List<Long> kept(String name) {
    var events = new EventHistory(journal.log()).eventsOf("service|" + name);
    return ServiceRevisions.of(events, view.current(), new ServiceId(name))
        .orElseThrow()
        .all()
        .map(line -> line.revision().number())
        .toList();
  }

  private long emptied() {
    return journal.log().read(0, Integer.MAX_VALUE).stream()
        .filter(event -> event.persistenceId().startsWith("service|"))
        .filter(StoredEvent::isEmptied)
        .count();
  }
}
