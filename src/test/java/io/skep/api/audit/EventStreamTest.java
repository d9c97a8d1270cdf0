package io.skep.api.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.access.HistoryVisibility;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventFilter;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventVisibility;
import io.skep.entity.refusal.CommandRefused;
import io.skep.model.Cause;
import io.skep.state.SwarmView;
import io.skep.testdata.MemoryLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A stream of events has no gaps and no duplicates, wherever it starts and however slow its reader
 * is.
 */
@Tag("integration")
final class EventStreamTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Pattern ID = Pattern.compile("^id: (\\d+)$", Pattern.MULTILINE);
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));

  private final MemoryLog log = new MemoryLog();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void withoutFollowingItEndsWhereTheLogEnds() {
    write(600, "web");

    assertThat(ids(stream("web").stream(0, 0, false))).containsExactlyElementsOf(range(1, 600));
    assertThat(ids(stream("web").stream(600, 600, false))).isEmpty();
    assertThat(ids(stream("web").stream(9_999, 9_999, false))).isEmpty();
  }

  @Test
  void itGoesOnWhereItWasLeft() {
    write(600, "web");

    assertThat(ids(stream("web").stream(123, 123, false)))
        .containsExactlyElementsOf(range(124, 600));
  }

  @Test
  void eachEventIsOneMessageThatCanBeResumedFrom() {
    write(1, "web");

    assertThat(text(stream("web").stream(0, 0, false)))
        .startsWith("id: 1\ndata: {\"index\":1,")
        .endsWith("}\n\n");
  }

  @Test
  void followingItHearsWhatIsWrittenLater() {
    write(3, "web");
    SinkQueueWithCancel<ByteString> events = pull(stream("web").stream(2, 2, true));
    assertThat(next(events)).contains("id: 3\n");

    write(1, "web");
    assertThat(next(events)).contains("id: 4\n");
    events.cancel();
  }

  @Test
  void whatIsFilteredOutIsNotEvenAnEmptyMessage() {
    write(300, "shop");
    SinkQueueWithCancel<ByteString> events = pull(stream("web").stream(0, 0, true));
    write(300, "shop");
    write(1, "web");

    assertThat(next(events)).contains("id: 601\n");
    events.cancel();
  }

  @Test
  void aSlowReaderIsNotReadAheadFor() {
    write(256 * 40, "web");
    SinkQueueWithCancel<ByteString> events = pull(stream("web").stream(0, 0, true));

    assertThat(next(events)).contains("id: 1\n");
    assertThat(next(events)).contains("id: 257\n");

    assertThat(log.reads()).isLessThan(8);
    events.cancel();
  }

  private void write(int count, String service) {
    for (int i = 0; i < count; i++) {
      log.write(
          "refusal|" + service,
          new CommandRefused("service", service, "no"),
          Cause.command("r1", "test"));
    }
  }

  private EventStream stream(String service) {
    EventHistory eventHistory = new EventHistory(log);
    EventFilter filter =
        new EventFilter(
            new EventFilter.Query(
                Optional.of(service),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                EventFilter.Category.ALL),
            eventHistory);
    return new EventStream(
        new AuditSource(eventHistory, log.view(), log::lastIndex),
        filter,
        new EventVisibility(
            HistoryVisibility.ALL, id -> EntityEvents.of(List.of()), SwarmView::empty),
        ForkJoinPool.commonPool());
  }

  private static String text(Source<ByteString, ?> source) {
    return source
        .runFold(ByteString.emptyByteString(), ByteString::concat, ACTORS.system())
        .toCompletableFuture()
        .orTimeout(LONG.toSeconds(), TimeUnit.SECONDS)
        .join()
        .utf8String();
  }

  private static List<Long> ids(Source<ByteString, ?> source) {
    List<Long> ids = new ArrayList<>();
    Matcher matcher = ID.matcher(text(source));
    while (matcher.find()) {
      ids.add(Long.parseLong(matcher.group(1)));
    }
    return ids;
  }

  private static SinkQueueWithCancel<ByteString> pull(Source<ByteString, ?> source) {
    return source.runWith(
        Sink.<ByteString>queue().withAttributes(Attributes.inputBuffer(1, 1)), ACTORS.system());
  }

  private static String next(SinkQueueWithCancel<ByteString> queue) {
    return queue
        .pull()
        .toCompletableFuture()
        .orTimeout(LONG.toSeconds(), TimeUnit.SECONDS)
        .join()
        .orElseThrow()
        .utf8String();
  }

  private static List<Long> range(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }
}
