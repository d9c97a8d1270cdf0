package io.skep.audit.proof;

import java.io.IOException;
import java.io.Reader;

/** A reader that fails on overlong lines, since a small gzip file can hold a line of any length. */
final class LineLimit extends Reader {
  /** In characters. No journal stores an event above 16 MiB, which base64 makes a third longer. */
  static final int LONGEST = 24 << 20;

  private final Reader in;
  private long length;

  static final class ExceededException extends IOException {
    private ExceededException() {
      super("a line is too long (expected: <= " + LONGEST + " characters)");
    }
  }

  LineLimit(Reader in) {
    this.in = in;
  }

  @Override
  public int read(char[] into, int from, int most) throws IOException {
    int read = in.read(into, from, most);
    for (int at = from; at < from + read; at++) {
      length = into[at] == '\n' ? 0 : length + 1;
      if (length > LONGEST) {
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
