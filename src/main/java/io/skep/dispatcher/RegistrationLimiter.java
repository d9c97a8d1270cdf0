package io.skep.dispatcher;

import io.skep.protocol.AgentMessage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Limits how many nodes' agents register at a time, in order of arrival. Not thread-safe. */
final class RegistrationLimiter {
  private final int maxConcurrent;
  private final Set<ActorRef<AgentMessage>> waiting = new LinkedHashSet<>();
  private final Set<ActorRef<AgentMessage>> inProgress = new LinkedHashSet<>();

  RegistrationLimiter(int maxConcurrent) {
    this.maxConcurrent = maxConcurrent;
  }

  void enqueue(ActorRef<AgentMessage> session) {
    waiting.add(session);
  }

  /** Removes a session that has registered, or has ended. */
  void remove(ActorRef<AgentMessage> session) {
    waiting.remove(session);
    inProgress.remove(session);
  }

  void clear() {
    waiting.clear();
    inProgress.clear();
  }

  void admitWaiting(Consumer<ActorRef<AgentMessage>> admitted) {
    while (inProgress.size() < maxConcurrent && !waiting.isEmpty()) {
      ActorRef<AgentMessage> next = waiting.iterator().next();
      waiting.remove(next);
      inProgress.add(next);
      admitted.accept(next);
    }
  }
}
