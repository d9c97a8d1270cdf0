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
 * Fences off outdated leaders. Task assignments are released only after their leader's Raft term
 * has been written to disk, and those of older terms are rejected. So a deposed leader is not
 * obeyed even after this node restarts. If the write fails, the assignments are still released, and
 * the store retries it. Assignments from a leader that has lost events are rejected too; see {@link
 * ObeyedLog}. Not thread-safe; used by the agent's actor only.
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

  /** The highest accepted term. It applies immediately, even while it is still being written. */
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

  void begin(TaskStore.Contents contents) {
    term = contents.term();
    writtenTerm = term;
    obeyed = contents.obeyed();
    stored = obeyed;
  }

  /** Returns the condition to report while this node rejects its leader; otherwise empty. */
  Optional<NodeCondition> condition() {
    return obeyed.isLost() || hasOlderLeader ? Optional.of(LEADER_BEHIND) : Optional.empty();
  }

  /** Stores the leader's log position if it has changed. A stale value only weakens the check. */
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

  /** Receives assignments, and returns those that may be applied now. */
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

  /** Queues a network update until {@link #releaseNetworks}. */
  void take(NetworkUpdate update) {
    heldNetworks.add(update);
  }

  /**
   * Returns the network updates that may be applied now. They carry no term, so they wait for the
   * first assignments of their session. Updates from a rejected leader are dropped, because they
   * would disconnect the containers that this leader does not know.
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

  /** Handles the completed write of a term, and returns the assignments that waited for it. */
  List<Assignments> kept(AgentEvent.TermKept message) {
    writing = false;
    writtenTerm = message.term();
    List<Assignments> all = List.copyOf(held);
    held.clear();
    return all.stream().flatMap(order -> afterItsTerm(order).stream()).toList();
  }

  /** Starts a new session with a leader, and discards the waiting assignments. */
  void reset() {
    opensSession = true;
    hasOlderLeader = false;
    held.clear();
  }
}
