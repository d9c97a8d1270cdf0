package io.skep.leader;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** Connects the leader's dispatcher to the agents of all nodes. */
public interface Agents {
  /** Called when this node becomes the leader; agents must register with the dispatcher. */
  void lead(ActorRef<DispatcherMessage> dispatcher);

  /** Sends all nodes the list of nodes whose clocks are skewed. */
  default void broadcastWrongClocks(List<Frame.Clock> clocks) {}

  /** Called when this node stops being the leader. */
  default void follow() {}
}
