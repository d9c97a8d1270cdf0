package io.skep.daemon.manager;

import io.skep.agent.session.AgentLink;
import io.skep.api.control.SwarmJoinService;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeGossip;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.PolicyFingerprint;
import io.skep.dispatcher.SessionServer;
import io.skep.leader.Agents;
import io.skep.model.EntityKind;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.raft.Leadership;
import io.skep.state.ViewListener;
import io.skep.transport.ManagerAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Informs agents, both the connected ones and this node's own, about the managers and the leader.
 * While this node is the leader, it also informs them about nodes with wrong clocks.
 */
final class LeaderAnnouncer implements Agents, AutoCloseable {
  /** Changes are announced as they happen; polling catches those without a notification. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final ManagerSystem system;
  private final NodeGossip gossip;
  private final ManagerConnections connections; // to this node's own agent
  private final ActorRef<SessionServer.Message> sessions; // to the other nodes' agents
  private final NodeClocks clocks;
  private final Leadership.Subscription subscription;
  private final Cancellable timer;
  private final ViewListener listener =
      ViewListener.of(EnumSet.of(EntityKind.NODE, EntityKind.SWARM), (view, events) -> announce());

  /** The last announced fingerprint of the certificate policy; empty unless leading. */
  private String policyFingerprint = "";

  private Frame.@Nullable Managers announced;

  LeaderAnnouncer(
      ActorSystem<?> actors,
      ManagerSystem system,
      NodeGossip gossip,
      ManagerConnections connections,
      ActorRef<SessionServer.Message> sessions,
      NodeClocks clocks) {
    this.system = system;
    this.gossip = gossip;
    this.connections = connections;
    this.sessions = sessions;
    this.clocks = clocks;
    system.view().addListener(listener);
    gossip.whenStarted(this::announce);
    this.subscription = system.raftGroup().subscribe(this::announce);
    this.timer =
        actors
            .scheduler()
            .scheduleWithFixedDelay(
                POLL_INTERVAL, POLL_INTERVAL, this::announce, actors.executionContext());
  }

  @Override
  public void onLeadership(ActorRef<DispatcherMessage> dispatcher) {
    gossip.becomeSeed();
    sessions.tell(new SessionServer.BecomeLeader(dispatcher));
    connections.tell(new AgentLink.Lead(dispatcher));
    announce();
  }

  @Override
  public void onLeadershipLost() {
    sessions.tell(new SessionServer.BecomeFollower());
    connections.tell(new AgentLink.Follow());
    gossip.onLeaderLost();
    clearWrongClocks();
    announce();
  }

  private synchronized void clearWrongClocks() {
    clocks.clear(); // The next leader sends its own list.
    connections.setWrongClocks(List.of());
  }

  @Override
  public synchronized void broadcastClockSkew(List<Frame.Clock> wrong) {
    sessions.tell(new SessionServer.Clocks(new Frame.Clocks(wrong)));
    connections.setWrongClocks(wrong);
  }

  private synchronized void announce() {
    Frame.Managers current = currentManagers();
    if (!current.equals(announced)) {
      announced = current;
      sessions.tell(new SessionServer.ManagersChanged(current));
      connections.updateManagers(current);
    }
    String fingerprint = system.isActiveLeader() ? PolicyFingerprint.of(system.view()) : "";
    if (!fingerprint.equals(policyFingerprint)) {
      policyFingerprint = fingerprint;
      connections.announcePolicy(
          fingerprint.isEmpty() ? null : fingerprint); // For certificate renewal.
    }
  }

  private Frame.Managers currentManagers() {
    List<ManagerAddress> managers = SwarmJoinService.managers(system.view());
    String self = system.raftGroup().selfId();
    String leader =
        system
            .raftGroup()
            .leader()
            .filter(id -> !id.equals(self) || system.isActiveLeader())
            .flatMap(
                id ->
                    managers.stream()
                        .filter(each -> each.node().equals(id))
                        .map(ManagerAddress::address)
                        .findFirst())
            .orElse(null);
    List<ManagerAddress> knownManagers = system.hasCurrentManagerList() ? managers : List.of();
    return new Frame.Managers(
        system.journal().leadership().term(),
        leader,
        system.isActiveLeader() ? gossip.address().orElse(null) : null,
        knownManagers.stream().map(ManagerAddress::address).toList(),
        knownManagers.stream()
            .collect(
                Collectors.toMap(
                    ManagerAddress::address, ManagerAddress::node, (first, second) -> first)),
        // The release whose default behavior the swarm uses.
        system.isActiveLeader() ? system.view().current().defaultsVersion() : 0);
  }

  @Override
  public void close() {
    subscription.close();
    system.view().removeListener(listener);
    timer.cancel();
  }
}
