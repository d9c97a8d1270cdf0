package io.skep.cli.output;

import java.io.PrintWriter;
import java.util.Locale;

/** A progress line that is redrawn in place and erased at the end. Shown only on a terminal. */
public final class ProgressLine implements AutoCloseable {
  private static final long PAUSE_NANOS = 200_000_000;
  private static final String EMPTY = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean isShown;
  private long last = System.nanoTime();

  public ProgressLine(PrintWriter err) {
    this.err = Terminal.raw(err);
    this.isShown = Terminal.isAttached();
  }

  /** Shows progress such as "replayed 5 of 10 events". The total must be at least 1. */
  public void events(String done, long events, long all) {
    show("%s %,d of %,d events".formatted(done, events, all), (int) (100 * events / all));
  }

  /** Shows a percentage, at most five times a second. */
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

  public void clear() {
    if (isShown) {
      err.print(EMPTY);
      err.flush();
    }
  }
}
