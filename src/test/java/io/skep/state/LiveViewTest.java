package io.skep.state;

import static io.skep.testbed.Wait.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.testdata.Life;
import io.skep.testdata.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Listeners, and callers that wait for an index, miss no event and get none twice. */
final class LiveViewTest {
  private static final Meta META =
      new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));

  private final LiveView live = new LiveView();

  @Test
  void whatIsThereIsReachedAtOnce() {
    live.feed(events(1, 3));

    assertThat(live.current().index()).isEqualTo(3);
    assertThat(live.whenReached(0).toCompletableFuture()).isCompleted();
    assertThat(live.whenReached(3).toCompletableFuture()).isCompletedWithValue(live.current());
  }

  @Test
  void whatIsToComeIsReachedWhenItComes() throws Exception {
    CompletableFuture<SwarmView> third = live.whenReached(3).toCompletableFuture();
    CompletableFuture<SwarmView> second = live.whenReached(2).toCompletableFuture();

    live.feed(events(1, 2));
    assertThat(await(second).index()).isEqualTo(2);
    assertThat(third).isNotDone();

    live.feed(events(3, 9));
    assertThat(await(third).index()).isEqualTo(9);
  }

  @Test
  void nothingFedIsNothingHeard() {
    List<LoggedEvent> heard = new ArrayList<>();
    live.addListener((view, events) -> heard.addAll(events));

    live.feed(List.of());

    assertThat(heard).isEmpty();
  }

  @Test
  void aListenerHearsTheViewThatHoldsItsEvents() {
    live.feed(events(1, 2));
    List<Long> heard = new ArrayList<>();
    SwarmView start =
        live.addListener(
            (view, events) -> {
              assertThat(view.index()).isEqualTo(events.getLast().index());
              assertThat(live.current()).isSameAs(view);
              events.forEach(event -> heard.add(event.index()));
            });

    live.feed(events(3, 5));

    assertThat(start.index()).isEqualTo(2);
    assertThat(heard).containsExactly(3L, 4L, 5L);
  }

  @Test
  void whoStopsListeningHearsNoMore() {
    List<LoggedEvent> heard = new ArrayList<>();
    ViewListener listener = (view, events) -> heard.addAll(events);
    live.addListener(listener);
    live.removeListener(listener);

    live.feed(events(1, 1));

    assertThat(heard).isEmpty();
  }

  /** The callbacks of clients must not delay the log. */
  @Test
  void whoWaitsDoesNotHoldUpTheFeed() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    CompletableFuture<SwarmView> slow =
        live.whenReached(1)
            .thenApply(
                view -> {
                  release.join();
                  return view;
                })
            .toCompletableFuture();

    live.feed(events(1, 1));
    assertThat(live.current().index()).isEqualTo(1);

    release.complete(null);
    assertThat(await(slow).index()).isEqualTo(1);
  }

  @Test
  void underAnyTimingNothingIsMissedAndNothingHeardTwice() {
    Seeds.check(20, LiveViewTest::race);
  }

  private static void race(RandomGenerator random) {
    LiveView live = new LiveView();
    long end = 400;
    List<Integer> sizes = new ArrayList<>();
    for (long left = end; left > 0; left -= sizes.getLast()) {
      sizes.add((int) Math.min(left, random.nextLong(1, 5)));
    }
    List<Future<?>> done = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
      for (int reader = 0; reader < 5; reader++) {
        done.add(threads.submit(() -> listenToTheEnd(live, end)));
      }
      done.add(
          threads.submit(
              () -> {
                long next = 1;
                for (int size : sizes) {
                  live.feed(events(next, next + size - 1));
                  next += size;
                }
              }));
    }
    assertThat(done).allSatisfy(each -> assertThat(each).succeedsWithin(1, SECONDS));
  }

  private static void listenToTheEnd(LiveView live, long end) {
    while (live.current().index() < end) {
      ConcurrentLinkedQueue<Long> heard = new ConcurrentLinkedQueue<>();
      CompletableFuture<Void> last = new CompletableFuture<>();
      ViewListener listener =
          (view, events) -> {
            events.forEach(event -> heard.add(event.index()));
            if (view.index() == end) {
              last.complete(null);
            }
          };
      long start = live.addListener(listener).index();
      long wanted = Math.min(end, start + 7);
      SwarmView seen = await(live.whenReached(wanted));
      assertThat(seen.index()).isGreaterThanOrEqualTo(wanted);
      live.removeListener(listener);
      List<Long> indexes = List.copyOf(heard);
      assertThat(indexes)
          .isEqualTo(LongStream.rangeClosed(start + 1, start + indexes.size()).boxed().toList());
    }
  }

  private static List<LoggedEvent> events(long from, long to) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(index -> new LoggedEvent(index, "skep|term", new Recorded<>(META, "event")))
        .toList();
  }

  /** Against the plain way to get there: all events, from the first one on. */
  @Test
  void aRestoredViewIsWhatAllEventsUpToItMake() {
    Seeds.check(3, random -> aRestoredViewIsWhatAllEventsUpToItMake(new LiveView(), random));
  }

  private static void aRestoredViewIsWhatAllEventsUpToItMake(
      LiveView live, RandomGenerator random) {
    RandomWorld swarm = new RandomWorld(random);
    for (int step = 0; step < 3_000; step++) {
      swarm.step();
    }
    List<LoggedEvent> log = swarm.world().log();
    for (int from = 0; from < log.size(); from += 50) {
      live.feed(log.subList(from, Math.min(log.size(), from + 50)));
    }
    for (int i = 0; i < 50; i++) {
      int index = random.nextInt(log.size() + 1);
      SwarmView restored =
          live.at(
              index, after -> log.subList((int) after, Math.min(log.size(), (int) after + 100)));
      assertThat(restored).isEqualTo(SwarmView.empty().applyAll(log.subList(0, index)));
    }
  }
}
