package io.skep.leader;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** The leader's way to the agents of all nodes. */
public interface Agents {
  /** This node is the leader and runs this dispatcher. */
  void lead(ActorRef<DispatcherMessage> dispatcher);

  /** Tells all nodes which clocks are wrong. */
  default void wrongClocks(List<Frame.Clock> clocks) {}

  /** This node is no longer the leader. */
  default void follow() {}
}
