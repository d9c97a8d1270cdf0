package io.skep.api.http.message;

import static io.skep.fuzz.Laws.require;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The grammar of RFC 9112 for what decides where a message ends. Parsers disagree on messages
 * outside it, so they must be refused. Lines of a head may end with a bare LF (section 2.2).
 */
final class StrictGrammar {
  private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]++";
  private static final String TEXT = "[\\t\\x20-\\x7e\\x80-\\xff]*+";
  private static final Pattern HEAD =
      Pattern.compile(
          "(?:\\r?\\n)*+%2$s\\r?\\n(?:%1$s:%2$s\\r?\\n)*+\\r?\\n".formatted(TOKEN, TEXT));
  private static final Pattern OLD =
      Pattern.compile("[\\r\\n]*+(?:HTTP/1\\.0 |[^\\n]* HTTP/1\\.0\\r?\\n)");
  private static final Pattern CODING = Pattern.compile("(?i)\\ntransfer-encoding:");
  private static final Pattern LENGTH = Pattern.compile("(?i)\\ncontent-length:([^\\n]*)");
  private static final Pattern SIZE =
      Pattern.compile("([0-9a-fA-F]++)[ \\t]*+(?:;" + TEXT + ")?\\r\\n");
  private static final Pattern TRAILERS =
      Pattern.compile("(?:" + TOKEN + ":" + TEXT + "\\r\\n)*+\\r\\n");

  private StrictGrammar() {}

  /**
   * Fails unless the text is exactly one message, whose end can be understood in one way only.
   *
   * @param hasBody false for a response whose status rules out a body
   */
  static void check(String message, boolean hasBody) {
    Matcher head = HEAD.matcher(message);
    require(head.lookingAt(), "a head has only names, values and line ends");
    if (!hasBody) {
      return;
    }
    long lengths =
        LENGTH
            .matcher(head.group())
            .results()
            .map(each -> each.group(1).strip())
            .distinct()
            .count();
    long codings = CODING.matcher(head.group()).results().count();
    require(lengths + codings <= 1, "a message has one length or one coding");
    if (codings == 1) {
      require(!OLD.matcher(message).lookingAt(), "HTTP/1.0 has no chunks");
      checkChunks(message, head.end());
    }
  }

  private static void checkChunks(String message, int start) {
    Matcher line = SIZE.matcher(message);
    int at = start;
    while (true) {
      require(line.region(at, message.length()).lookingAt(), "a chunk begins with size and CRLF");
      int size = Integer.parseInt(line.group(1), 16);
      if (size == 0) {
        break;
      }
      require(message.startsWith("\r\n", line.end() + size), "CRLF follows the data of a chunk");
      at = line.end() + size + 2;
    }
    require(
        TRAILERS.matcher(message).region(line.end(), message.length()).matches(),
        "only fields follow the last chunk");
  }
}
