package io.skep.model.display;

import java.util.HexFormat;

/**
 * Escapes the characters with which a text could move a terminal's cursor, begin a line of its own,
 * or be displayed in another order than it has. The escapes are those of JSON, so escaped JSON
 * means the same, and escaping twice changes nothing.
 */
public final class PlainText {
  private PlainText() {}

  /** Returns the text as a single line. */
  public static String line(String text) {
    return escaped(text, false);
  }

  /** Returns the text with its line feeds and tabs. */
  public static String lines(String text) {
    return escaped(text, true);
  }

  /** Returns the text escaped and in double quotes. */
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
    if (text.chars().noneMatch(PlainText::isActive)) {
      return text;
    }
    StringBuilder plain = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (!isActive(each) || (keepsLayout && (each == '\n' || each == '\t'))) {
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

  /** The joiners U+200C and U+200D are left, as Persian words and emoji are spelled with them. */
  private static boolean isActive(int character) {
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
