package io.skep.cli.output;

import io.skep.model.display.PlainText;

/** Measures text in the columns of a terminal. */
final class Columns {
  private Columns() {}

  static String padded(String text, int width) {
    String line = PlainText.line(text);
    return line + " ".repeat(Math.max(0, width - width(line)));
  }

  /** Returns how many columns a text takes once it is escaped. */
  static int width(String text) {
    return PlainText.line(text).codePoints().map(Columns::width).sum();
  }

  private static int width(int character) {
    int type = Character.getType(character);
    if (type == Character.NON_SPACING_MARK
        || type == Character.ENCLOSING_MARK
        || type == Character.FORMAT) {
      return 0;
    }
    boolean isWide =
        Character.isIdeographic(character)
            || Character.isEmojiPresentation(character)
            || (character >= 0x3000 && character <= 0x33ff) // kana, and punctuation of CJK
            || (character >= 0xac00 && character <= 0xd7a3) // Hangul
            || (character >= 0xff01 && character <= 0xff60); // full-width forms
    return isWide ? 2 : 1;
  }
}
