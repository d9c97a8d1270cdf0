package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.store.AcceptedLogPosition;
import io.skep.agent.store.TaskStore;
import io.skep.agent.task.AgentEvent;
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
 * AcceptedLogPosition}. Not thread-safe; used by the agent's actor only.
 */
final class AssignmentFence {
  private static final Logger LOG = LoggerFactory.getLogger(AssignmentFence.class);

  private static final NodeCondition LEADER_BEHIND =
      NodeCondition.Type.LEADER_BEHIND.withMessage(
          "The leader lacks changes that this node has carried out, as after a manager was reverted"
              + " to a snapshot or a copy. The node leaves its containers as they are and takes no"
              + " orders. To go on from the leader's older state, which stops the tasks that it"
              + " does not know, run \"docker swarm init --force-new-cluster\" on the leader. See"
              + " \"A manager was reverted to a snapshot\" in docs/reference/recovery.md first.");

  private final ActorContext<AgentMessage> context;
  private final EngineCalls calls;
  private final TaskStore store;
  private final List<Assignments> pending = new ArrayList<>();
  private final List<NetworkUpdate> pendingNetworks = new ArrayList<>();

  /** The highest accepted term. It applies immediately, even while it is still being written. */
  private long term;

  private long writtenTerm;
  private long lastRejectedTerm = -1;
  private boolean isWritingTerm;
  private AcceptedLogPosition position = AcceptedLogPosition.NONE;
  private AcceptedLogPosition storedPosition = AcceptedLogPosition.NONE;
  private boolean isFirstOfSession = true; // until assignments with a valid term arrive
  private boolean hasOutdatedLeader; // the session began with a term below this node's

  AssignmentFence(ActorContext<AgentMessage> context, EngineCalls calls, TaskStore store) {
    this.context = context;
    this.calls = calls;
    this.store = store;
  }

  void restore(TaskStore.Contents contents) {
    term = contents.term();
    writtenTerm = term;
    position = contents.logPosition();
    storedPosition = position;
  }

  /** Returns the condition to report while this node rejects its leader; otherwise empty. */
  Optional<NodeCondition> condition() {
    return position.leaderLostEvents() || hasOutdatedLeader
        ? Optional.of(LEADER_BEHIND)
        : Optional.empty();
  }

  /** Stores the leader's log position if it has changed. A stale value only weakens the check. */
  void storeLogPosition() {
    if (!position.equals(storedPosition)) {
      AcceptedLogPosition current = position;
      storedPosition = current;
      var _ =
          calls.runWithoutTimeout(
              () -> {
                store.writeLogPosition(current);
                return current;
              });
    }
  }

  /** Receives assignments, and returns those that may be applied now. */
  List<Assignments> receive(Assignments assignments) {
    if (assignments.term() < term) {
      hasOutdatedLeader = isFirstOfSession;
      if (assignments.term() != lastRejectedTerm) {
        lastRejectedTerm = assignments.term();
        LOG.warn(
            "ignoring assignments of term {}: this node has already accepted term {}",
            assignments.term(),
            term);
      }
      return List.of();
    }
    position = position.advance(assignments.term(), assignments.position(), isFirstOfSession);
    isFirstOfSession = false;
    hasOutdatedLeader = false;
    if (position.leaderLostEvents()) {
      storeLogPosition();
      return List.of();
    }
    term = assignments.term();
    return releaseOrHold(assignments);
  }

  void receive(NetworkUpdate update) {
    pendingNetworks.add(update);
  }

  /**
   * Returns the network updates that may be applied now. They carry no term, so they wait for the
   * first assignments of their session. Updates from a rejected leader are dropped, because they
   * would disconnect the containers that this leader does not know.
   */
  List<NetworkUpdate> takeNetworkUpdates() {
    boolean isRejected = hasOutdatedLeader || (position.leaderLostEvents() && !isFirstOfSession);
    if (isFirstOfSession && !isRejected) {
      return List.of();
    }
    List<NetworkUpdate> released = isRejected ? List.of() : List.copyOf(pendingNetworks);
    pendingNetworks.clear();
    return released;
  }

  private List<Assignments> releaseOrHold(Assignments assignments) {
    if (assignments.term() < term) {
      return List.of();
    }
    if (assignments.term() == writtenTerm) {
      return List.of(assignments);
    }
    pending.add(assignments);
    storeTerm(assignments.term());
    return List.of();
  }

  private void storeTerm(long newTerm) {
    if (!isWritingTerm) {
      isWritingTerm = true;
      context.pipeToSelf(
          calls.runWithoutTimeout(
              () -> {
                store.writeTerm(newTerm);
                return newTerm;
              }),
          (done, error) -> new AgentEvent.TermStored(newTerm, error));
    }
  }

  /** Handles the completed write of a term, and returns the assignments that waited for it. */
  List<Assignments> onTermStored(AgentEvent.TermStored message) {
    isWritingTerm = false;
    writtenTerm = message.term();
    List<Assignments> all = List.copyOf(pending);
    pending.clear();
    return all.stream().flatMap(assignments -> releaseOrHold(assignments).stream()).toList();
  }

  /** Starts a new session with a leader, and discards the waiting assignments. */
  void reset() {
    isFirstOfSession = true;
    hasOutdatedLeader = false;
    pending.clear();
  }
}
