package io.skep.raft.ratis;

import java.lang.reflect.AccessibleObject;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.LifeCycle.State;

/**
 * Changes the life cycle state of a Ratis member by reflection, because Ratis has no API for it. A
 * joining member waits to be added in the state {@code STARTING}, without an election timer. The
 * methods synchronize on the member, as Ratis does for its own state changes.
 */
record MemberLifeCycle(RaftServer.Division member) {
  boolean isWaiting() {
    synchronized (member) {
      return member.getInfo().getLifeCycleState() == State.STARTING;
    }
  }

  /** Whether the configuration in the member's log includes it, as an old or a new member. */
  boolean isNamed() {
    return member.getRaftConf().getPeer(member.getId()) != null;
  }

  /** Starts a waiting member as a follower if its log lists it among the new members. */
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

  /** Runs Ratis's handler for a vote request, even on a waiting member, which keeps waiting. */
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
    answer.run(); // Unlocked: may wait for the election timer, which takes the lock.
  }

  /** Ratis votes only in the state {@code RUNNING}, so this enters that state temporarily. */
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
