package io.skep.automation.runtime;

import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import java.io.IOException;

/** Measures the load of services for the autoscaler. Thread-safe. */
@FunctionalInterface
public interface LoadSource {
  /** Blocks. Instead of guessing a load, throws {@link IOException} with a message for the user. */
  Load measure(LoadRequest request) throws IOException, InterruptedException;
}
