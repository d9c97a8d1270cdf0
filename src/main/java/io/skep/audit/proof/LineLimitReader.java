package io.skep.audit.proof;

import java.io.IOException;
import java.io.Reader;

/** A reader that fails on overlong lines, since a small gzip file can hold a line of any length. */
final class LineLimitReader extends Reader {
  /** In characters. No journal stores an event above 16 MiB, which base64 makes a third longer. */
  static final int MAX_LINE_LENGTH = 24 << 20;

  private final Reader in;
  private long lineLength;

  static final class ExceededException extends IOException {
    private ExceededException() {
      super("a line is too long (expected: <= " + MAX_LINE_LENGTH + " characters)");
    }
  }

  LineLimitReader(Reader in) {
    this.in = in;
  }

  @Override
  public int read(char[] buffer, int offset, int maxChars) throws IOException {
    int read = in.read(buffer, offset, maxChars);
    for (int at = offset; at < offset + read; at++) {
      lineLength = buffer[at] == '\n' ? 0 : lineLength + 1;
      if (lineLength > MAX_LINE_LENGTH) {
        throw new ExceededException();
      }
    }
    return read;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
