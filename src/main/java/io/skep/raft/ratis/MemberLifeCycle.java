package io.skep.raft.ratis;

import java.lang.reflect.AccessibleObject;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.LifeCycle.State;

/**
 * Changes the state of a Ratis member, for which Ratis has no API. A member waits for its addition
 * in the state {@code STARTING}, without an election timer. Ratis locks the member for its own
 * changes too.
 */
record MemberLifeCycle(RaftServer.Division member) {
  boolean isWaiting() {
    synchronized (member) {
      return member.getInfo().getLifeCycleState() == State.STARTING;
    }
  }

  /** Whether its log names it, among the old or the new members. */
  boolean isNamed() {
    return member.getRaftConf().getPeer(member.getId()) != null;
  }

  /** Ends the wait if its log names it among the new members. */
  void runIfAdded() {
    synchronized (member) {
      if (isWaiting() && JointConsensus.of(member.getRaftConf()).after().contains(member.getId())) {
        try {
          opened(member.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class))
              .invoke(member, RaftPeerRole.FOLLOWER);
        } catch (ReflectiveOperationException e) {
          throw unsupported(e);
        }
      }
    }
  }

  /** Has Ratis answer a request for a vote even if the member waits. It then goes on waiting. */
  void asVoter(Runnable answer) {
    synchronized (member) {
      if (isWaiting()) {
        try {
          runBriefly(answer);
        } catch (ReflectiveOperationException e) {
          throw unsupported(e);
        }
        return;
      }
    }
    answer.run(); // May wait for the election timer, which takes the lock.
  }

  private void runBriefly(Runnable answer) throws ReflectiveOperationException {
    var state = (LifeCycle) opened(member.getClass().getDeclaredField("lifeCycle")).get(member);
    var role = opened(member.getClass().getDeclaredField("role")).get(member);
    var stopTimer = opened(role.getClass().getDeclaredMethod("shutdownFollowerState"));
    state.compareAndTransition(State.STARTING, State.RUNNING);
    try {
      answer.run();
    } finally {
      stopTimer.invoke(role);
      state.compareAndTransition(State.RUNNING, State.PAUSING);
      state.compareAndTransition(State.PAUSING, State.PAUSED);
      state.compareAndTransition(State.PAUSED, State.STARTING);
    }
  }

  private static <T extends AccessibleObject> T opened(T part) {
    part.setAccessible(true);
    return part;
  }

  private static IllegalStateException unsupported(ReflectiveOperationException cause) {
    return new IllegalStateException("this version of Ratis starts members differently", cause);
  }
}
