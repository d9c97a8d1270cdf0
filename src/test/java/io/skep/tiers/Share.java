package io.skep.tiers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** One of several parts that together are the whole, written as {@code 2/5}. */
public record Share(int number, int count) {
  static final Share WHOLE = new Share(1, 1);
  static final String SLICE_PROPERTY = "skep.test.slice";

  public Share {
    if (number < 1 || number > count) {
      throw malformed(number + "/" + count);
    }
  }

  static Share parse(String text) {
    if (!text.matches("\\d{1,2}/\\d{1,2}")) {
      throw malformed(text);
    }
    String[] numbers = text.split("/");
    return new Share(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
  }

  /** Returns the cases of a {@link Divisible} test that this JVM runs; all if it runs no slice. */
  public static <T> List<T> slice(List<T> cases) {
    return parse(System.getProperty(SLICE_PROPERTY, WHOLE.toString())).of(cases, _ -> 1);
  }

  /**
   * Returns the items of this share, longest first. Each item goes to the share that is shortest so
   * far, so two shares differ by at most the time of one item.
   */
  <T> List<T> of(List<T> items, ToIntFunction<T> seconds) {
    long[] totals = new long[count];
    List<T> own = new ArrayList<>();
    for (T item : items.stream().sorted(Comparator.comparingInt(seconds).reversed()).toList()) {
      int shortest =
          IntStream.range(0, count).reduce(0, (best, i) -> totals[i] < totals[best] ? i : best);
      totals[shortest] += seconds.applyAsInt(item);
      if (shortest == number - 1) {
        own.add(item);
      }
    }
    return own;
  }

  /** Returns all shares of a whole that has {@code count} of them. */
  static List<Share> all(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> new Share(number, count)).toList();
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException("part: " + text + " (expected: K/N, 1 <= K <= N <= 99)");
  }

  @Override
  public String toString() {
    return number + "/" + count;
  }
}
