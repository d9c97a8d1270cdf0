package io.skep.cli.client;

import java.io.PrintWriter;
import java.util.concurrent.atomic.AtomicBoolean;

/** Prints how to resume a command if a signal, such as Ctrl-C, ends the process before close(). */
public final class ResumeHint implements AutoCloseable {
  private final AtomicBoolean isOpen = new AtomicBoolean(true);

  public ResumeHint(PrintWriter out) {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> printIfOpen(out)));
  }

  private void printIfOpen(PrintWriter out) {
    if (isOpen.get()) {
      out.println();
      out.println("Interrupted. Run this command again to go on.");
      out.flush();
    }
  }

  @Override
  public void close() {
    isOpen.set(false);
  }
}
