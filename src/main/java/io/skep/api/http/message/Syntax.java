package io.skep.api.http.message;

import java.util.HexFormat;
import java.util.function.IntPredicate;

/** The characters that RFC 9110 allows in an HTTP message. Strings hold one character per byte. */
final class Syntax {
  private static final int DELETE = 0x7f;
  private static final int QUOTED = 100;

  private Syntax() {}

  /** Whether a character may be in a method or in the name of a header. */
  static boolean isToken(int each) {
    return (each >= 'a' && each <= 'z')
        || (each >= 'A' && each <= 'Z')
        || (each >= '0' && each <= '9')
        || "-!#$%&'*+.^_`|~".indexOf(each) >= 0;
  }

  static boolean isToken(String text) {
    return !text.isEmpty() && all(text, Syntax::isToken);
  }

  /** Whether a character may be in a line: anything but a control character other than tab. */
  static boolean isText(int each) {
    return each == '\t' || (each >= ' ' && each != DELETE);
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
  static String shown(String sent) {
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < Math.min(sent.length(), QUOTED); at++) {
      char each = sent.charAt(at);
      text.append(
          each < ' ' || each >= DELETE ? "\\x" + HexFormat.of().toHexDigits((byte) each) : each);
    }
    return sent.length() > QUOTED ? text + "..." : text.toString();
  }
}
