package io.skep.daemon.swarm;

import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.SwarmJoinService;
import io.skep.daemon.manager.JournalOpener;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.NodeContext;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.ListenPorts;
import io.skep.node.SwarmState;
import io.skep.node.SwarmStateFile;
import io.skep.transport.ControlException;
import io.skep.transport.ManagerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Handles promotions and demotions of this node: adds a new manager to the Raft group, and
 * determines when and with which state the node must restart.
 */
final class RoleChange implements AutoCloseable {
  private final NodeContext context;
  private final SwarmStateFile stateFile;
  private final Supplier<Optional<SwarmManager>> manager;
  private final RaftGroupJoin groupJoin;
  private volatile boolean mustRejoin;
  private volatile @Nullable ControlException lastJoinRefusal;
  private volatile @Nullable String portError;
  private final List<Thread> threads = new ArrayList<>();
  private boolean closed;

  RoleChange(
      NodeContext context, SwarmStateFile stateFile, Supplier<Optional<SwarmManager>> manager) {
    this.context = context;
    this.stateFile = stateFile;
    this.manager = manager;
    this.groupJoin = new RaftGroupJoin(context.client());
  }

  /**
   * Joins the Raft group if this manager is not a member yet, and watches for its removal. Calls
   * {@code rejoin} when the node has left the group but should be a manager.
   */
  synchronized void start(SwarmManager self, Runnable rejoin) {
    if (!stateFile.current().member() || isMissingFromGroup(self)) { // member(): of the Raft group
      threads.add(
          groupJoin.joinInBackground(
              stateFile::current,
              () -> JournalOpener.joinBlocker(self.system(), context.settings().all()),
              refused -> lastJoinRefusal = refused,
              () -> {
                stateFile.changeOrWarn(current -> current.withRole(NodeRole.MANAGER, true));
                lastJoinRefusal = null;
              }));
    }
    var _ = self.whenRemovedFromRaft().thenRun(() -> awaitPromotion(rejoin));
  }

  /** Whether the group in this node's Raft log omits the node, as after a crash in a demotion. */
  private boolean isMissingFromGroup(SwarmManager self) {
    var members = self.system().raftGroup().members();
    String id = stateFile.current().nodeId().value();
    return !members.isEmpty() && members.stream().noneMatch(member -> member.id().equals(id));
  }

  /**
   * After removal from the group, waits for a new promotion. If that comes before the node has
   * received a worker's certificate, no certificate change would trigger the rejoin.
   */
  private synchronized void awaitPromotion(Runnable rejoin) {
    if (!closed) {
      threads.add(
          groupJoin.awaitRole(
              stateFile::current,
              NodeRole.MANAGER,
              () -> {
                mustRejoin = true;
                rejoin.run();
              }));
    }
  }

  /** Whether the node must restart, for a new role or to rejoin the Raft group. */
  boolean needsRestart() {
    return mustRejoin || context.credentials().identity().role() != stateFile.current().role();
  }

  /**
   * Returns the state for the node's new role. A new manager first fetches the keys that managers
   * share, and throws {@link ControlException} if no manager sends them.
   */
  SwarmState prepare(ActorSystem<?> system) throws InterruptedException, IOException {
    NodeRole role = context.credentials().identity().role();
    if (role == NodeRole.MANAGER) {
      if (!stateFile.current().isManager()) {
        requireControlPort();
      }
      RaftGroupJoin.fetchKeys(
          system,
          context.settings(),
          context.credentials(),
          context.keys(),
          stateFile.current().managers());
    }
    return stateFile
        .current()
        .withRole(role, false)
        .withKnownManagers(stateFile.current().managersWith(managersInView()));
  }

  /** Throws if the control port is in use; the node then keeps running as a worker. */
  private void requireControlPort() throws IOException {
    try {
      ListenPorts.requireFreeControlPort(stateFile.current());
      portError = null;
    } catch (IOException e) {
      portError = e.getMessage();
      throw e;
    }
  }

  /** The managers in this manager's copy of the swarm's state; may be outdated or empty. */
  private List<String> managersInView() {
    return manager.get().stream()
        .flatMap(self -> SwarmJoinService.managers(self.system().view()).stream())
        .map(ManagerAddress::address)
        .toList();
  }

  /** Why the other managers cannot reach this new manager's address; empty if they can. */
  Optional<String> unreachableReason() {
    return Optional.ofNullable(lastJoinRefusal)
        .filter(last -> last.status() == ManagerPromotion.MANAGER_UNREACHABLE)
        .map(Throwable::getMessage);
  }

  /** Why this promoted node stays a worker; empty if its control port is free. */
  Optional<String> controlPortError() {
    return Optional.ofNullable(portError).filter(_ -> needsRestart());
  }

  @Nullable ControlException lastJoinRefusal() {
    return lastJoinRefusal;
  }

  @Override
  public synchronized void close() {
    closed = true;
    threads.reversed().forEach(Thread::interrupt);
  }
}
