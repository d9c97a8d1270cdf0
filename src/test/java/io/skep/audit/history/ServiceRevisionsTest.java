package io.skep.audit.history;

import static io.skep.entity.service.Automatic.Kind.RUN;
import static io.skep.entity.service.Automatic.Kind.SCALING;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.RevisionPage.Entry;
import io.skep.audit.history.RevisionPage.Series;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.journal.StoredEvent;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Life;
import io.skep.testdata.ServiceLife;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any revision and any page of them is found, without reading a long series of runs. */
final class ServiceRevisionsTest {
  private static final ServiceId ID = new ServiceId("s");
  private static final long ALL = Long.MAX_VALUE;

  /** What the retention leaves of a replaced run or scaling. */
  enum Left {
    WHOLE,
    EMPTIED,
    NOTHING
  }

  /** The events of one service, which count how many are read. */
  private static final class Events implements EntityEvents {
    final NavigableMap<Long, StoredEvent> stored = new TreeMap<>();
    final NavigableMap<Long, Service> states = new TreeMap<>();
    final ServiceLife life = new ServiceLife("s", null, this::now, this::add);
    SwarmView view = SwarmView.empty();
    Service state;
    long read;

    Events() {
      life.create(Specs.service("web", 1));
    }

    private Instant now() {
      return Life.START.plusSeconds(stored.size());
    }

    private void add(Recorded<?> event) {
      long number = stored.size() + 1L;
      stored.put(number, StoredEvent.of(number, 1, now(), "service|s", number, event));
      view = view.apply(new LoggedEvent(number, "service|s", event));
      state = new ServiceDecider("s").apply(state, (ServiceEvent) event.event(), event.meta());
      states.put(state.revision(), state);
    }

    void retain(Left left) {
      for (long number = 1; left != Left.WHOLE && number < lastSequenceNr(); number++) {
        if (stored.get(number).payload() instanceof Recorded<?> own
            && own.event() instanceof ServiceUpdated one
            && ((Recorded<?>) stored.get(number + 1).payload()).event()
                instanceof ServiceUpdated next
            && one.automatic() != null
            && next.automatic() != null
            && one.automatic().kind() == next.automatic().kind()) {
          states.remove(one.automatic().revision());
          stored.compute(
              number, (same, event) -> left == Left.EMPTIED ? event.emptied(new byte[32]) : null);
        }
      }
    }

    ServiceRevisions revisions() {
      return ServiceRevisions.of(this, view, ID).orElseThrow();
    }

    @Override
    public long lastSequenceNr() {
      return stored.lastKey();
    }

    @Override
    public Stream<StoredEvent> between(long from, long to) {
      return stored.subMap(from, true, to, true).values().stream().peek(event -> read++);
    }
  }

  @ParameterizedTest
  @EnumSource(Left.class)
  void everyWayToARevisionAgreesWithTheStateOfTheService(Left left) {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      Events events = new Events();
      for (int step = random.nextInt(50); step > 0; step--) {
        events.life.any(random);
      }
      if (seed % 3 == 0) {
        events.life.remove();
      }
      events.retain(left);
      ServiceRevisions revisions = events.revisions();
      List<Entry> all = revisions.all().toList();

      assertThat(all)
          .extracting(line -> line.revision().number())
          .as("seed %d", seed)
          .containsExactlyElementsOf(events.states.keySet());
      all.forEach(line -> requireAsTheState(line.revision(), events.states));
      assertThat(
              LongStream.rangeClosed(0, revisions.newest() + 1)
                  .boxed()
                  .flatMap(number -> revisions.get(number).stream()))
          .as("seed %d", seed)
          .containsExactlyElementsOf(all.stream().map(Entry::revision).toList());
      assertThat(pages(revisions, 7, false)).as("seed %d", seed).isEqualTo(all);
      assertThat(pages(revisions, 3, true).stream().flatMap(ServiceRevisionsTest::numbers))
          .as("seed %d", seed)
          .containsExactlyElementsOf(
              LongStream.rangeClosed(1, revisions.newest()).boxed().toList());
    }
  }

  private static void requireAsTheState(Revision revision, NavigableMap<Long, Service> states) {
    Service state = states.get(revision.number());
    assertThat(revision.spec()).isEqualTo(state.spec());
    assertThat(revision.registryAuth()).isEqualTo(state.registryAuth());
    assertThat(revision.rolloutStatus()).isEqualTo(state.updateStatus());
    if (revision.restoredRevision() != null) {
      assertThat(states.get(revision.restoredRevision()).spec()).isEqualTo(revision.spec());
    }
  }

  @ParameterizedTest
  @EnumSource(Left.class)
  void aLongSeriesIsOneLineThatTakesAFewReads(Left left) {
    Events events = new Events();
    events.life.update().complete().automatically(RUN, 10_000).update().automatically(SCALING, 3);
    events.retain(left);

    List<Entry> lines = events.revisions().page(ALL, 50, true).entries().toList();

    assertThat(lines)
        .extracting(line -> line.revision().number())
        .containsExactly(1L, 2L, 10_002L, 10_003L, 10_006L);
    assertThat(lines.get(2).series())
        .isEqualTo(new Series(3, left == Left.NOTHING ? null : Life.START.plusSeconds(3)));
    assertThat(events.revisions().get(5_000).isPresent()).isEqualTo(left == Left.WHOLE);
    assertThat(events.revisions().get(2)).isPresent();
    assertThat(events.revisions().eventOf(10_002).orElseThrow().index()).isEqualTo(10_003);
    assertThat(events.read).isLessThan(100);
  }

  @Test
  void theNewestOfManyUpdatesByUsersAreReadAlone() {
    Events events = new Events();
    for (int update = 0; update < 2_000; update++) {
      events.life.update().complete();
    }

    RevisionPage page = events.revisions().page(ALL, 10, true);

    assertThat(page.entries()).hasSize(10);
    assertThat(page.next()).hasValue(1_992);
    assertThat(events.revisions().get(3)).isPresent();
    assertThat(events.read).isLessThan(150);
  }

  @Test
  void aRunIsFoundWithoutReadingTheUpdatesAfterIt() {
    Events events = new Events();
    events.life.update().complete().automatically(RUN, 1_000);
    for (int update = 0; update < 200; update++) {
      events.life.update().complete();
    }

    assertThat(events.revisions().get(500).orElseThrow().index()).isEqualTo(501);
    assertThat(events.read).isLessThan(20);
  }

  @Test
  void runsWithoutAMarkAreFoldedAFewThousandOnAPage() {
    Events events = new Events();
    events.life.unmarked(RUN, 5_000).automatically(RUN, 10);

    RevisionPage page = events.revisions().page(ALL, 50, true);

    Entry line = page.entries().findFirst().orElseThrow();
    assertThat(line.revision().automatic()).isEqualTo(RUN);
    assertThat(numbers(line)).hasSize(ServiceRevisions.MAX_UNMARKED_PER_PAGE + 9);
    assertThat(page.next()).hasValue(line.series().first());
    assertThat(events.read).isLessThan(3_000);
    assertThat(events.revisions().get(2).orElseThrow().changesApplication()).isFalse();
  }

  @Test
  void aViewOfThePastEndsTheList() {
    Events events = new Events();
    events.life.update().automatically(SCALING, 5);
    SwarmView then = events.view;
    events.life.complete().automatically(SCALING, 5).update();

    ServiceRevisions revisions = ServiceRevisions.of(events, then, ID).orElseThrow();

    assertThat(pages(revisions, 50, true).getLast().revision())
        .returns(7L, Revision::number)
        .returns(null, Revision::rolloutStatus);
    assertThat(ServiceRevisions.of(events, SwarmView.empty(), ID)).isEmpty();
  }

  private static List<Entry> pages(ServiceRevisions revisions, int limit, boolean fold) {
    List<Entry> lines = new ArrayList<>();
    for (OptionalLong next = OptionalLong.of(ALL); next.isPresent(); ) {
      RevisionPage page = revisions.page(next.getAsLong(), limit, fold);
      lines.addAll(0, page.entries().toList());
      next = page.next();
    }
    return lines;
  }

  private static Stream<Long> numbers(Entry line) {
    long last = line.revision().number();
    return LongStream.rangeClosed(line.series() == null ? last : line.series().first(), last)
        .boxed();
  }
}
