package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases assignments only after the term of their leader has been written to disk, and rejects
 * those of older terms. So a deposed leader is not obeyed even after this node has restarted. If
 * the disk refuses the term, the assignments are released all the same, and the store writes it
 * later. Not thread-safe; used by the agent's actor only.
 */
final class AssignmentFence {
  private static final Logger LOG = LoggerFactory.getLogger(AssignmentFence.class);

  private final ActorContext<AgentMessage> context;
  private final EngineCalls calls;
  private final TaskStore store;
  private final List<Assignments> held = new ArrayList<>();
  private long term;
  private long refused = -1;
  private boolean writing;

  AssignmentFence(ActorContext<AgentMessage> context, EngineCalls calls, TaskStore store) {
    this.context = context;
    this.calls = calls;
    this.store = store;
  }

  /** Sets the term that was read from the store. */
  void begin(long stored) {
    term = stored;
  }

  /** Takes new assignments, and returns those that may be carried out now. */
  List<Assignments> take(Assignments order) {
    if (order.term() < term) {
      if (order.term() != refused) {
        refused = order.term();
        LOG.warn(
            "an order of term {} is not carried out: this node has obeyed term {}. A leader"
                + " that was deposed falls silent by itself; managers restored from a backup"
                + " must be begun anew by \"docker swarm init --force-new-cluster\"",
            order.term(),
            term);
      }
      return List.of();
    }
    if (order.term() == term && !writing) {
      return List.of(order);
    }
    held.add(order);
    keep(order.term());
    return List.of();
  }

  private void keep(long next) {
    if (!writing) {
      writing = true;
      context.pipeToSelf(
          calls.free(
              () -> {
                store.writeTerm(next);
                return next;
              }),
          (done, why) -> new AgentEvent.TermKept(next, why));
    }
  }

  /** Handles the end of writing a term, and returns the assignments that waited for it. */
  List<Assignments> kept(AgentEvent.TermKept message) {
    writing = false;
    term = Math.max(term, message.term());
    List<Assignments> all = List.copyOf(held);
    held.clear();
    return all.stream().flatMap(order -> take(order).stream()).toList();
  }

  /** Discards waiting assignments, as another dispatcher takes over. */
  void reset() {
    held.clear();
  }
}
