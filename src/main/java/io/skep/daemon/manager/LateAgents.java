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
final class LateAgents implements Agents {
  private CompletionStage<Agents> last;

  LateAgents(CompletionStage<Agents> ready) {
    this.last = ready;
  }

  @Override
  public void lead(ActorRef<DispatcherMessage> dispatcher) {
    inOrder(agents -> agents.lead(dispatcher));
  }

  @Override
  public void wrongClocks(List<Frame.Clock> clocks) {
    inOrder(agents -> agents.wrongClocks(clocks));
  }

  @Override
  public void follow() {
    inOrder(Agents::follow);
  }

  private synchronized void inOrder(Consumer<Agents> message) {
    CompletionStage<Agents> before = last;
    last = before.thenAccept(message).handle((done, failure) -> before).thenCompose(same -> same);
  }
}
