package io.skep.dispatcher;

import io.skep.protocol.AgentMessage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Limits how many agents register at a time, in order of arrival. Not thread-safe. */
final class RegistrationLimiter {
  private final int most;
  private final Set<ActorRef<AgentMessage>> waiting = new LinkedHashSet<>();
  private final Set<ActorRef<AgentMessage>> underWay = new LinkedHashSet<>();

  RegistrationLimiter(int most) {
    this.most = most;
  }

  void ask(ActorRef<AgentMessage> session) {
    waiting.add(session);
  }

  /** Removes a session that has registered, or has ended. */
  void done(ActorRef<AgentMessage> session) {
    waiting.remove(session);
    underWay.remove(session);
  }

  void clear() {
    waiting.clear();
    underWay.clear();
  }

  /** Admits waiting sessions up to the limit. */
  void admit(Consumer<ActorRef<AgentMessage>> admitted) {
    while (underWay.size() < most && !waiting.isEmpty()) {
      ActorRef<AgentMessage> next = waiting.iterator().next();
      waiting.remove(next);
      underWay.add(next);
      admitted.accept(next);
    }
  }
}
