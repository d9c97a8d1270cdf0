package io.skep.automation.runtime;

import io.skep.automation.DigestAnswer;
import io.skep.automation.DigestQuestion;

/** Finds the digests of tags. Thread-safe. */
@FunctionalInterface
public interface DigestSource {
  /** Finds one. Blocks until it is done or interrupted. */
  DigestAnswer digest(DigestQuestion question) throws InterruptedException;
}
