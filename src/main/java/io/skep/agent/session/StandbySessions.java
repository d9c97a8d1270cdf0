package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The idle sessions that an agent of a large swarm keeps with the follower managers. After a
 * failover the agent continues in one of them, so that the new leader is not hit by thousands of
 * handshakes. Not thread-safe.
 */
final class StandbySessions {
  /** Managers by attempt number. It is negative, to differ from attempts to reach the leader. */
  private final Map<Long, String> connecting = new HashMap<>();

  private final Map<String, ActorRef<DispatcherMessage>> open = new HashMap<>();
  private long attempt;

  /** Keeps sessions with exactly these managers; the callback takes address and attempt. */
  void reconcile(Collection<String> managers, ObjLongConsumer<String> connect) {
    connecting.values().retainAll(managers);
    for (String manager : Set.copyOf(open.keySet())) {
      if (!managers.contains(manager)) {
        take(manager).ifPresent(session -> session.tell(new LinkEvent.End("no longer needed")));
      }
    }
    for (String manager : managers) {
      if (!open.containsKey(manager) && !connecting.containsValue(manager)) {
        connecting.put(--attempt, manager);
        connect.accept(manager, attempt);
      }
    }
  }

  /** Removes a pending attempt and returns its manager; empty if it is no longer pending. */
  Optional<String> finishAttempt(long number) {
    return Optional.ofNullable(connecting.remove(number));
  }

  void add(String manager, ActorRef<DispatcherMessage> session) {
    open.put(manager, session);
  }

  /** Removes a session that has ended; returns whether it was a standby session. */
  boolean remove(ActorRef<DispatcherMessage> session) {
    return open.values().remove(session);
  }

  boolean has(String manager) {
    return open.containsKey(manager);
  }

  /** Removes and returns the session with a manager, and abandons any pending attempt. */
  Optional<ActorRef<DispatcherMessage>> take(String manager) {
    connecting.values().remove(manager);
    return Optional.ofNullable(open.remove(manager));
  }
}
