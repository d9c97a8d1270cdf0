package io.skep.cli.output;

import java.io.PrintWriter;
import java.util.Locale;

/** A progress line that is redrawn in place and erased at the end. Shown only on a terminal. */
public final class ProgressLine implements AutoCloseable {
  private static final long REDRAW_INTERVAL_NANOS = 200_000_000;
  private static final String ERASE_LINE = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean isEnabled;
  private long lastDrawNanos = System.nanoTime();

  public ProgressLine(PrintWriter err) {
    this.err = Terminal.raw(err);
    this.isEnabled = Terminal.isAttached();
  }

  /** Shows progress such as "replayed 5 of 10 events". The total must be at least 1. */
  public void showEvents(String verb, long events, long total) {
    show("%s %,d of %,d events".formatted(verb, events, total), (int) (100 * events / total));
  }

  public void show(String label, int percent) {
    long now = System.nanoTime();
    if (isEnabled && now - lastDrawNanos > REDRAW_INTERVAL_NANOS) {
      lastDrawNanos = now;
      err.printf(Locale.ROOT, ERASE_LINE + "%s: %d %%", label, percent);
      err.flush();
    }
  }

  @Override
  public void close() {
    clear();
  }

  public void clear() {
    if (isEnabled) {
      err.print(ERASE_LINE);
      err.flush();
    }
  }
}
