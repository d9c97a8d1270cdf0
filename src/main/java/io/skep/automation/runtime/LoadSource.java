package io.skep.automation.runtime;

import io.skep.automation.Load;
import io.skep.automation.LoadQuestion;
import java.io.IOException;

/** Measures the load of services. Thread-safe. */
@FunctionalInterface
public interface LoadSource {
  /**
   * Measures it. Blocks until it is done or interrupted.
   *
   * @throws IOException with words for the user, rather than guess
   */
  Load measure(LoadQuestion question) throws IOException, InterruptedException;
}
