package io.skep.automation.runtime;

import io.skep.automation.DigestAnswer;
import io.skep.automation.DigestQuestion;

/** Looks up the digests of image tags in registries. Thread-safe. */
@FunctionalInterface
public interface DigestSource {
  /** Blocks until the lookup is done or interrupted. */
  DigestAnswer digest(DigestQuestion question) throws InterruptedException;
}
