package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.stats.Period;
import io.skep.audit.stats.ServiceStatistics;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.testdata.Seeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The statistics of random histories are the same as if the state of each service was looked up
 * after each event.
 */
@Tag("integration")
final class StatisticsTest {
  /** For how long tasks should have run, any ran, and all ran, in milliseconds. */
  private record Times(long wanted, long available, long complete) {
    static final BinaryOperator<Times> SUM =
        (a, b) ->
            new Times(a.wanted + b.wanted, a.available + b.available, a.complete + b.complete);
  }

  @Test
  void aPassOverTheEventsFindsWhatEachMomentShows() {
    Seeds.check(30, StatisticsTest::check);
  }

  private static void check(RandomGenerator random) {
    Story story = new Story(random, 0);
    story.run();
    List<LoggedEvent> log = story.log();
    Instant end = timeOf(log.getLast());
    assertThat(times(log, 0, end)).isEqualTo(naive(log, timeOf(log.getFirst()), end));
    int middle = random.nextInt(log.size());
    assertThat(times(log, middle, end)).isEqualTo(naive(log, timeOf(log.get(middle)), end));
  }

  private static Instant timeOf(LoggedEvent event) {
    return event.recorded().meta().time();
  }

  private static Map<String, Times> times(List<LoggedEvent> log, int from, Instant end) {
    ServiceStatistics statistics =
        new ServiceStatistics(
            SwarmView.empty().applyAll(log.subList(0, from)),
            new Period(timeOf(log.get(from)), end),
            List.of(),
            Optional.empty(),
            spec -> true);
    log.subList(from, log.size()).forEach(statistics::apply);
    return statistics.finish().stream()
        .filter(week -> week.wanted().isPositive())
        .collect(
            Collectors.toMap(
                week -> week.service(),
                week ->
                    new Times(
                        week.wanted().toMillis(),
                        week.available().toMillis(),
                        week.complete().toMillis()),
                Times.SUM,
                TreeMap::new));
  }

  private static Map<String, Times> naive(List<LoggedEvent> log, Instant start, Instant end) {
    Map<String, Times> times = new TreeMap<>();
    SwarmView view = SwarmView.empty();
    for (int i = 0; i + 1 < log.size(); i++) {
      view = view.apply(log.get(i));
      Instant from = timeOf(log.get(i)).isBefore(start) ? start : timeOf(log.get(i));
      Instant to = timeOf(log.get(i + 1)).isAfter(end) ? end : timeOf(log.get(i + 1));
      long passed = to.toEpochMilli() - from.toEpochMilli();
      if (passed <= 0) {
        continue;
      }
      for (Map.Entry<ServiceId, Versioned<Service>> service : view.services().entrySet()) {
        long wanted = new Census(view).wanted(service.getKey(), service.getValue().value());
        long running = new Census(view).running(service.getKey());
        if (wanted > 0) {
          times.merge(
              service.getValue().value().name(),
              new Times(passed, running > 0 ? passed : 0, running >= wanted ? passed : 0),
              Times.SUM);
        }
      }
    }
    return times;
  }

  @Test
  void theHistoriesHaveOutages() {
    List<Times> all = new ArrayList<>();
    Seeds.check(
        10,
        random -> {
          Story story = new Story(random, 0);
          story.run();
          all.addAll(times(story.log(), 0, timeOf(story.log().getLast())).values());
        });
    assertThat(all)
        .anyMatch(times -> times.available() > 0 && times.available() < times.wanted())
        .anyMatch(times -> times.complete() < times.available());
  }
}
