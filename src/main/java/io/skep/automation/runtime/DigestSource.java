package io.skep.automation.runtime;

import io.skep.automation.DigestRequest;
import io.skep.automation.DigestResponse;

/** Looks up the digests of image tags in registries. Thread-safe. */
@FunctionalInterface
public interface DigestSource {
  /** Blocks until the lookup is done or interrupted. */
  DigestResponse digest(DigestRequest request) throws InterruptedException;
}
