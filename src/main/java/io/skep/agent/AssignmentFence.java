package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.NetworkUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases assignments only after the term of their leader has been written to disk, and rejects
 * those of older terms. So a deposed leader is not obeyed even after this node has restarted. If
 * the disk refuses the term, the assignments are released all the same, and the store writes it
 * later. It also rejects those of a leader that has lost events; see {@link ObeyedLog}. Not
 * thread-safe; used by the agent's actor only.
 */
final class AssignmentFence {
  private static final Logger LOG = LoggerFactory.getLogger(AssignmentFence.class);

  private static final NodeCondition LEADER_BEHIND =
      NodeCondition.Type.LEADER_BEHIND.because(
          "The leader lacks changes that this node has carried out, as after a manager was put back"
              + " to a snapshot or a copy. The node leaves its containers as they are and takes no"
              + " orders. To go on from the leader's older state, which stops the tasks that it"
              + " does not know, run \"docker swarm init --force-new-cluster\" on the leader. See"
              + " \"A manager was put back\" in docs/reference/recovery.md first.");

  private final ActorContext<AgentMessage> context;
  private final EngineCalls calls;
  private final TaskStore store;
  private final List<Assignments> held = new ArrayList<>();
  private final List<NetworkUpdate> heldNetworks = new ArrayList<>();

  /** The highest term that was accepted. It counts at once, also while it is being written. */
  private long term;

  private long writtenTerm;
  private long refused = -1;
  private boolean writing;
  private ObeyedLog obeyed = ObeyedLog.NONE;
  private ObeyedLog stored = ObeyedLog.NONE;
  private boolean opensSession = true;
  private boolean hasOlderLeader;

  AssignmentFence(ActorContext<AgentMessage> context, EngineCalls calls, TaskStore store) {
    this.context = context;
    this.calls = calls;
    this.store = store;
  }

  /** Sets what was read from the store. */
  void begin(TaskStore.Contents contents) {
    term = contents.term();
    writtenTerm = term;
    obeyed = contents.obeyed();
    stored = obeyed;
  }

  /** The condition of a node that refuses the orders of its present leader. */
  Optional<NodeCondition> condition() {
    return obeyed.isLost() || hasOlderLeader ? Optional.of(LEADER_BEHIND) : Optional.empty();
  }

  /** Stores how far the log went, if that has changed. An older value only protects less. */
  void keepPosition() {
    if (!obeyed.equals(stored)) {
      ObeyedLog now = obeyed;
      stored = now;
      var _ =
          calls.free(
              () -> {
                store.writeObeyed(now);
                return now;
              });
    }
  }

  /** Takes new assignments, and returns those that may be carried out now. */
  List<Assignments> take(Assignments order) {
    if (order.term() < term) {
      hasOlderLeader = opensSession;
      if (order.term() != refused) {
        refused = order.term();
        LOG.warn(
            "an order of term {} is not carried out: this node has obeyed term {}",
            order.term(),
            term);
      }
      return List.of();
    }
    obeyed = obeyed.after(order.term(), order.position(), opensSession);
    opensSession = false;
    hasOlderLeader = false;
    if (obeyed.isLost()) {
      keepPosition();
      return List.of();
    }
    term = order.term();
    return afterItsTerm(order);
  }

  /** Takes an update of the networks; see {@link #releaseNetworks}. */
  void take(NetworkUpdate update) {
    heldNetworks.add(update);
  }

  /**
   * Returns the updates of the networks that may be applied now. They have no term, so they wait
   * for the first assignments of their session. Those of a leader that is not obeyed are dropped,
   * as they would cut off the containers that it does not know.
   */
  List<NetworkUpdate> releaseNetworks() {
    boolean isRefused = hasOlderLeader || (obeyed.isLost() && !opensSession);
    if (opensSession && !isRefused) {
      return List.of();
    }
    List<NetworkUpdate> released = isRefused ? List.of() : List.copyOf(heldNetworks);
    heldNetworks.clear();
    return released;
  }

  private List<Assignments> afterItsTerm(Assignments order) {
    if (order.term() < term) {
      return List.of();
    }
    if (order.term() == writtenTerm) {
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
    writtenTerm = message.term();
    List<Assignments> all = List.copyOf(held);
    held.clear();
    return all.stream().flatMap(order -> afterItsTerm(order).stream()).toList();
  }

  /** Discards waiting assignments, as another dispatcher takes over. */
  void reset() {
    opensSession = true;
    hasOlderLeader = false;
    held.clear();
  }
}
