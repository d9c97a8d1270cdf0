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
  /** A manager at a former address does not refuse a connection, but stays silent. */
  private static final Duration ANSWER = Duration.ofSeconds(6);

  /** The leader takes that long to tell a session that has died from one that answers. */
  private static final Duration DECISION = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** What the managers say about a node's addresses. */
  sealed interface Answer {}

  /** The leader at this address has them. */
  record Recorded(String leader) implements Answer {}

  /** The leader at this address has others, and would accept these. */
  record Outdated(String leader) implements Answer {}

  /** Another host is this node; {@code isFinal} is false while that one may be dead. */
  record Refused(String message, boolean isFinal) implements Answer {}

  /** No leader has answered; these managers are of releases that cannot be asked. */
  record Unanswered(List<String> older) implements Answer {}

  /** Asks all these managers at once, and returns the answer of the one that leads. */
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

  /** Like {@link #check}, but waits for a limited time until a refusal is final or withdrawn. */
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

  /**
   * Has the leader, which is one of these managers, record the addresses.
   *
   * @throws ControlException if it does not
   */
  void send(Moved addresses, List<String> managers) throws InterruptedException {
    new LeaderRequests(client)
        .first(
            managers,
            to -> client.post(to, AddressChangeRoute.ADDRESS, addresses, Noted.class),
            LeaderRequests.ASKING);
  }
}
