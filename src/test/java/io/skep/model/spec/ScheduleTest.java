package io.skep.model.spec;

import static io.skep.testdata.AutomatedServices.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which schedules are accepted, and when they are due. */
final class ScheduleTest {
  /** A Thursday. */
  private static final Instant START = Instant.parse("2026-01-01T00:00:00.5Z");

  private static Schedule schedule(String text, String zone) {
    return Schedule.of(job(text).withLabel("io.skep.cron.timezone", zone)).orElseThrow();
  }

  private static Stream<Instant> times(Schedule schedule, Instant after) {
    return Stream.iterate(after, time -> schedule.nextAfter(time).orElseThrow()).skip(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 * * SUN-TUE     | 01-04 01-05 01-06 01-11
          0 0 * * fri-mon     | 01-02 01-03 01-04 01-05 01-09
          0 0 * * Sat-Sun     | 01-03 01-04 01-10
          0 0 * * SUN-SUN     | 01-04 01-11
          0 0 * * 5-7         | 01-02 01-03 01-04 01-09
          0 0 * * 0-7         | 01-02 01-03 01-04 01-05
          0 0 * * 7           | 01-04 01-11
          0 0 * * sunday,Tues | 01-04 01-06 01-11
          0 0 * * */2         | 01-03 01-04 01-06 01-08
          0 0 * * MON-FRI/2   | 01-02 01-05 01-07
          00 00 01 nov-feb *  | 02-01 11-01 12-01
          0 0 10/10 * *       | 01-10 01-20 01-30 02-10
          0 0 13 * FRI        | 01-02 01-09 01-13 01-16
          0 0 0 13 * FRI      | 01-02 01-09 01-13 01-16
          0 0 */2 * FRI       | 01-09 01-23 02-13
          0 0 30 2 MON        | 02-02 02-09
          0 0 0 L * ?         | 01-31 02-28 03-31
          0 0 0 L-2 * *       | 01-29 02-26
          0 0 0 LW * *        | 01-30 02-27 03-31
          0 0 0 1W 2,8 *      | 02-02 08-03
          0 0 0 ? * 5#2       | 01-09 02-13
          0 0 0 ? * FRIL      | 01-30 02-27
          0 0 0 ? * 7L        | 01-25 02-22
          0 0 0 ? * L         | 01-04 01-11
          @weekly             | 01-04 01-11
          @MONTHLY            | 02-01 03-01
          @midnight           | 01-02 01-03
          """)
  void selectsTheDaysThatCronDoes(String text, String days) {
    List<String> expected = List.of(days.split(" "));
    assertThat(times(schedule(text, "UTC"), START).limit(expected.size()).map(Instant::toString))
        .isEqualTo(expected.stream().map(day -> "2026-" + day + "T00:00:00Z").toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          */25 * * * *        | 00:25:00 00:50:00 01:00:00
          */90 * * * *        | 01:00:00 02:00:00
          5 22-1 * * *        | 00:05:00 01:05:00 22:05:00
          1-9/4,30\t3  * * *  | 03:01:00 03:05:00 03:09:00 03:30:00
          */20 * * * * *      | 00:00:20 00:00:40 00:01:00
          '0|30 9|17 * * *'   | 09:00:00 17:30:00
          '0 9 * * * || 5 8 * * *' | 08:05:00 09:00:00
          @hourly             | 01:00:00 02:00:00
          """)
  void selectsTheTimesThatCronDoes(String text, String times) {
    List<String> expected = List.of(times.split(" "));
    assertThat(times(schedule(text, "UTC"), START).limit(expected.size()).map(Instant::toString))
        .isEqualTo(expected.stream().map(time -> "2026-01-01T" + time + "Z").toList());
  }

  /** The example of the manual used to miss 28 March, and to run twice on 31 October. */
  @ParameterizedTest
  @CsvSource({
    "30 2 * * *,Europe/Berlin,2027-03-27T01:30:00Z,2027-03-28T01:00:00Z",
    "30 2 * * *,Europe/Berlin,2027-03-28T01:00:00Z,2027-03-29T00:30:00Z",
    "30 2 * * 0,Europe/Berlin,2027-03-22T00:00:00Z,2027-03-28T01:00:00Z",
    "30 2 * * *,Europe/Berlin,2027-10-31T00:30:01Z,2027-11-01T01:30:00Z",
    "30 2 * * *,Europe/Berlin,2027-10-31T01:10:00Z,2027-11-01T01:30:00Z",
    "30 * * * *,Europe/Berlin,2027-10-31T00:30:01Z,2027-10-31T01:30:00Z",
    "@daily,America/Sao_Paulo,2018-11-03T12:00:00Z,2018-11-04T03:00:00Z",
    "15 2 * * *,Australia/Lord_Howe,2024-10-05T00:00:00Z,2024-10-05T15:30:00Z",
    "0 0 29 2 *,UTC,2096-03-01T00:00:00Z,2104-02-29T00:00:00Z"
  })
  void daylightSavingNeitherSkipsNorRepeatsAFixedTime(
      String text, String zone, Instant after, Instant next) {
    assertThat(schedule(text, zone).nextAfter(after)).contains(next);
  }

  @Test
  void agreesWithAClockThatIsReadEachMinuteInEveryZone() {
    int changes = 0;
    for (String name : ZoneId.getAvailableZoneIds()) {
      ZoneId zone = ZoneId.of(name);
      Instant from = Instant.parse("2024-01-01T00:00:00Z");
      for (int i = 0; i < 2; i++) {
        ZoneOffsetTransition change = zone.getRules().nextTransition(from);
        if (change != null) {
          from = change.getInstant();
          agrees("15,45 0-3,23 * * *", zone, from, true, ScheduleTest::isAtNight);
          agrees("*/20 * * * *", zone, from, false, time -> time.getMinute() % 20 == 0);
          changes++;
        }
      }
    }
    assertThat(changes).isGreaterThan(100);
  }

  private static boolean isAtNight(LocalDateTime time) {
    return time.getMinute() % 30 == 15 && (time.getHour() <= 3 || time.getHour() == 23);
  }

  /** For fixed times, cron catches up on skipped minutes and sits out repeated ones. */
  private static void agrees(
      String text, ZoneId zone, Instant change, boolean fixed, Predicate<LocalDateTime> matches) {
    Instant from = change.minus(Duration.ofHours(3));
    Instant end = change.plus(Duration.ofHours(3));
    List<Instant> expected = new ArrayList<>();
    LocalDateTime seen = LocalDateTime.ofInstant(from, zone);
    for (Instant now = from.plusSeconds(60); now.isBefore(end); now = now.plusSeconds(60)) {
      LocalDateTime shown = LocalDateTime.ofInstant(now, zone);
      boolean due = !fixed && matches.test(shown);
      while (fixed && seen.isBefore(shown)) {
        seen = seen.plusMinutes(1);
        due |= matches.test(seen);
      }
      if (due) {
        expected.add(now);
      }
    }
    assertThat(times(schedule(text, zone.getId()), from).takeWhile(end::isAfter).toList())
        .as("%s in %s", text, zone)
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 30 2 *      | is never due
          0 0 31 4,6 *    | is never due
          60 * * * *      | has the minute "60" (expected: 0 to 59)
          * 24 * * *      | has the hour "24" (expected: 0 to 23)
          * * 0 * *       | has the day of month "0" (expected: 1 to 31)
          * * * * MO      | has the weekday "MO" (expected: 0 to 7, or a name such as MONDAY)
          */0 * * * *     | has the minute "*/0"
          1, * * * *      | has the minute ""
          1-3/ * * * *    | has the minute "1-3/"
          * * * * 5#      | has the weekday "5#"
          * * * *         | is no cron expression
          * * * * * * *   | is no cron expression
          ''              | is no cron expression
          @reboot         | is an unknown shortcut
          @every 5m       | is an unknown shortcut
          """)
  void aWrongScheduleIsRefusedWithWhatWasExpected(String text, String words) {
    assertThat(ServiceSpecs.validate(null, job(text)).map(SpecFault::message).orElseThrow())
        .startsWith("io.skep.cron: \"" + text + "\" " + words)
        .contains("(expected: ");
  }

  @Test
  void aWrongZoneOrModeIsRefused() {
    assertThat(Schedule.validate(job("@daily").withLabel("io.skep.cron.timezone", "Berlin")))
        .hasValueSatisfying(fault -> assertThat(fault.message()).contains("\"Berlin\" is unknown"));
    assertThat(Schedule.validate(Specs.service("web", 1).withLabel(Schedule.LABEL, "@daily")))
        .hasValueSatisfying(fault -> assertThat(fault.message()).contains("is for jobs"));
  }

  @Test
  void aStoredScheduleThatIsNeverDueHindersNoUpdate() {
    ServiceSpec stored = job("0 0 30 2 *");
    assertThat(Schedule.of(stored).orElseThrow().nextAfter(START)).isEmpty();
    assertThat(ServiceSpecs.validate(stored, stored.withImage("busybox"))).isEmpty();
    assertThat(ServiceSpecs.validate(job("@daily"), stored)).isPresent();
  }

  @Test
  void namingDaysOfTheMonthAndWeekdaysGetsAWarning() {
    assertThat(warning("0 0 1-7 * MON")).contains("also").endsWith("as in cron");
    assertThat(warning("0 0 0 1-7 * MON")).contains("also", "unlike Skep 0.2.0");
    assertThat(warning("0 0 */2 * MON")).contains("match both", "unlike Skep 0.2.0");
    assertThat(warning("0 0 * * MON#1")).isEmpty();
    assertThat(warning("0 0 0 1 * ? || 0 0 0 ? * MON")).isEmpty();
  }

  private static String warning(String cron) {
    return Schedule.of(job(cron)).orElseThrow().warning().orElse("");
  }
}
