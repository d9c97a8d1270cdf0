package io.skep.automation;

import java.time.Duration;

/** The answer to a {@link DigestQuestion}. Equal causes must have equal reasons. */
public sealed interface DigestAnswer {
  /** The tag has this digest, such as {@code sha256:…}. */
  record Found(String digest) implements DigestAnswer {}

  /** The registry fails or does not know the tag, and would tell the engine the same. */
  record Failed(String reason) implements DigestAnswer {}

  /** The registry does not accept the login, or wants one. */
  record Refused(String reason) implements DigestAnswer {}

  /**
   * The registry wants fewer requests.
   *
   * @param retryAfter how long it wants none; zero if it does not say
   */
  record Throttled(String reason, Duration retryAfter) implements DigestAnswer {}

  /** A HEAD request cannot tell the digest, but the engine may be able to. */
  record NeedsEngine(String reason) implements DigestAnswer {}
}
