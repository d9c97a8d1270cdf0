package io.skep.transport;

import java.time.Duration;

/**
 * Limits of the control port, for clients and servers.
 *
 * @param requestTimeout for requests that do not stream
 * @param connectTimeout for TCP and TLS together
 * @param idleTimeout after which a connection without traffic is closed; streams and sessions must
 *     send something more often
 * @param maxBody the largest request or response that is read as a whole, in bytes
 * @param maxConnections the maximum number of open connections of the server
 */
public record ControlSettings(
    Duration requestTimeout,
    Duration connectTimeout,
    Duration idleTimeout,
    long maxBody,
    int maxConnections) {
  public ControlSettings withMaxBody(long bytes) {
    return new ControlSettings(requestTimeout, connectTimeout, idleTimeout, bytes, maxConnections);
  }
}
