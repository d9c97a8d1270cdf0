package io.skep.leader;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** Connects the leader's dispatcher, which assigns tasks, to the agents of all nodes. */
public interface Agents {
  /** Called when this node becomes the leader; agents must register with the dispatcher. */
  void onLeadership(ActorRef<DispatcherMessage> dispatcher);

  default void broadcastClockSkew(List<Frame.Clock> clocks) {}

  default void onLeadershipLost() {}
}
