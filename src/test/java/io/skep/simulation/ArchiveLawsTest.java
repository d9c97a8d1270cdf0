package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.ContainerExitCause;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.RevisionPage;
import io.skep.audit.history.ServiceRevisions;
import io.skep.journal.EventLog;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
import io.skep.state.ArchivedState;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewFormat;
import io.skep.testdata.FinishedLog;
import io.skep.testdata.Seeds;
import io.skep.testdata.ShortenedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever has happened to a swarm, the archive changes nothing that is said about its present. */
@Tag("integration")
final class ArchiveLawsTest {
  @TempDir private Path folder;

  static Stream<Arguments> stories() {
    return LongStream.rangeClosed(1, Long.getLong("archive.seeds", 1))
        .boxed()
        .flatMap(
            seed ->
                Stream.of("plain", "automated", "volumes", "moves")
                    .map(kind -> Arguments.of(kind, seed)));
  }

  private static List<LoggedEvent> story(String kind, long seed) {
    return switch (kind) {
      case "plain" -> {
        Story story = new Story(Seeds.generator(seed), 0);
        story.run();
        yield story.log();
      }
      case "automated" -> {
        AutomatedStory story = new AutomatedStory(Seeds.generator(seed), 0);
        story.run();
        yield story.log();
      }
      case "volumes" -> {
        VolumeStory story = new VolumeStory(seed);
        assertThat(story.run()).isEmpty();
        yield story.log();
      }
      default -> {
        MoveStory story = new MoveStory(seed);
        assertThat(story.run()).isEmpty();
        yield story.log();
      }
    };
  }

  @ParameterizedTest
  @MethodSource("stories")
  void theRestOfTheLogTellsTheSame(String kind, long seed) throws IOException {
    List<LoggedEvent> all = story(kind, seed);
    RandomGenerator random = Seeds.generator(seed);
    int archived = random.nextInt(all.size() / 4, all.size());
    List<LoggedEvent> events =
        all.subList(0, Math.min(all.size(), archived + random.nextInt(1, 60)));
    FinishedLog whole = new FinishedLog(events);
    try (ShortenedLog shortened =
        new ShortenedLog(events, archived, random.nextInt(1, 6), folder)) {
      EventHistory history = new EventHistory(shortened.log());
      SwarmView now = whole.view().current();
      SwarmView stale = SwarmView.empty().applyAll(events.subList(0, random.nextInt(archived)));
      for (SwarmView start : List.of(SwarmView.empty(), stale)) {
        assertThat(new LiveView().at(now.index(), start, after -> history.eventsAfter(after, 50)))
            .isEqualTo(now);
      }
      LiveView live = new LiveView();
      while (live.current().index() < now.index()) {
        live.feed(
            history.eventsAfter(live.current().index(), 50).stream()
                .filter(event -> event.index() <= now.index())
                .toList());
      }
      assertThat(live.managers()).isEqualTo(whole.view().managers());
      keptEventsAreToldTruly(shortened.log(), history, live, whole);
      allObjectsHaveCauses(history, live);
      now.services()
          .keySet()
          .forEach(id -> revisionsKeepTheirNumbers(history, whole.history(), now, id));
    }
  }

  private static void keptEventsAreToldTruly(
      EventLog log, EventHistory history, LiveView live, FinishedLog whole) {
    for (LoggedEvent event : log.retainedEvents().map(LoggedEvents::of).toList()) {
      EventSummary told = EventSummary.of(history.viewBefore(live, event.index()), event);
      EventSummary truth =
          EventSummary.of(
              whole.history().viewBefore(whole.view(), event.index()),
              whole.history().get(event.index()).orElseThrow());
      if (event.kind() == EntityKind.SERVICE || event.kind() == EntityKind.NODE) {
        assertThat(told.subject()).isEqualTo(truth.subject());
        assertThat(told.action()).as(truth.sentence()).isIn("", truth.action());
        assertThat(told.differences()).hasSizeLessThanOrEqualTo(truth.differences().size());
      }
    }
  }

  private static void allObjectsHaveCauses(EventHistory history, LiveView live) {
    SwarmView now = live.current();
    Map<String, Set<?>> objects =
        Map.of(
            "service",
            now.services().keySet(),
            "task",
            now.tasks().keySet(),
            "node",
            now.nodes().keySet(),
            "volume",
            now.shared().volumes().all().keySet());
    objects.forEach(
        (kind, ids) ->
            ids.stream()
                .limit(12)
                .forEach(
                    id -> {
                      List<LoggedEvent> chain =
                          new CauseChain(history).chain(now, kind, id.toString());
                      assertThat(chain).as(kind + " " + id).isNotEmpty();
                      LongFunction<SwarmView> before = index -> history.viewBefore(live, index);
                      CauseReport report =
                          kind.equals("service")
                              ? CauseReport.ofService(now, chain, before, SecretMasking.ON)
                              : CauseReport.of(now, chain, before, SecretMasking.ON);
                      assertThat(
                              ContainerExitCause.addTo(
                                      report, now, chain, before, history::eventsOf)
                                  .subject())
                          .isNotEmpty();
                    }));
  }

  private static void revisionsKeepTheirNumbers(
      EventHistory history, EventHistory whole, SwarmView now, ServiceId id) {
    String entity = EntityKind.SERVICE.persistenceId(id.value());
    ServiceRevisions all = ServiceRevisions.of(whole.eventsOf(entity), now, id).orElseThrow();
    ServiceRevisions.of(history.eventsOf(entity), now, id)
        .ifPresent(
            left -> {
              assertThat(left.newest()).isEqualTo(all.newest());
              Stream.of(
                      left.all().map(RevisionPage.Entry::revision),
                      left.page(Long.MAX_VALUE, 100, true)
                          .entries()
                          .map(RevisionPage.Entry::revision),
                      LongStream.rangeClosed(1, all.newest())
                          .boxed()
                          .flatMap(number -> left.get(number).stream()))
                  .flatMap(each -> each)
                  .forEach(
                      revision ->
                          assertThat(revision.index())
                              .isEqualTo(all.get(revision.number()).orElseThrow().index()));
            });
  }

  /**
   * The samples are written with {@code -Dgolden.write=true}, which never changes existing ones.
   */
  @ParameterizedTest
  @ValueSource(strings = {"plain", "automated", "volumes", "moves"})
  void aRecordedStateIsReadWhole(String kind) throws IOException {
    Path sample = Path.of("src/test/resources/golden/states", kind + "-1.cbor.gz");
    if (Boolean.getBoolean("golden.write") && !Files.exists(sample)) {
      List<LoggedEvent> all = story(kind, 1);
      SwarmView view = SwarmView.empty().applyAll(all.subList(0, all.size() / 2));
      Files.write(sample, ViewFormat.toGzip(new ArchivedState(view, "AAAA", List.of("secret|a"))));
    }
    byte[] stored = Files.readAllBytes(sample);
    byte[] again = ViewFormat.toGzip(ViewFormat.fromGzip(new ByteArrayInputStream(stored)));
    assertThat(values(again)).containsAll(values(stored));
  }

  /** Returns each value with its path, without the places in lists, as sets have no order. */
  private static Set<String> values(byte[] packed) throws IOException {
    Set<String> values = new HashSet<>();
    try (JsonParser in =
        new CBORMapper().createParser(new GZIPInputStream(new ByteArrayInputStream(packed)))) {
      while (in.nextToken() != null) {
        if (in.currentToken().isScalarValue()) {
          values.add(
              in.getParsingContext().pathAsPointer().toString().replaceAll("/[0-9]+(?=/|$)", "/")
                  + "="
                  + in.getText());
        }
      }
    }
    return values;
  }
}
