package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFaults;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A field of a cron expression. Its methods throw {@link IllegalArgumentException} on bad text. */
enum CronField {
  SECOND(0, 59),
  MINUTE(0, 59),
  HOUR(0, 23),
  DAY_OF_MONTH(1, 31),
  MONTH(1, 12),
  /** Sunday is both 0 and 7. */
  WEEKDAY(0, 7);

  private static final int DAYS_PER_WEEK = 7;
  private static final int MIN_NAME_LENGTH = 3;
  private static final Pattern RANGE =
      Pattern.compile("(?:[*?]?|(\\w+)(?:-(\\w+))?)(?:/(0*[1-9]\\d{0,8}))?");

  private final int first;
  private final int last;

  CronField(int first, int last) {
    this.first = first;
    this.last = last;
  }

  /** Returns the values of a list such as {@code 1,10-20/5}. */
  BitSet values(String list) {
    BitSet values = new BitSet();
    for (String range : list.split(",", -1)) {
      range(range).forEach(values::set);
    }
    return values;
  }

  /** Parses a range. One that ends below its start, like {@code FRI-MON}, wraps around. */
  private IntStream range(String text) {
    Matcher range = RANGE.matcher(text);
    if (text.isEmpty() || !range.matches()) {
      throw invalid(text, "*, a value, a range such as 1-5, or a step such as */5");
    }
    boolean hasStep = range.group(3) != null;
    int from = range.group(1) == null ? first : value(range.group(1));
    int to =
        range.group(2) != null
            ? value(range.group(2))
            : range.group(1) == null || hasStep ? last : from;
    int size = this == WEEKDAY ? DAYS_PER_WEEK : last - first + 1;
    int end = to < from ? to + size : to;
    int step = hasStep ? Integer.parseInt(range.group(3)) : 1;
    return IntStream.iterate(from, value -> value <= end, value -> value + step)
        .map(value -> first + (value - first) % size);
  }

  int value(String text) {
    List<String> names = names();
    String name = text.toUpperCase(Locale.ROOT);
    int value =
        text.matches("\\d{1,9}")
            ? Integer.parseInt(text)
            : IntStream.range(0, names.size())
                .filter(at -> name.length() >= MIN_NAME_LENGTH && names.get(at).startsWith(name))
                .map(at -> at + 1)
                .findFirst()
                .orElse(-1);
    if (value < first || value > last) {
      String example = names.isEmpty() ? "" : ", or a name such as " + names.getFirst();
      throw invalid(text, first + " to " + last + example);
    }
    // The name SUN means 0, so a range that ends with it wraps around.
    return this == WEEKDAY && !Character.isDigit(text.charAt(0)) ? value % DAYS_PER_WEEK : value;
  }

  private List<String> names() {
    return switch (this) {
      case MONTH -> Stream.of(Month.values()).map(Month::name).toList();
      case WEEKDAY -> Stream.of(DayOfWeek.values()).map(DayOfWeek::name).toList();
      case SECOND, MINUTE, HOUR, DAY_OF_MONTH -> List.of();
    };
  }

  private IllegalArgumentException invalid(String text, String expected) {
    return new IllegalArgumentException(
        "has the %s %s (expected: %s)"
            .formatted(
                name().toLowerCase(Locale.ROOT).replace('_', ' '),
                SpecFaults.quoted(text),
                expected));
  }
}
