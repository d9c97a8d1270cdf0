package io.skep.api.http.message;

import java.util.HexFormat;
import java.util.function.IntPredicate;

/** The characters that RFC 9110 allows in an HTTP message. Strings hold one character per byte. */
final class Syntax {
  private static final int DEL = 0x7f;
  private static final int MAX_QUOTED_CHARS = 100;

  private Syntax() {}

  /** Whether a character may be in a method or in the name of a header. */
  static boolean isToken(int character) {
    return (character >= 'a' && character <= 'z')
        || (character >= 'A' && character <= 'Z')
        || (character >= '0' && character <= '9')
        || "-!#$%&'*+.^_`|~".indexOf(character) >= 0;
  }

  static boolean isToken(String text) {
    return !text.isEmpty() && all(text, Syntax::isToken);
  }

  /** Whether a character may be in a line: anything but a control character other than tab. */
  static boolean isText(int character) {
    return character == '\t' || (character >= ' ' && character != DEL);
  }

  static boolean isText(String text) {
    return all(text, Syntax::isText);
  }

  private static boolean all(String text, IntPredicate allowed) {
    for (int at = 0; at < text.length(); at++) {
      if (!allowed.test(text.charAt(at))) {
        return false;
      }
    }
    return true;
  }

  /** Escapes and truncates a peer's input for use in an error message. */
  static String quote(String sent) {
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < Math.min(sent.length(), MAX_QUOTED_CHARS); at++) {
      char character = sent.charAt(at);
      text.append(
          character < ' ' || character >= DEL
              ? "\\x" + HexFormat.of().toHexDigits((byte) character)
              : character);
    }
    return sent.length() > MAX_QUOTED_CHARS ? text + "..." : text.toString();
  }
}
