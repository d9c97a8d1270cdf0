package io.skep.daemon.manager;

import io.skep.leader.Agents;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Queues the leader's messages to the agents until this node can serve them. A manager may be
 * elected while it is still starting, and a new swarm must first store its own node.
 */
final class DeferredAgents implements Agents {
  private CompletionStage<Agents> queueTail;

  DeferredAgents(CompletionStage<Agents> ready) {
    this.queueTail = ready;
  }

  @Override
  public void onLeadership(ActorRef<DispatcherMessage> dispatcher) {
    enqueue(agents -> agents.onLeadership(dispatcher));
  }

  @Override
  public void broadcastClockSkew(List<Frame.Clock> clocks) {
    enqueue(agents -> agents.broadcastClockSkew(clocks));
  }

  @Override
  public void onLeadershipLost() {
    enqueue(Agents::onLeadershipLost);
  }

  private synchronized void enqueue(Consumer<Agents> message) {
    // Runs the message after the earlier ones; if it throws, the later ones still run.
    CompletionStage<Agents> previous = queueTail;
    queueTail =
        previous.thenAccept(message).handle((done, failure) -> previous).thenCompose(same -> same);
  }
}
