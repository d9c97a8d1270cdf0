package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.internal.core.connection.ExponentialReconnectionPolicy;
import com.datastax.oss.driver.internal.core.session.throttling.ConcurrencyLimitingRequestThrottler;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the Cassandra driver, which the profiles of Pekko's plugin inherit.
 *
 * <p>All reads and writes use consistency level QUORUM over all datacenters. This cannot be
 * configured, since the correctness of the journal depends on it.
 */
final class DriverSettings {
  private static final String QUORUM = "QUORUM";
  private static final int MAX_CONCURRENT_REQUESTS = 900;
  private static final int MAX_QUEUED_REQUESTS = 200_000;
  private static final int MAX_NODES_PER_REMOTE_DC = 64;
  private static final List<String> PLUGIN_PROFILES =
      List.of(
          "pekko-persistence-cassandra-profile", "pekko-persistence-cassandra-snapshot-profile");

  private DriverSettings() {}

  static DriverConfigLoader of(CassandraConfig config) {
    var loader =
        DriverConfigLoader.programmaticBuilder()
            .withStringList(DefaultDriverOption.CONTACT_POINTS, config.contactPoints())
            // With early resolution, the driver would ignore names that cannot be resolved yet,
            // connect to 127.0.0.1 if none is left, and not notice when the address of a name
            // changes.
            .withBoolean(DefaultDriverOption.RESOLVE_CONTACT_POINTS, false)
            .withString(DefaultDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, config.datacenter())
            // Nodes of other datacenters are tried only after the local ones.
            .withInt(
                DefaultDriverOption.LOAD_BALANCING_DC_FAILOVER_MAX_NODES_PER_REMOTE_DC,
                MAX_NODES_PER_REMOTE_DC)
            .withString(DefaultDriverOption.SESSION_NAME, "skep")
            // NodeOutages logs connection errors instead, once per outage.
            .withBoolean(DefaultDriverOption.CONNECTION_WARN_INIT_ERROR, false)
            .withClass(
                DefaultDriverOption.RECONNECTION_POLICY_CLASS, ExponentialReconnectionPolicy.class)
            .withDuration(DefaultDriverOption.RECONNECTION_BASE_DELAY, Duration.ofMillis(250))
            .withDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY, Duration.ofSeconds(4))
            // An unresponsive node gets no more requests after this plus the driver's 5 s timeout.
            .withDuration(DefaultDriverOption.HEARTBEAT_INTERVAL, Duration.ofSeconds(5))
            .withClass(
                DefaultDriverOption.SPECULATIVE_EXECUTION_POLICY_CLASS,
                SpeculativeRequestPolicy.class)
            .withClass(DefaultDriverOption.RETRY_POLICY_CLASS, ReadRetryPolicy.class)
            // By default, closing a session takes two seconds, in which its threads do nothing.
            .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
            .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
            // The driver rounds the delay of a speculative request up to this tick.
            .withDuration(DefaultDriverOption.NETTY_TIMER_TICK_DURATION, Duration.ofMillis(25))
            // Preparing on all nodes would wait for a hung one; they prepare on demand instead.
            .withBoolean(DefaultDriverOption.PREPARE_ON_ALL_NODES, false)
            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, config.requestTimeout())
            .withString(DefaultDriverOption.REQUEST_CONSISTENCY, QUORUM)
            .withString(DefaultDriverOption.REQUEST_SERIAL_CONSISTENCY, "SERIAL")
            .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, true)
            .withClass(
                DefaultDriverOption.REQUEST_THROTTLER_CLASS,
                ConcurrencyLimitingRequestThrottler.class)
            .withInt(
                DefaultDriverOption.REQUEST_THROTTLER_MAX_CONCURRENT_REQUESTS,
                MAX_CONCURRENT_REQUESTS)
            .withInt(DefaultDriverOption.REQUEST_THROTTLER_MAX_QUEUE_SIZE, MAX_QUEUED_REQUESTS);
    for (var profile : PLUGIN_PROFILES) {
      loader
          .startProfile(profile)
          .withString(DefaultDriverOption.REQUEST_CONSISTENCY, QUORUM)
          .endProfile();
    }
    return loader.build();
  }
}
