package io.skep.transport;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.http.javadsl.settings.ConnectionPoolSettings;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Translates {@link ControlSettings} to the settings of Pekko HTTP. */
final class Timeouts {
  private static final Duration BACKOFF = Duration.ofMillis(100);
  static final int MAX_CONNECTIONS = 8;
  static final int MAX_OPEN_REQUESTS = 1024;

  private Timeouts() {}

  /** Sets no request timeout, because streams have no end. Clients apply their own timeout. */
  static ServerSettings.Timeouts of(ServerSettings.Timeouts defaults, ControlSettings settings) {
    return defaults
        .withIdleTimeout(
            scala.concurrent.duration.Duration.create(
                settings.idleTimeout().toMillis(), TimeUnit.MILLISECONDS))
        .withRequestTimeout(scala.concurrent.duration.Duration.Inf());
  }

  static ClientConnectionSettings client(
      ClassicActorSystemProvider system, ControlSettings settings) {
    return ClientConnectionSettings.create(system.classicSystem())
        .withConnectingTimeout(settings.connectTimeout())
        .withIdleTimeout(settings.idleTimeout());
  }

  /** Backs off briefly, to reach a restarted peer soon. No retries: calls may not be idempotent. */
  static ConnectionPoolSettings pool(ClassicActorSystemProvider system, ControlSettings settings) {
    return ConnectionPoolSettings.create(system.classicSystem())
        .withMaxRetries(0)
        .withMaxConnections(MAX_CONNECTIONS)
        .withMaxOpenRequests(MAX_OPEN_REQUESTS)
        .withBaseConnectionBackoff(BACKOFF)
        .withMaxConnectionBackoff(BACKOFF)
        .withConnectionSettings(client(system, settings));
  }
}
