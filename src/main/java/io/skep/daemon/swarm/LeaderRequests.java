package io.skep.daemon.swarm;

import io.skep.api.control.ManagerPromotion;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ManagerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests to the leader by trying the managers in turn. The methods block. */
record LeaderRequests(ControlClient client) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRequests.class);
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  /** Returns the given and any other known manager addresses, the leader's first if known. */
  List<String> withLeaderFirst(List<String> managers) throws InterruptedException {
    Set<String> all = new LinkedHashSet<>();
    try {
      ManagerAddress[] known =
          firstResponse(
              managers,
              to -> client.get(to, "/control/v1/managers", ManagerAddress[].class),
              REQUEST_TIMEOUT);
      for (ManagerAddress each : known) {
        if (each.leader()) {
          all.add(each.address());
        }
      }
      for (ManagerAddress each : known) {
        all.add(each.address());
      }
    } catch (ControlException failure) {
      LOG.info("no manager returned the leader's address: {}", failure.getMessage());
    }
    all.addAll(managers);
    return new ArrayList<>(all);
  }

  interface ManagerRequest<T> {
    CompletionStage<T> send(InetSocketAddress manager);
  }

  /**
   * Sends the request to each manager in turn, and returns the first successful response. Throws
   * {@link ControlException} if all fail, or one fails with an error that would apply to all.
   */
  <T> T firstResponse(List<String> managers, ManagerRequest<T> request, Duration timeout)
      throws InterruptedException {
    ControlException lastError = new ControlException(503, "no manager is known");
    boolean sawRealError = false; // any error other than "not the leader"
    for (String manager : managers) {
      try {
        return request
            .send(ControlClient.address(manager))
            .toCompletableFuture()
            .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | CompletionException e) {
        Throwable cause = e.getCause();
        ControlException error =
            cause instanceof ControlException refused
                ? refused
                : new ControlException(503, manager + ": " + cause);
        lastError =
            error.status() == ForwardedRequest.NOT_LEADER && sawRealError ? lastError : error;
        sawRealError |= error.status() != ForwardedRequest.NOT_LEADER;
        if (isFinal(lastError.status())) {
          throw lastError; // from the leader, so other managers cannot help
        }
      } catch (TimeoutException e) {
        lastError = new ControlException(503, manager + ": no answer within " + timeout);
      }
    }
    throw lastError;
  }

  interface Attempt<T> {
    T run() throws InterruptedException;
  }

  static <T> T retryDuringElection(Attempt<T> attempt, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        return attempt.run();
      } catch (ControlException e) {
        if (e.status() != ForwardedRequest.NOT_LEADER || System.nanoTime() - deadline >= 0) {
          throw e;
        }
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  /**
   * Whether the leader has rejected the request, or cannot reach a node that is to be a manager.
   */
  private static boolean isFinal(int status) {
    return status == ManagerPromotion.MANAGER_UNREACHABLE || status == 400 || status == 404;
  }
}
