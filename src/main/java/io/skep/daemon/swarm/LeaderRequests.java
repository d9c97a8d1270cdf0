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
  static final Duration ASKING = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Returns the given and any other known manager addresses, the leader's first if known. */
  List<String> leadersFirst(List<String> managers) throws InterruptedException {
    Set<String> all = new LinkedHashSet<>();
    try {
      ManagerAddress[] known =
          first(
              managers,
              to -> client.get(to, "/control/v1/managers", ManagerAddress[].class),
              ASKING);
      for (ManagerAddress each : known) {
        if (each.leader()) {
          all.add(each.address());
        }
      }
      for (ManagerAddress each : known) {
        all.add(each.address());
      }
    } catch (ControlException nobodyTells) {
      LOG.info("no manager returned the leader's address: {}", nobodyTells.getMessage());
    }
    all.addAll(managers);
    return new ArrayList<>(all);
  }

  interface ManagerRequest<T> {
    CompletionStage<T> ask(InetSocketAddress manager);
  }

  /**
   * Sends the request to each manager in turn, and returns the first successful response.
   *
   * @throws ControlException if all fail, or one fails with an error that would apply to all
   */
  <T> T first(List<String> managers, ManagerRequest<T> question, Duration limit)
      throws InterruptedException {
    ControlException last = new ControlException(503, "no manager is known");
    boolean heard = false; // any error other than "not the leader"
    for (String manager : managers) {
      try {
        return question
            .ask(ControlClient.address(manager))
            .toCompletableFuture()
            .get(limit.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | CompletionException e) {
        Throwable cause = e.getCause();
        ControlException said =
            cause instanceof ControlException refused
                ? refused
                : new ControlException(503, manager + ": " + cause);
        last = said.status() == ForwardedRequest.NOT_HERE && heard ? last : said;
        heard |= said.status() != ForwardedRequest.NOT_HERE;
        if (isFinal(last.status())) {
          throw last; // from the leader, so other managers cannot help
        }
      } catch (TimeoutException e) {
        last = new ControlException(503, manager + ": no answer within " + limit);
      }
    }
    throw last;
  }

  interface Attempt<T> {
    T make() throws InterruptedException;
  }

  /** Retries an attempt while it fails because there is no leader, until the timeout. */
  static <T> T duringElection(Attempt<T> attempt, Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      try {
        return attempt.make();
      } catch (ControlException e) {
        if (e.status() != ForwardedRequest.NOT_HERE || System.nanoTime() - end >= 0) {
          throw e;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private static boolean isFinal(int status) {
    return status == ManagerPromotion.NOT_REACHED || status == 400 || status == 404;
  }
}
