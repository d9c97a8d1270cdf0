package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.service.ServiceStatus;
import io.skep.audit.stats.Period;
import io.skep.audit.stats.ServiceWeek;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Holds {@code skep stats} against the definitions of the manual. It applies them to the states
 * that the swarm went through, whereas the product follows events.
 */
final class StatisticsWitness {
  /** How far beyond the end of a period the product reads, as clocks may be apart. */
  private static final Duration APART = Duration.ofMinutes(1);

  private record Stretch(ServiceId service, Instant from, Instant to, long wanted, long running) {}

  private enum Kind {
    RESTART,
    UPDATE,
    FAILED_UPDATE
  }

  private record Mark(ServiceId service, long index, Kind kind) {}

  /**
   * A time in which too few tasks ran after a failure.
   *
   * @param lacking the event since which too few ran, for whatever reason
   * @param recovered false if no task was wanted any more
   */
  private record Outage(
      ServiceId service, long lacking, long failure, Instant to, boolean recovered) {}

  private final Past past;
  private final Map<ServiceId, String> names;
  private final List<Stretch> stretches = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private final Instant end;

  StatisticsWitness(Past past) {
    this.past = past;
    this.names = past.services();
    this.end = time(past.events().size()).plusSeconds(1);
    names.keySet().forEach(this::follow);
  }

  /** Statistics count in milliseconds. */
  private Instant time(long index) {
    return past.time(index).truncatedTo(ChronoUnit.MILLIS);
  }

  private void follow(ServiceId id) {
    long lacking = 0;
    long failure = 0;
    for (long index : past.views().tailMap(0L, false).keySet()) {
      SwarmView before = past.before(index);
      SwarmView view = past.after(index);
      Service service = Past.service(view, id);
      if (service == null && lacking == 0) {
        continue;
      }
      long wanted = service == null ? 0 : new Census(view).wanted(id, service);
      long running = service == null ? 0 : ServiceStatus.of(view, id, service).runningTasks();
      if (wanted > 0 && past.restores().stream().noneMatch(restore -> restore.after() == index)) {
        Instant to = index == past.events().size() ? end : time(index + 1);
        stretches.add(new Stretch(id, time(index), to, wanted, running));
      }
      if (service != null) {
        mark(id, index, before, view);
      }
      if (running < wanted) {
        lacking = lacking == 0 ? index : lacking;
        failure = failure == 0 && fails(id, before, view) ? index : failure;
      } else {
        if (failure > 0) {
          outages.add(new Outage(id, lacking, failure, time(index), wanted > 0));
        }
        lacking = 0;
        failure = 0;
      }
    }
    if (failure > 0) {
      outages.add(new Outage(id, lacking, failure, Instant.MAX, false));
    }
  }

  private void mark(ServiceId id, long index, SwarmView before, SwarmView view) {
    TaskId task = new TaskId(past.event(index).id());
    Task made = before.task(task).isEmpty() ? Past.task(view, task) : null;
    if (made != null && made.serviceId().equals(id) && made.replaces() != null) {
      Task old = Past.task(before, made.replaces());
      if (old == null || Census.hasFailed(old) || new Census(before).isLost(old)) {
        marks.add(new Mark(id, index, Kind.RESTART));
      }
    }
    if (Past.update(Past.service(before, id)).equals("updating")) {
      switch (Past.update(Past.service(view, id))) {
        case "completed" -> marks.add(new Mark(id, index, Kind.UPDATE));
        case "paused", "rollback_started" -> marks.add(new Mark(id, index, Kind.FAILED_UPDATE));
        default -> {}
      }
    }
  }

  /** Whether a task that should run has just failed, or its node has. */
  private static boolean fails(ServiceId id, SwarmView before, SwarmView view) {
    for (TaskId each : view.tasksOf(id)) {
      Task was = Past.task(before, each);
      Task is = Past.task(view, each);
      if (was != null
          && !is.desired().isAfter(TaskState.COMPLETE)
          && ((Census.hasFailed(is) && !Census.hasFailed(was))
              || (new Census(view).isLost(was) && !new Census(before).isLost(was)))) {
        return true;
      }
    }
    return false;
  }

  /** Asks for the whole history, and for random periods and services. */
  void check(FinishedLog log, RandomGenerator random) {
    Period whole = Period.of(time(1), end, end);
    check(log, whole, Optional.empty());
    for (int i = 0; i < 3; i++) {
      long first = past.anyFrom(1, random);
      Period part = new Period(time(first), time(past.anyFrom(first, random)));
      check(log, part, Optional.empty());
    }
    for (Restore restore : past.restores()) {
      check(
          log,
          new Period(whole.start(), time(restore.after() + 1).minusSeconds(1)),
          Optional.empty());
    }
    names.forEach(
        (id, name) -> {
          if (random.nextInt(3) == 0) {
            check(log, whole, Optional.of(random.nextBoolean() ? name : id.value()));
          }
        });
  }

  private void check(FinishedLog log, Period asked, Optional<String> service) {
    Period period = asked.completePart(log.view().current().horizon());
    List<ServiceWeek> answer = period.read(log.history(), log.view(), service, spec -> true);
    Instant start = log.horizon() == 0 ? asked.start() : later(asked.start(), time(log.horizon()));
    List<ServiceWeek> expected = new ArrayList<>();
    Set<String> unsure = new HashSet<>();
    for (String name : new TreeSet<>(names.values())) {
      Predicate<ServiceId> own =
          id ->
              names.get(id).equals(name)
                  && service.map(it -> it.equals(name) || it.equals(id.value())).orElse(true);
      for (Instant from = start; from.isBefore(asked.end()); from = nextMonday(from)) {
        Span span = new Span(from, earlier(nextMonday(from), asked.end()), log.horizon());
        week(name, own, span, asked.end()).ifPresent(expected::add);
      }
      Span all = new Span(start, asked.end(), log.horizon());
      if (outages.stream().anyMatch(it -> own.test(it.service()) && isAtEdge(it, all))) {
        unsure.add(name);
      }
    }
    assertThat(sure(answer, unsure))
        .as("statistics of %s for %s, horizon %d", service.orElse("all"), asked, log.horizon())
        .containsExactlyElementsOf(sure(expected, unsure));
  }

  /** A time within what the log still has. */
  private record Span(Instant from, Instant to, long horizon) {
    Duration of(Stretch stretch) {
      Duration both = Duration.between(later(from, stretch.from()), earlier(to, stretch.to()));
      return both.isNegative() ? Duration.ZERO : both;
    }
  }

  private boolean has(Span span, long index) {
    Instant time = time(index);
    return index > span.horizon() && !time.isBefore(span.from()) && time.isBefore(span.to());
  }

  /**
   * Whether the events of the period do not tell if this is one of its recoveries: tasks were
   * missing before it began, or all ran again just after its end.
   */
  private boolean isAtEdge(Outage outage, Span period) {
    return has(period, outage.failure())
        && (!has(period, outage.lacking())
            || (!outage.to().isBefore(period.to())
                && !outage.to().isAfter(period.to().plus(APART))));
  }

  private Optional<ServiceWeek> week(
      String name, Predicate<ServiceId> own, Span span, Instant until) {
    List<Stretch> times = stretches.stream().filter(it -> own.test(it.service())).toList();
    List<Kind> kinds =
        marks.stream()
            .filter(it -> own.test(it.service()) && has(span, it.index()))
            .map(Mark::kind)
            .toList();
    List<Outage> failures =
        outages.stream().filter(it -> own.test(it.service()) && has(span, it.failure())).toList();
    List<Duration> took =
        failures.stream()
            .filter(it -> it.recovered() && it.to().isBefore(until))
            .map(it -> Duration.between(time(it.failure()), it.to()))
            .sorted()
            .toList();
    ServiceWeek week =
        new ServiceWeek(
            name,
            LocalDate.ofInstant(nextMonday(span.from()), ZoneOffset.UTC).minusWeeks(1),
            sum(times, span, it -> true),
            sum(times, span, it -> it.running() > 0),
            sum(times, span, it -> it.running() >= it.wanted()),
            Collections.frequency(kinds, Kind.RESTART),
            kinds.size() - Collections.frequency(kinds, Kind.RESTART),
            Collections.frequency(kinds, Kind.FAILED_UPDATE),
            took.size(),
            took.isEmpty() ? null : median(took),
            took.isEmpty() ? null : took.getLast(),
            failures.stream()
                .filter(it -> !it.to().isBefore(until))
                .map(it -> time(it.failure()))
                .findFirst()
                .orElse(null));
    return Optional.of(week).filter(it -> it.wanted().isPositive() || !kinds.isEmpty());
  }

  private static Duration sum(List<Stretch> times, Span span, Predicate<Stretch> counts) {
    return times.stream().filter(counts).map(span::of).reduce(Duration.ZERO, Duration::plus);
  }

  private static Duration median(List<Duration> sorted) {
    Duration two = sorted.get((sorted.size() - 1) / 2).plus(sorted.get(sorted.size() / 2));
    return Duration.ofMillis(two.toMillis() / 2);
  }

  /** Leaves out the recoveries of these services. */
  private static List<ServiceWeek> sure(List<ServiceWeek> weeks, Set<String> unsure) {
    return weeks.stream()
        .map(
            it ->
                unsure.contains(it.service())
                    ? new ServiceWeek(
                        it.service(),
                        it.monday(),
                        it.wanted(),
                        it.available(),
                        it.complete(),
                        it.restarts(),
                        it.updates(),
                        it.failedUpdates(),
                        0,
                        null,
                        null,
                        null)
                    : it)
        .toList();
  }

  private static Instant nextMonday(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC)
        .with(TemporalAdjusters.next(DayOfWeek.MONDAY))
        .atStartOfDay(ZoneOffset.UTC)
        .toInstant();
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
