package io.skep.daemon.swarm;

import io.skep.api.control.AddressChangeRoute;
import io.skep.api.control.AddressChangeRoute.Checked;
import io.skep.api.control.AddressChangeRoute.Moved;
import io.skep.api.control.AddressChangeRoute.Noted;
import io.skep.model.Failures;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports a node's addresses to the leader; {@link Noted} is the empty reply. Methods block. */
record AddressReport(ControlClient client) {
  /** Needed because a manager's old address may drop connections instead of refusing them. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(6);

  /** How long the leader may need to find out whether another host with this node's ID is alive. */
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** The managers' response to a {@link Moved} request, which has a node's current addresses. */
  sealed interface Response {}

  /** The leader, at the given address, already has the node's addresses. */
  record Recorded(String leader) implements Response {}

  /** The leader, at the given address, has other addresses, and would accept the new ones. */
  record Outdated(String leader) implements Response {}

  /** Another host uses this node's ID; not final until the leader knows that it is alive. */
  record Refused(String message, boolean isFinal) implements Response {}

  /** No leader responded; {@code oldManagers} are the managers too old to support the check. */
  record Unanswered(List<String> oldManagers) implements Response {}

  /** Queries all the managers in parallel, and returns the leader's response. */
  Response check(Moved addresses, List<String> managers) throws InterruptedException {
    BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    for (String manager : managers) {
      var _ =
          client
              .post(
                  ControlClient.address(manager),
                  AddressChangeRoute.CHECK_PATH,
                  addresses,
                  Checked.class)
              .whenComplete(
                  (checked, failure) -> responses.add(toResponse(manager, checked, failure)));
    }
    List<String> oldManagers = new ArrayList<>();
    long deadline = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
    for (int i = 0; i < managers.size(); i++) {
      Response response = responses.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (response instanceof Unanswered unanswered) {
        oldManagers.addAll(unanswered.oldManagers());
      } else if (response != null) {
        return response;
      }
    }
    return new Unanswered(oldManagers);
  }

  private static Response toResponse(
      String manager, @Nullable Checked checked, @Nullable Throwable failure) {
    if (checked != null) {
      return checked.recorded() ? new Recorded(manager) : new Outdated(manager);
    }
    Throwable cause = failure == null ? null : Failures.unwrap(failure);
    if (!(cause instanceof ControlException refusal)) {
      return new Unanswered(List.of());
    }
    return switch (refusal.status()) {
      case AddressChangeRoute.DUPLICATE -> new Refused(String.valueOf(refusal.getMessage()), true);
      case AddressChangeRoute.UNDECIDED -> new Refused(String.valueOf(refusal.getMessage()), false);
      case 404 -> new Unanswered(List.of(manager));
      default -> new Unanswered(List.of());
    };
  }

  /** Like {@link #check}, but retries for a limited time while a refusal is not final. */
  Response checkUntilFinal(Moved addresses, List<String> managers) throws InterruptedException {
    long deadline = System.nanoTime() + DECISION_TIMEOUT.toNanos();
    Response response = check(addresses, managers);
    while (response instanceof Refused refused
        && !refused.isFinal()
        && System.nanoTime() - deadline < 0) {
      Thread.sleep(RETRY_DELAY);
      response = check(addresses, managers);
    }
    return response;
  }

  /** Sends the addresses to the leader; throws {@link ControlException} if not recorded. */
  void send(Moved addresses, List<String> managers) throws InterruptedException {
    new LeaderRequests(client)
        .firstResponse(
            managers,
            to -> client.post(to, AddressChangeRoute.ADDRESS_PATH, addresses, Noted.class),
            LeaderRequests.REQUEST_TIMEOUT);
  }
}
