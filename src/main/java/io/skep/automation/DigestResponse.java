package io.skep.automation;

import java.time.Duration;

/**
 * The result of looking up an image tag's digest in a registry. The same cause must always give the
 * same reason text, because a problem is logged once per distinct text.
 */
public sealed interface DigestResponse {
  /** The tag has this digest, such as {@code sha256:…}. */
  record Found(String digest) implements DigestResponse {}

  /** The registry fails or does not know the tag; a retry through Docker Engine would not help. */
  record Failed(String reason) implements DigestResponse {}

  /** The registry rejects the credentials, or requires some. */
  record Refused(String reason) implements DigestResponse {}

  /** The registry limits the request rate. {@code retryAfter} is zero if it names no delay. */
  record Throttled(String reason, Duration retryAfter) implements DigestResponse {}

  /** A HEAD request did not yield the digest, but Docker Engine may be able to fetch it. */
  record NeedsEngine(String reason) implements DigestResponse {}
}
