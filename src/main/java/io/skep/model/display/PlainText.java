package io.skep.model.display;

import java.util.HexFormat;

/**
 * Escapes characters that could move a terminal's cursor, start a new line, or reorder text on
 * display. Uses JSON's escapes, so JSON keeps its meaning and escaping twice changes nothing.
 */
public final class PlainText {
  private PlainText() {}

  /** Escapes the text, so that it is a single line. */
  public static String line(String text) {
    return escaped(text, false);
  }

  /** Escapes the text, but keeps line feeds and tabs. */
  public static String lines(String text) {
    return escaped(text, true);
  }

  public static String quoted(String text) {
    return '"' + line(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }

  /** Returns at most this many characters; the last one is an ellipsis if the text is longer. */
  public static String shortened(String text, int length) {
    return text.codePointCount(0, text.length()) <= length
        ? text
        : text.substring(0, text.offsetByCodePoints(0, length - 1)) + "…";
  }

  private static String escaped(String text, boolean keepsLayout) {
    if (text.chars().noneMatch(PlainText::needsEscape)) {
      return text;
    }
    StringBuilder plain = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (!needsEscape(each) || (keepsLayout && (each == '\n' || each == '\t'))) {
        plain.append(each);
      } else {
        plain.append(
            switch (each) {
              case '\n' -> "\\n";
              case '\r' -> "\\r";
              case '\t' -> "\\t";
              default -> "\\u" + HexFormat.of().toHexDigits(each);
            });
      }
    }
    return plain.toString();
  }

  /** Excludes the joiners U+200C and U+200D, because Persian words and emoji need them. */
  private static boolean needsEscape(int character) {
    // Control characters, then bidirectional marks, separators and zero-width characters.
    return Character.isISOControl(character)
        || character == 0x061c
        || character == 0x200b
        || character == 0x200e
        || character == 0x200f
        || (character >= 0x2028 && character <= 0x202e)
        || (character >= 0x2060 && character <= 0x206f)
        || character == 0xfeff;
  }
}
