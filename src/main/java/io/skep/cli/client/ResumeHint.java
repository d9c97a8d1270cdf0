package io.skep.cli.client;

import io.skep.external.process.ExitHooks;
import java.io.PrintWriter;
import java.util.concurrent.atomic.AtomicBoolean;

/** Prints how to resume a command if a signal, such as Ctrl-C, ends the process before close(). */
public final class ResumeHint implements AutoCloseable {
  private final AtomicBoolean isOpen = new AtomicBoolean(true);

  public ResumeHint(PrintWriter out) {
    ExitHooks.add(() -> printIfOpen(out));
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
