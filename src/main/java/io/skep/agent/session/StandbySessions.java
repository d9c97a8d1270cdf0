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
 * The sessions that an agent of a large swarm keeps with the managers that do not lead. After a
 * failover it goes on in one of them, so that thousands of handshakes do not meet a new leader. Not
 * thread-safe; used by one actor only.
 */
final class StandbySessions {
  /** By the number of the attempt, which is negative to differ from those of the link. */
  private final Map<Long, String> calling = new HashMap<>();

  private final Map<String, ActorRef<DispatcherMessage>> open = new HashMap<>();
  private long attempt;

  /**
   * Ends the sessions with other managers than these, and calls those that have none.
   *
   * @param call gets an address and the number of the attempt
   */
  void keepWith(Collection<String> managers, ObjLongConsumer<String> call) {
    calling.values().retainAll(managers);
    for (String manager : Set.copyOf(open.keySet())) {
      if (!managers.contains(manager)) {
        take(manager).ifPresent(session -> session.tell(new LinkEvent.End("no longer needed")));
      }
    }
    for (String manager : managers) {
      if (!open.containsKey(manager) && !calling.containsValue(manager)) {
        calling.put(--attempt, manager);
        call.accept(manager, attempt);
      }
    }
  }

  /** Ends an attempt, and returns its manager; empty if it is not one of those still wanted. */
  Optional<String> settle(long number) {
    return Optional.ofNullable(calling.remove(number));
  }

  void opened(String manager, ActorRef<DispatcherMessage> session) {
    open.put(manager, session);
  }

  /** Forgets a session; returns whether it was one of these. */
  boolean ended(ActorRef<DispatcherMessage> session) {
    return open.values().remove(session);
  }

  boolean has(String manager) {
    return open.containsKey(manager);
  }

  /** Hands over the session with a manager, and gives up a call to it. */
  Optional<ActorRef<DispatcherMessage>> take(String manager) {
    calling.values().remove(manager);
    return Optional.ofNullable(open.remove(manager));
  }
}
