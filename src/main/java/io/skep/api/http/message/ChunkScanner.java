package io.skep.api.http.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Finds the end of a chunked body that arrives incrementally. Bodies are forwarded unchanged, so
 * the scanner accepts only the strict grammar of RFC 9112, section 7.1, on which all parsers agree.
 */
final class ChunkScanner {

  /** The scanner's state, with a description of the expected input for error messages. */
  private enum At {
    SIZE_START("a chunk length"),
    SIZE("a chunk length, a semicolon or CRLF"),
    AFTER_SIZE("a semicolon or CRLF after the chunk length"),
    EXTENSION("a chunk extension or CRLF"),
    DATA("data"),
    DATA_END("CRLF after the data of a chunk"),
    TRAILER_START("a trailer or CRLF"),
    TRAILER_NAME("the name of a trailer, and a colon"),
    TRAILER_VALUE("the value of a trailer, and CRLF"),
    LINE_FEED("LF after CR"),
    DONE("nothing");

    private final String expected;

    At(String expected) {
      this.expected = expected;
    }
  }

  private static final int LONGEST_LINE = 8192;

  private At at = At.SIZE_START;
  private At nextLine = At.SIZE_START;
  private long left;
  private int lineLength;
  private int trailers;

  boolean isDone() {
    return at == At.DONE;
  }

  /**
   * Moves the buffer's position past the bytes that belong to the body.
   *
   * @param data receives the contents of the chunks, without their size lines
   */
  void advance(ByteBuffer buffer, ByteOutput data) throws IOException {
    while (buffer.hasRemaining() && at != At.DONE) {
      if (at == At.DATA) {
        int taken = (int) Math.min(left, buffer.remaining());
        data.write(buffer.slice(buffer.position(), taken));
        buffer.position(buffer.position() + taken);
        left -= taken;
        at = left == 0 ? At.DATA_END : At.DATA;
      } else {
        at = step(Byte.toUnsignedInt(buffer.get()));
      }
    }
  }

  private At step(int next) throws MalformedMessageException {
    if (++lineLength > LONGEST_LINE) {
      throw new MalformedMessageException("a line of a chunked body is longer than 8 KiB");
    }
    return switch (at) {
      case SIZE_START -> digit(next);
      case SIZE -> HexFormat.isHexDigit(next) ? digit(next) : afterSize(next);
      case AFTER_SIZE -> afterSize(next);
      case EXTENSION -> Syntax.isText(next) ? at : endLine(next, afterSizeLine());
      case DATA_END -> endLine(next, At.SIZE_START);
      case TRAILER_START -> Syntax.isToken(next) ? trailer() : endLine(next, At.DONE);
      case TRAILER_NAME -> Syntax.isToken(next) ? at : expect(next == ':', next, At.TRAILER_VALUE);
      case TRAILER_VALUE -> Syntax.isText(next) ? at : endLine(next, At.TRAILER_START);
      case LINE_FEED -> {
        lineLength = 0;
        yield expect(next == '\n', next, nextLine);
      }
      case DATA, DONE -> throw new IllegalStateException("at: " + at);
    };
  }

  private At digit(int next) throws MalformedMessageException {
    At then = expect(HexFormat.isHexDigit(next), next, At.SIZE);
    if (left > Long.MAX_VALUE >> 8) {
      throw new MalformedMessageException("chunk length too large");
    }
    left = left * 16 + HexFormat.fromHexDigit(next);
    return then;
  }

  private At afterSize(int next) throws MalformedMessageException {
    return switch (next) {
      case ' ', '\t' -> At.AFTER_SIZE;
      case ';' -> At.EXTENSION;
      default -> endLine(next, afterSizeLine());
    };
  }

  private At afterSizeLine() {
    return left == 0 ? At.TRAILER_START : At.DATA;
  }

  private At trailer() throws MalformedMessageException {
    if (++trailers > MessageInput.MOST_HEADERS) {
      throw new MalformedMessageException(
          "a chunked body has more than " + MessageInput.MOST_HEADERS + " trailers");
    }
    return At.TRAILER_NAME;
  }

  private At endLine(int next, At then) throws MalformedMessageException {
    nextLine = then;
    return expect(next == '\r', next, At.LINE_FEED);
  }

  private At expect(boolean fits, int next, At then) throws MalformedMessageException {
    if (!fits) {
      throw new MalformedMessageException(
          "malformed chunked encoding: \"%s\" (expected: %s)"
              .formatted(Syntax.shown(Character.toString(next)), at.expected));
    }
    return then;
  }
}
