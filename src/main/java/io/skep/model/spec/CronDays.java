package io.skep.model.spec;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the day-of-month and day-of-week fields of a cron expression, including the {@code L},
 * {@code W} and {@code #} of Quartz and Spring. Throws {@link IllegalArgumentException} if invalid.
 */
final class CronDays {
  private static final int DAYS_PER_WEEK = 7;
  private static final Pattern LAST_DAY = Pattern.compile("(?i)L(?:-(\\w+))?");
  private static final Pattern NEAREST_WORKING_DAY = Pattern.compile("(?i)(L|\\d+)W");
  private static final Pattern LAST_WEEKDAY = Pattern.compile("(?i)(\\w+)L");
  private static final Pattern NTH_WEEKDAY = Pattern.compile("(\\w+)#([1-5])");

  private CronDays() {}

  static Predicate<LocalDate> parseDaysOfMonth(String list) {
    return anyOf(list, CronDays::dayOfMonth);
  }

  static Predicate<LocalDate> parseDaysOfWeek(String list) {
    return anyOf(list, CronDays::weekday);
  }

  private static Predicate<LocalDate> anyOf(
      String list, Function<String, Predicate<LocalDate>> parser) {
    List<Predicate<LocalDate>> all = Stream.of(list.split(",", -1)).distinct().map(parser).toList();
    return day -> all.stream().anyMatch(each -> each.test(day));
  }

  private static Predicate<LocalDate> dayOfMonth(String text) {
    Matcher last = LAST_DAY.matcher(text);
    if (last.matches()) {
      int daysBeforeLast = last.group(1) == null ? 0 : CronField.DAY_OF_MONTH.value(last.group(1));
      return day -> day.getDayOfMonth() == day.lengthOfMonth() - daysBeforeLast;
    }
    Matcher working = NEAREST_WORKING_DAY.matcher(text);
    if (working.matches() && working.group(1).equalsIgnoreCase("L")) {
      return day -> isNearestWorkingDay(day, day.lengthOfMonth());
    }
    if (working.matches()) {
      int targetDay = CronField.DAY_OF_MONTH.value(working.group(1));
      return day -> targetDay <= day.lengthOfMonth() && isNearestWorkingDay(day, targetDay);
    }
    BitSet values = CronField.DAY_OF_MONTH.values(text);
    return day -> values.get(day.getDayOfMonth());
  }

  /** Whether the day is the working day nearest to the target day, within the same month. */
  private static boolean isNearestWorkingDay(LocalDate day, int targetDay) {
    int shift =
        switch (day.withDayOfMonth(targetDay).getDayOfWeek()) {
          case SATURDAY -> targetDay == 1 ? 2 : -1;
          case SUNDAY -> targetDay == day.lengthOfMonth() ? -2 : 1;
          default -> 0;
        };
    return day.getDayOfMonth() == targetDay + shift;
  }

  private static Predicate<LocalDate> weekday(String text) {
    Matcher last = LAST_WEEKDAY.matcher(text);
    if (last.matches()) {
      DayOfWeek weekday = dayOfWeek(last.group(1));
      return day -> day.equals(day.with(TemporalAdjusters.lastInMonth(weekday)));
    }
    Matcher nth = NTH_WEEKDAY.matcher(text);
    if (nth.matches()) {
      DayOfWeek weekday = dayOfWeek(nth.group(1));
      int number = Integer.parseInt(nth.group(2));
      return day -> day.equals(day.with(TemporalAdjusters.dayOfWeekInMonth(number, weekday)));
    }
    BitSet values = CronField.WEEKDAY.values(text.equalsIgnoreCase("L") ? "SUN" : text);
    return day -> values.get(day.getDayOfWeek().getValue() % DAYS_PER_WEEK);
  }

  private static DayOfWeek dayOfWeek(String text) {
    return DayOfWeek.SUNDAY.plus(CronField.WEEKDAY.value(text));
  }
}
