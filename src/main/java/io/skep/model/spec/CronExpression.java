package io.skep.model.spec;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cron expression, which matches local date-times by the rules of crontab(5). Time zones are
 * handled by {@link Schedule}.
 */
final class CronExpression {
  private static final int FIELDS_WITH_SECONDS = 6;
  private static final int MAX_EXPRESSIONS = 32;
  private static final Set<String> EVERY_DAY = Set.of("*", "*/1", "?");
  private static final Map<String, String> SHORTCUTS =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  private final BitSet seconds;
  private final BitSet minutes;
  private final BitSet hours;
  private final BitSet months;
  private final Predicate<LocalDate> days;
  private final boolean fixedTime;
  private final boolean eitherDay;
  private final boolean ambiguous;

  private CronExpression(List<String> givenFields, boolean legacyDayRule) {
    boolean hasSeconds = givenFields.size() == FIELDS_WITH_SECONDS;
    List<String> fields =
        hasSeconds ? givenFields : Stream.concat(Stream.of("0"), givenFields.stream()).toList();
    seconds = CronField.SECOND.values(fields.get(0));
    minutes = CronField.MINUTE.values(fields.get(1));
    hours = CronField.HOUR.values(fields.get(2));
    Predicate<LocalDate> ofMonth = CronDays.parseDaysOfMonth(fields.get(3));
    months = CronField.MONTH.values(fields.get(4));
    Predicate<LocalDate> ofWeek = CronDays.parseDaysOfWeek(fields.get(5));
    fixedTime = !isWildcard(fields.get(1)) && !isWildcard(fields.get(2));
    // If both day fields are restricted, a day needs to match only one of them.
    boolean eitherInCron = !isWildcard(fields.get(3)) && !isWildcard(fields.get(5));
    boolean eitherByLegacyRule =
        !hasSeconds && !EVERY_DAY.contains(fields.get(3)) && !EVERY_DAY.contains(fields.get(5));
    ambiguous = eitherInCron != eitherByLegacyRule;
    eitherDay = legacyDayRule ? eitherByLegacyRule : eitherInCron;
    days = eitherDay ? ofMonth.or(ofWeek) : ofMonth.and(ofWeek);
  }

  /**
   * Parses one or more expressions, as in {@code 0 9 * * * || 30 17 * * *} or the equivalent {@code
   * 0|30 9|17 * * *}. Throws {@link IllegalArgumentException} if the text is invalid. With {@code
   * legacyDayRule}, the two day fields are combined as in Skep 0.2.0, not as in cron.
   */
  static List<CronExpression> parse(String text, boolean legacyDayRule) {
    List<CronExpression> all = new ArrayList<>();
    for (String part : text.split("\\|\\|", -1)) {
      List<String[]> fields = fields(part.strip()).stream().map(it -> it.split("\\|", -1)).toList();
      int count = fields.stream().mapToInt(choices -> choices.length).max().orElseThrow();
      if (all.size() + count > MAX_EXPRESSIONS) {
        throw new IllegalArgumentException(
            "has too many expressions (expected: at most " + MAX_EXPRESSIONS + ")");
      }
      IntStream.range(0, count)
          .mapToObj(at -> fields.stream().map(it -> it[Math.min(at, it.length - 1)]).toList())
          .map(givenFields -> new CronExpression(givenFields, legacyDayRule))
          .forEach(all::add);
    }
    return all;
  }

  private static List<String> fields(String text) {
    String expanded = SHORTCUTS.getOrDefault(text.toLowerCase(Locale.ROOT), text);
    if (expanded.startsWith("@")) {
      throw new IllegalArgumentException(
          "is an unknown shortcut (expected: @hourly, @daily, @weekly, @monthly or @yearly)");
    }
    List<String> fields = List.of(expanded.split("\\s+"));
    if (fields.size() != FIELDS_WITH_SECONDS - 1 && fields.size() != FIELDS_WITH_SECONDS) {
      throw new IllegalArgumentException(
          "is no cron expression (expected: five fields, such as '30 2 * * *', six with the"
              + " seconds first, or a shortcut such as @daily)");
    }
    return fields;
  }

  private static boolean isWildcard(String field) {
    return field.startsWith("*") || field.startsWith("?");
  }

  /** Whether hour and minute are explicit, so daylight saving must not skip or repeat a run. */
  boolean hasFixedTime() {
    return fixedTime;
  }

  boolean matchesEitherDayField() {
    return eitherDay;
  }

  /** Whether cron and Skep 0.2.0 combine the two day fields differently. */
  boolean isAmbiguous() {
    return ambiguous;
  }

  /** Returns the first match at or after {@code from}, a whole second, and before {@code end}. */
  Optional<LocalDateTime> firstMatch(LocalDateTime from, LocalDateTime end) {
    LocalTime earliest = from.toLocalTime();
    for (LocalDate day = from.toLocalDate(); day.atStartOfDay().isBefore(end); ) {
      Optional<LocalTime> time =
          months.get(day.getMonthValue()) && days.test(day)
              ? firstMatch(earliest)
              : Optional.empty();
      if (time.isPresent()) {
        return time.map(day::atTime).filter(end::isAfter);
      }
      day = day.plusDays(1);
      earliest = LocalTime.MIDNIGHT;
    }
    return Optional.empty();
  }

  private Optional<LocalTime> firstMatch(LocalTime from) {
    for (int hour = hours.nextSetBit(from.getHour());
        hour >= 0;
        hour = hours.nextSetBit(hour + 1)) {
      boolean sameHour = hour == from.getHour();
      for (int minute = minutes.nextSetBit(sameHour ? from.getMinute() : 0);
          minute >= 0;
          minute = minutes.nextSetBit(minute + 1)) {
        int second =
            seconds.nextSetBit(sameHour && minute == from.getMinute() ? from.getSecond() : 0);
        if (second >= 0) {
          return Optional.of(LocalTime.of(hour, minute, second));
        }
      }
    }
    return Optional.empty();
  }
}
