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
  boolean isInConfiguration() {
    return member.getRaftConf().getPeer(member.getId()) != null;
  }

  /** Starts a waiting member as a follower if its log lists it among the new members. */
  void startIfAdded() {
    synchronized (member) {
      if (isWaiting()
          && JointConsensus.of(member.getRaftConf()).newMembers().contains(member.getId())) {
        try {
          accessible(member.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class))
              .invoke(member, RaftPeerRole.FOLLOWER);
        } catch (ReflectiveOperationException e) {
          throw unsupported(e);
        }
      }
    }
  }

  /** Runs Ratis's handler for a vote request, even on a waiting member, which keeps waiting. */
  void runAsVoter(Runnable voteHandler) {
    synchronized (member) {
      if (isWaiting()) {
        try {
          runWhileRunning(voteHandler);
        } catch (ReflectiveOperationException e) {
          throw unsupported(e);
        }
        return;
      }
    }
    voteHandler.run(); // Unlocked: it may wait for the election timer, which takes the lock.
  }

  /** Ratis votes only in the state {@code RUNNING}, so this enters that state temporarily. */
  private void runWhileRunning(Runnable voteHandler) throws ReflectiveOperationException {
    var state = (LifeCycle) accessible(member.getClass().getDeclaredField("lifeCycle")).get(member);
    var role = accessible(member.getClass().getDeclaredField("role")).get(member);
    var stopTimer = accessible(role.getClass().getDeclaredMethod("shutdownFollowerState"));
    state.compareAndTransition(State.STARTING, State.RUNNING);
    try {
      voteHandler.run();
    } finally {
      stopTimer.invoke(role);
      state.compareAndTransition(State.RUNNING, State.PAUSING);
      state.compareAndTransition(State.PAUSING, State.PAUSED);
      state.compareAndTransition(State.PAUSED, State.STARTING);
    }
  }

  private static <T extends AccessibleObject> T accessible(T fieldOrMethod) {
    fieldOrMethod.setAccessible(true);
    return fieldOrMethod;
  }

  private static IllegalStateException unsupported(ReflectiveOperationException cause) {
    return new IllegalStateException("this version of Ratis starts members differently", cause);
  }
}
