package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.retry.RetryVerdict;
import com.datastax.oss.driver.api.core.servererrors.CoordinatorException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.internal.core.retry.DefaultRetryPolicy;

/**
 * Retries a read on another Cassandra node if the coordinator chose a replica that failed. The
 * driver's default policy would fail the read, although the other replicas form a quorum.
 */
public final class ReadRetryPolicy extends DefaultRetryPolicy {
  private static final int MAX_RETRIES = 2;

  /** Called by the driver. */
  public ReadRetryPolicy(DriverContext context, String profile) {
    super(context, profile);
  }

  @Override
  public RetryVerdict onReadTimeoutVerdict(
      Request request,
      ConsistencyLevel level,
      int required,
      int received,
      boolean hasData,
      int retries) {
    return retryOnNextNode(retries);
  }

  @Override
  public RetryVerdict onErrorResponseVerdict(
      Request request, CoordinatorException error, int retries) {
    return error instanceof ReadFailureException
        ? retryOnNextNode(retries)
        : super.onErrorResponseVerdict(request, error, retries);
  }

  private static RetryVerdict retryOnNextNode(int retries) {
    return retries < MAX_RETRIES ? RetryVerdict.RETRY_NEXT : RetryVerdict.RETHROW;
  }
}
