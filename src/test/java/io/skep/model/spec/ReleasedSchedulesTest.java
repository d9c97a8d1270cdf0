package io.skep.model.spec;

import static io.skep.testdata.AutomatedServices.job;
import static org.assertj.core.api.Assertions.assertThat;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.skep.testdata.Seeds;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Schedules keep the meaning that they had in release 0.2.0, which read them with cron-utils.
 *
 * <p>Left out is what it read wrongly: ranges of days or months that go round, {@code SUN-7}, and
 * {@code L} or {@code W} in a list or on a day that some months lack.
 */
final class ReleasedSchedulesTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final int EXPRESSIONS = Integer.getInteger("schedules", 150);
  private static final List<String> MONTHS =
      List.of("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" "));
  private static final List<String> WEEKDAYS =
      List.of("SUN MON TUE WED THU FRI SAT SUN".split(" "));

  private final RandomGenerator random = Seeds.generator(1);

  @Test
  void everyScheduleThatWasAcceptedIsDueAtTheSameTimes() {
    List<String> shortcuts =
        List.of("@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly");
    List<String> bothDays =
        List.of(
            "0 0 9 1-7 * MON",
            "0 0 9 13 * FRI",
            "0 0 9 */2 * MON",
            "0 0 9 1-7 * */2",
            "0 0 9 L * FRI",
            "0 0 9 1-10 * MON#2",
            "0 0 9 20-31 * FRIL",
            "0 9 1-7 * MON",
            "0 9 */10 * MON",
            "0 9 */1 * MON",
            "0 9 13 * */3",
            "0 9 13 * */1",
            "0 9 *,3 * MON",
            "0 0 9 1-7 * MON || 0 0 9 20 * *");
    List<String> different = new ArrayList<>();
    int accepted = 0;
    for (String text :
        Stream.of(
                shortcuts.stream(),
                bothDays.stream(),
                Stream.generate(this::expression).limit(EXPRESSIONS))
            .flatMap(texts -> texts)
            .toList()) {
      ExecutionTime released = released(text).orElse(null);
      if (released != null) {
        accepted++;
        difference(text, released).ifPresent(different::add);
      }
    }
    assertThat(different).isEmpty();
    assertThat(accepted).isGreaterThan(EXPRESSIONS / 2);
  }

  private Optional<String> difference(String text, ExecutionTime released) {
    Instant time = START.plusSeconds(random.nextInt(100_000_000));
    for (int run = 0; run < 5; run++) {
      Instant after = time;
      Optional<Instant> then;
      try {
        then = released.nextExecution(after.atZone(ZoneOffset.UTC)).map(ZonedDateTime::toInstant);
      } catch (IllegalArgumentException neverRan) {
        return Optional.empty();
      }
      Optional<Instant> now =
          Schedule.of(job(text))
              .map(schedule -> schedule.isAmbiguous() ? schedule.withLegacyDayRule() : schedule)
              .flatMap(schedule -> schedule.nextAfter(after));
      if (!then.equals(now)) {
        return Optional.of("'%s' after %s: %s, but was %s".formatted(text, after, now, then));
      }
      time = now.orElse(after).plusSeconds(random.nextBoolean() ? 0 : random.nextInt(1_000_000));
    }
    return Optional.empty();
  }

  private static Optional<ExecutionTime> released(String text) {
    CronType type = text.strip().split("\\s+").length == 5 ? CronType.UNIX : CronType.SPRING53;
    try {
      return Optional.of(
          ExecutionTime.forCron(
              new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type))
                  .parse(text.strip())));
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  private String expression() {
    boolean six = random.nextBoolean();
    boolean byWeekday = random.nextBoolean();
    String any = six ? pick("*", "?") : "*";
    List<String> fields = new ArrayList<>();
    if (six) {
      fields.add(list(0, 59, List.of()));
    }
    fields.add(list(0, 59, List.of()));
    fields.add(list(0, 23, List.of()));
    fields.add(
        byWeekday ? any : six && random.nextBoolean() ? dayBySign() : list(1, 28, List.of()));
    fields.add(list(1, 12, MONTHS));
    fields.add(
        !byWeekday ? any : six && random.nextBoolean() ? weekdayBySign() : list(0, 7, WEEKDAYS));
    String text = pick("", " ") + String.join(pick(" ", "  ", "\t"), fields) + pick("", "\n");
    return random.nextBoolean() ? text : text.toLowerCase(Locale.ROOT);
  }

  private String dayBySign() {
    return pick("L", "LW", "L-" + random.nextInt(1, 20), random.nextInt(1, 28) + "W");
  }

  private String weekdayBySign() {
    return value(random.nextInt(8), 0, WEEKDAYS) + pick("L", "#" + random.nextInt(1, 5));
  }

  private String list(int first, int last, List<String> names) {
    return Stream.generate(() -> range(first, last, names))
        .limit(random.nextInt(1, 3))
        .collect(Collectors.joining(","));
  }

  private String range(int first, int last, List<String> names) {
    int low = random.nextInt(first, last);
    String from = value(low, first, names);
    int high = random.nextInt(low + 1, last + 1);
    String range = high - low == 7 ? low + "-" + high : from + "-" + value(high, first, names);
    String step = "/" + random.nextInt(1, last);
    return pick("*", "*" + step, from, from, from + step, range, range + step);
  }

  private String value(int value, int first, List<String> names) {
    return names.isEmpty() || random.nextBoolean()
        ? pick("", "0") + value
        : names.get(value - first);
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
