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

/** Reports a node's addresses to the leader. The methods block. */
record AddressReport(ControlClient client) {
  /** Needed because a manager's old address may drop connections instead of refusing them. */
  private static final Duration ANSWER = Duration.ofSeconds(6);

  /** How long the leader may need to find out whether a session is dead or alive. */
  private static final Duration DECISION = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The managers' response about a node's addresses. */
  sealed interface Answer {}

  /** The leader, at the given address, already has the node's addresses. */
  record Recorded(String leader) implements Answer {}

  /** The leader, at the given address, has other addresses, and would accept the new ones. */
  record Outdated(String leader) implements Answer {}

  /** Another host has this node's identity; not final while that host may be dead. */
  record Refused(String message, boolean isFinal) implements Answer {}

  /** No leader responded; {@code older} are the managers too old to support the check. */
  record Unanswered(List<String> older) implements Answer {}

  /** Queries all the managers in parallel, and returns the leader's response. */
  Answer check(Moved addresses, List<String> managers) throws InterruptedException {
    BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    for (String manager : managers) {
      var _ =
          client
              .post(
                  ControlClient.address(manager),
                  AddressChangeRoute.CHECK,
                  addresses,
                  Checked.class)
              .whenComplete((checked, failure) -> answers.add(answer(manager, checked, failure)));
    }
    List<String> older = new ArrayList<>();
    long deadline = System.nanoTime() + ANSWER.toNanos();
    for (int i = 0; i < managers.size(); i++) {
      Answer answer = answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (answer instanceof Unanswered unanswered) {
        older.addAll(unanswered.older());
      } else if (answer != null) {
        return answer;
      }
    }
    return new Unanswered(older);
  }

  private static Answer answer(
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
  Answer decide(Moved addresses, List<String> managers) throws InterruptedException {
    long deadline = System.nanoTime() + DECISION.toNanos();
    Answer answer = check(addresses, managers);
    while (answer instanceof Refused refused
        && !refused.isFinal()
        && System.nanoTime() - deadline < 0) {
      Thread.sleep(PAUSE);
      answer = check(addresses, managers);
    }
    return answer;
  }

  /** Sends the addresses to the leader; throws {@link ControlException} if not recorded. */
  void send(Moved addresses, List<String> managers) throws InterruptedException {
    new LeaderRequests(client)
        .first(
            managers,
            to -> client.post(to, AddressChangeRoute.ADDRESS, addresses, Noted.class),
            LeaderRequests.ASKING);
  }
}
