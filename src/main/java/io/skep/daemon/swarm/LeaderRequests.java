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

/** Sends requests to the leader, which any manager can name. The methods block. */
record LeaderRequests(ControlClient client) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRequests.class);

  /** How long one manager may take to answer. */
  static final Duration ASKING = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Sorts the addresses, starting with the leader's, if the managers know it. */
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

  /** A request to one manager, by its control address. */
  interface ManagerRequest<T> {
    CompletionStage<T> ask(InetSocketAddress manager);
  }

  /**
   * Returns the first answer that one of these managers gives.
   *
   * @throws ControlException if none gives any, or one gives a reason that holds for all
   */
  <T> T first(List<String> managers, ManagerRequest<T> question, Duration limit)
      throws InterruptedException {
    ControlException last = new ControlException(503, "no manager is known");
    boolean heard = false; // a reason other than that a manager does not lead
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
          throw last; // from the leader; other managers cannot answer this
        }
      } catch (TimeoutException e) {
        last = new ControlException(503, manager + ": no answer within " + limit);
      }
    }
    throw last;
  }

  /** One round of asking all managers. */
  interface Attempt<T> {
    T make() throws InterruptedException;
  }

  /** Repeats an attempt that finds no leader, for some time. */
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
