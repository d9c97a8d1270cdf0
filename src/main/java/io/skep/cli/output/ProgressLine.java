package io.skep.cli.output;

import java.io.PrintWriter;
import java.util.Locale;

/** Shows on a terminal how far some work is, in a line that is replaced and removed at the end. */
public final class ProgressLine implements AutoCloseable {
  private static final long PAUSE_NANOS = 200_000_000;
  private static final String EMPTY = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean isShown;
  private long last = System.nanoTime();

  /** Creates a line that is shown only if the process runs on a terminal. */
  public ProgressLine(PrintWriter err) {
    this.err = Terminal.raw(err);
    this.isShown = Terminal.isAttached();
  }

  /**
   * Shows how many events are done, but not more than five times a second.
   *
   * @param done what was done with them
   * @param all how many there are, at least 1
   */
  public void events(String done, long events, long all) {
    show("%s %,d of %,d events".formatted(done, events, all), (int) (100 * events / all));
  }

  /** Shows the share that is done, but not more than five times a second. */
  public void show(String what, int percent) {
    long now = System.nanoTime();
    if (isShown && now - last > PAUSE_NANOS) {
      last = now;
      err.printf(Locale.ROOT, EMPTY + "%s: %d %%", what, percent);
      err.flush();
    }
  }

  @Override
  public void close() {
    clear();
  }

  /** Removes the line, so that other text can follow. */
  public void clear() {
    if (isShown) {
      err.print(EMPTY);
      err.flush();
    }
  }
}
