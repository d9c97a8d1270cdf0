package io.skep.audit.difference;

import io.skep.model.display.PlainText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Shortens long values for a one-line diff, keeping the part that differs. */
final class Excerpts {
  private static final int MAX_LENGTH = 72;
  private static final int CONTEXT_LENGTH = 16;
  private static final String ELLIPSIS = "...";

  private Excerpts() {}

  /** Returns {@code FROM -> TO}. Long values lose most of their common prefix and suffix. */
  static String change(@Nullable String from, @Nullable String to) {
    if (from == null || to == null) {
      return shorten(from) + " -> " + shorten(to);
    }
    int[] one = from.codePoints().toArray();
    int[] other = to.codePoints().toArray();
    if (Math.max(one.length, other.length) <= MAX_LENGTH) {
      return shorten(from) + " -> " + shorten(to);
    }
    int commonPrefix = Math.max(0, Arrays.mismatch(one, other));
    int commonSuffix = 0;
    while (commonPrefix + commonSuffix < Math.min(one.length, other.length)
        && one[one.length - 1 - commonSuffix] == other[other.length - 1 - commonSuffix]) {
      commonSuffix++;
    }
    return excerpt(one, commonPrefix, commonSuffix)
        + " -> "
        + excerpt(other, commonPrefix, commonSuffix);
  }

  /** Returns a single value, shortened in the middle if it is long. */
  static String shorten(@Nullable String value) {
    return value == null ? "(none)" : excerpt(value.codePoints().toArray(), 0, 0);
  }

  /** Formats a variable or label name. The limit is higher, so that Traefik's long labels fit. */
  static String name(String key) {
    return key.length() > 3 * MAX_LENGTH || needsQuotes(key) ? shorten(key) : key;
  }

  private static String excerpt(int[] value, int commonPrefix, int commonSuffix) {
    int start =
        commonPrefix > CONTEXT_LENGTH + ELLIPSIS.length() ? commonPrefix - CONTEXT_LENGTH : 0;
    int end =
        value.length
            - (commonSuffix > CONTEXT_LENGTH + ELLIPSIS.length()
                ? commonSuffix - CONTEXT_LENGTH
                : 0);
    int half = MAX_LENGTH / 2;
    String middle =
        end - start <= MAX_LENGTH + ELLIPSIS.length()
            ? new String(value, start, end - start)
            : new String(value, start, half) + ELLIPSIS + new String(value, end - half, half);
    String text = (start > 0 ? ELLIPSIS : "") + middle + (end < value.length ? ELLIPSIS : "");
    return needsQuotes(text) ? PlainText.quoted(text) : text;
  }

  /** Whether the text is ambiguous without quotes, for example if it contains a separator. */
  private static boolean needsQuotes(String text) {
    return text.isEmpty()
        || !text.strip().equals(text)
        || !PlainText.line(text).equals(text)
        || text.contains(", ")
        || text.contains(" -> ")
        || text.equals("(none)");
  }
}
