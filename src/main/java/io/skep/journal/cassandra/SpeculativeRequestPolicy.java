package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.specex.SpeculativeExecutionPolicy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to another Cassandra node if the first has not responded after a twentieth of the
 * request timeout, so that a hung or cut-off node causes little delay. The delay doubles each time,
 * which limits the extra load on a slow cluster. Applies only to idempotent requests.
 */
public final class SpeculativeRequestPolicy implements SpeculativeExecutionPolicy {
  static final long NEVER = -1;

  /** One more than a datacenter's usual replicas, so the last try goes to another datacenter. */
  private static final int MAX_EXECUTIONS = 4;

  private final Duration timeout;

  /** Called by the driver. */
  public SpeculativeRequestPolicy(DriverContext context, String profile) {
    this.timeout =
        context.getConfig().getProfile(profile).getDuration(DefaultDriverOption.REQUEST_TIMEOUT);
  }

  @Override
  public long nextExecution(
      Node node, @Nullable CqlIdentifier keyspace, Request request, int running) {
    return delayMillis(request, running, timeout);
  }

  /** How long to wait before trying another node, while {@code running} nodes have the request. */
  static long delayMillis(Request request, int running, Duration timeout) {
    if (running >= MAX_EXECUTIONS || mayChangeSchema(request)) {
      return NEVER;
    }
    // Serial reads of one row compete with each other, and take several round trips anyway.
    long firstDelay = timeout.toMillis() / (isSerial(request) ? 4 : 20);
    return Math.max(1, firstDelay) << (running - 1);
  }

  /** Two nodes that create the same table at once may give it different ids. */
  private static boolean mayChangeSchema(Request request) {
    return request instanceof SimpleStatement text && !text.getQuery().startsWith("SELECT");
  }

  private static boolean isSerial(Request request) {
    var level = request instanceof Statement<?> statement ? statement.getConsistencyLevel() : null;
    return level != null && level.isSerial();
  }

  @Override
  public void close() {}
}
