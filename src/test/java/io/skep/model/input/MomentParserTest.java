package io.skep.model.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.output.TimeText;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Skep once refused the times that it prints, and took an index for a second of 1970. */
final class MomentParserTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private final MomentParser paris = new MomentParser(NOW, ZoneId.of("Europe/Paris"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          now                                   | 2026-03-01T12:00:00Z
          1h30m                                 | 2026-03-01T10:30:00Z
          1d6h                                  | 2026-02-28T06:00:00Z
          1w                                    | 2026-02-22T12:00:00Z
          0.1h                                  | 2026-03-01T11:54:00Z
          5m30s ago                             | 2026-03-01T11:54:30Z
          10 minutes ago                        | 2026-03-01T11:50:00Z
          About an hour ago                     | 2026-03-01T11:00:00Z
          Less than a second ago                | 2026-03-01T11:59:59Z
          1 hour and 30 minutes ago             | 2026-03-01T10:30:00Z
          PT5M                                  | 2026-03-01T11:55:00Z
          2026-02-01                            | 2026-01-31T23:00:00Z
          2026-02-01 10:11                      | 2026-02-01T09:11:00Z
          2026-02-01T10                         | 2026-02-01T09:00:00Z
          2026-02-01T10:00:00                   | 2026-02-01T09:00:00Z
          2026-02-01T10:00:00Z                  | 2026-02-01T10:00:00Z
          2026-02-01T10:11:00+0300              | 2026-02-01T07:11:00Z
          2026-02-01T10:11:00 03:00             | 2026-02-01T07:11:00Z
          2026-02-01T10:00:00.25-02:00          | 2026-02-01T12:00:00.250Z
          2026-02-01 10:00:00.5 +0000 utc       | 2026-02-01T10:00:00.500Z
          20260201T100000.123Z                  | 2026-02-01T10:00:00.123Z
          yesterday 14:00                       | 2026-02-28T13:00:00Z
          friday 2pm                            | 2026-02-27T13:00:00Z
          today                                 | 2026-02-28T23:00:00Z
          23:00                                 | 2026-02-28T22:00:00Z
          1772366400                            | 2026-03-01T12:00:00Z
          1772366400.000000001                  | 2026-03-01T12:00:00.000000001Z
          1772366400123                         | 2026-03-01T12:00:00.123Z
          1772366400000000001                   | 2026-03-01T12:00:00.000000001Z
          @100                                  | 1970-01-01T00:01:40Z
          """)
  void anExactTimeIsRead(String text, Instant time) {
    assertThat(paris.parse(text)).contains(When.Time.exactly(time));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-02-01 10:11:12                   | 2026-02-01T09:11:12Z | PT1S
          09:11:00                              | 2026-03-01T08:11:00Z | PT1S
          2026-02-01 10:00:00 +0000 UTC         | 2026-02-01T10:00:00Z | PT1S
          Sun Feb  1 10:00:00 CET 2026          | 2026-02-01T09:00:00Z | PT1S
          Sun, 01 Feb 2026 10:00:00 GMT         | 2026-02-01T10:00:00Z | PT1S
          2025-10-26 02:30:00                   | 2025-10-26T00:30:00Z | PT1H1S
          2026-W01                              | 2025-12-29T00:00:00Z | P7D
          """)
  void aPrintedSecondOrWeekLastsThatLong(String text, Instant first, Duration length) {
    assertThat(paris.parse(text)).contains(new When.Time(first, first.plus(length).minusNanos(1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"175", "event:175", "#175"})
  void aSmallNumberIsAnIndex(String text) {
    assertThat(paris.parse(text)).contains(new When.Event(175));
  }

  @Test
  void aPeriodMayEndLaterToday() {
    assertThat(paris.parseEnd("18:00"))
        .contains(When.Time.exactly(Instant.parse("2026-03-01T17:00:00Z")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "soon", "10x", "1M", "2026-13-01", "25:00", "2025-W53", "9999y", "10:00 PST"})
  void whatIsNoMomentIsRefused(String text) {
    assertThat(paris.parse(text)).isEmpty();
  }

  @Test
  void aPrintedTimeIncludesItsEventInEveryZone() {
    List<String> zones = ZoneId.getAvailableZoneIds().stream().sorted().toList();
    Seeds.check(
        500,
        random -> {
          ZoneId zone = ZoneId.of(zones.get(random.nextInt(zones.size())));
          long days = random.nextBoolean() ? 1 : 400;
          Instant time = NOW.minusMillis(random.nextLong(Duration.ofDays(days).toMillis()));
          String printed = TimeText.brief(time.toString(), NOW, zone);
          When.Time read = (When.Time) new MomentParser(NOW, zone).parse(printed).orElseThrow();
          assertThat(time).as("%s in %s", printed, zone).isBetween(read.first(), read.last());
        });
  }

  @Test
  void aDurationAndASizeNeedTheirUnits() {
    assertThat(DurationText.parse("1h30m")).contains(Duration.ofMinutes(90));
    assertThat(DurationText.parse("30")).isEmpty();
    for (String size : List.of("8g", "8GB", "8GiB", "8192 MiB", "0.0078125t")) {
      assertThat(SizeText.parse(size)).hasValue(8L << 30);
    }
    assertThat(SizeText.parse("8")).isEmpty();
  }
}
