package io.skep.audit.difference;

import io.skep.model.display.PlainText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Shortens the values of a difference, so that what differs remains. */
final class Excerpts {
  private static final int LONGEST = 72;
  private static final int CONTEXT = 16;
  private static final String GAP = "...";

  private Excerpts() {}

  /** Returns {@code FROM -> TO}. Of long values, the start and end that both have are left out. */
  static String arrow(@Nullable String from, @Nullable String to) {
    if (from == null || to == null) {
      return of(from) + " -> " + of(to);
    }
    int[] one = from.codePoints().toArray();
    int[] other = to.codePoints().toArray();
    if (Math.max(one.length, other.length) <= LONGEST) {
      return of(from) + " -> " + of(to);
    }
    int start = Math.max(0, Arrays.mismatch(one, other));
    int end = 0;
    while (start + end < Math.min(one.length, other.length)
        && one[one.length - 1 - end] == other[other.length - 1 - end]) {
      end++;
    }
    return part(one, start, end) + " -> " + part(other, start, end);
  }

  /** Returns a value on its own. */
  static String of(@Nullable String value) {
    return value == null ? "(none)" : part(value.codePoints().toArray(), 0, 0);
  }

  /** Returns the name of a variable or label; those of Traefik are long, and must stay whole. */
  static String name(String key) {
    return key.length() > 3 * LONGEST || needsQuotes(key) ? of(key) : key;
  }

  private static String part(int[] value, int sameAtStart, int sameAtEnd) {
    int start = sameAtStart > CONTEXT + GAP.length() ? sameAtStart - CONTEXT : 0;
    int end = value.length - (sameAtEnd > CONTEXT + GAP.length() ? sameAtEnd - CONTEXT : 0);
    int half = LONGEST / 2;
    String middle =
        end - start <= LONGEST + GAP.length()
            ? new String(value, start, end - start)
            : new String(value, start, half) + GAP + new String(value, end - half, half);
    String text = (start > 0 ? GAP : "") + middle + (end < value.length ? GAP : "");
    return needsQuotes(text) ? PlainText.quoted(text) : text;
  }

  /** Quotes show where a value ends, if it has blanks around it or could pass for a summary. */
  private static boolean needsQuotes(String text) {
    return text.isEmpty()
        || !text.strip().equals(text)
        || !PlainText.line(text).equals(text)
        || text.contains(", ")
        || text.contains(" -> ")
        || text.equals("(none)");
  }
}
