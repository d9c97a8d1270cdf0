package io.skep.api.http.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Finds the end of a chunked body that arrives incrementally. Bodies are forwarded unchanged, so
 * the scanner accepts only the strict grammar of RFC 9112, section 7.1, on which all parsers agree.
 */
final class ChunkScanner {

  private enum State {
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

    State(String expected) {
      this.expected = expected;
    }
  }

  private static final int MAX_LINE_BYTES = 8192;

  private State state = State.SIZE_START;
  private State stateAfterLine = State.SIZE_START;
  private long chunkBytesLeft;
  private int lineLength;
  private int trailers;

  boolean isDone() {
    return state == State.DONE;
  }

  /** Consumes the buffer's body bytes, and writes the chunks' contents to {@code data}. */
  void advance(ByteBuffer buffer, ByteOutput data) throws IOException {
    while (buffer.hasRemaining() && state != State.DONE) {
      if (state == State.DATA) {
        int taken = (int) Math.min(chunkBytesLeft, buffer.remaining());
        data.write(buffer.slice(buffer.position(), taken));
        buffer.position(buffer.position() + taken);
        chunkBytesLeft -= taken;
        state = chunkBytesLeft == 0 ? State.DATA_END : State.DATA;
      } else {
        state = step(Byte.toUnsignedInt(buffer.get()));
      }
    }
  }

  private State step(int next) throws MalformedMessageException {
    if (++lineLength > MAX_LINE_BYTES) {
      throw new MalformedMessageException("a line of a chunked body is longer than 8 KiB");
    }
    return switch (state) {
      case SIZE_START -> digit(next);
      case SIZE -> HexFormat.isHexDigit(next) ? digit(next) : afterSize(next);
      case AFTER_SIZE -> afterSize(next);
      case EXTENSION -> Syntax.isText(next) ? state : endLine(next, afterSizeLine());
      case DATA_END -> endLine(next, State.SIZE_START);
      case TRAILER_START -> Syntax.isToken(next) ? trailer() : endLine(next, State.DONE);
      case TRAILER_NAME ->
          Syntax.isToken(next) ? state : expect(next == ':', next, State.TRAILER_VALUE);
      case TRAILER_VALUE -> Syntax.isText(next) ? state : endLine(next, State.TRAILER_START);
      case LINE_FEED -> {
        lineLength = 0;
        yield expect(next == '\n', next, stateAfterLine);
      }
      case DATA, DONE -> throw new IllegalStateException("at: " + state);
    };
  }

  private State digit(int next) throws MalformedMessageException {
    State nextState = expect(HexFormat.isHexDigit(next), next, State.SIZE);
    if (chunkBytesLeft > Long.MAX_VALUE >> 8) {
      throw new MalformedMessageException("chunk length too large");
    }
    chunkBytesLeft = chunkBytesLeft * 16 + HexFormat.fromHexDigit(next);
    return nextState;
  }

  private State afterSize(int next) throws MalformedMessageException {
    return switch (next) {
      case ' ', '\t' -> State.AFTER_SIZE;
      case ';' -> State.EXTENSION;
      default -> endLine(next, afterSizeLine());
    };
  }

  private State afterSizeLine() {
    return chunkBytesLeft == 0 ? State.TRAILER_START : State.DATA;
  }

  private State trailer() throws MalformedMessageException {
    if (++trailers > MessageInput.MAX_HEADERS) {
      throw new MalformedMessageException(
          "a chunked body has more than " + MessageInput.MAX_HEADERS + " trailers");
    }
    return State.TRAILER_NAME;
  }

  private State endLine(int next, State nextState) throws MalformedMessageException {
    stateAfterLine = nextState;
    return expect(next == '\r', next, State.LINE_FEED);
  }

  private State expect(boolean valid, int next, State nextState) throws MalformedMessageException {
    if (!valid) {
      throw new MalformedMessageException(
          "malformed chunked encoding: \"%s\" (expected: %s)"
              .formatted(Syntax.quote(Character.toString(next)), state.expected));
    }
    return nextState;
  }
}
