package io.skep.daemon.manager;

import io.skep.agent.session.AgentLink;
import io.skep.api.control.SwarmJoinService;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeGossip;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.PolicyMark;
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
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final ManagerSystem system;
  private final NodeGossip gossip;
  private final ManagerConnections links;
  private final ActorRef<SessionServer.Message> gate;
  private final NodeClocks clocks;
  private final Leadership.Subscription subscription;
  private final Cancellable timer;
  private final ViewListener listener =
      ViewListener.of(EnumSet.of(EntityKind.NODE, EntityKind.SWARM), (view, events) -> say());

  /** The last announced fingerprint of the certificate policy; empty unless leading. */
  private String policy = "";

  private Frame.@Nullable Managers said;

  LeaderAnnouncer(
      ActorSystem<?> actors,
      ManagerSystem system,
      NodeGossip gossip,
      ManagerConnections links,
      ActorRef<SessionServer.Message> gate,
      NodeClocks clocks) {
    this.system = system;
    this.gossip = gossip;
    this.links = links;
    this.gate = gate;
    this.clocks = clocks;
    system.view().listen(listener);
    gossip.whenStarted(this::say);
    this.subscription = system.managers().subscribe(this::say);
    this.timer =
        actors
            .scheduler()
            .scheduleWithFixedDelay(PERIOD, PERIOD, this::say, actors.executionContext());
  }

  @Override
  public void lead(ActorRef<DispatcherMessage> dispatcher) {
    gossip.lead();
    gate.tell(new SessionServer.Lead(dispatcher));
    links.tell(new AgentLink.Lead(dispatcher));
    say();
  }

  @Override
  public void follow() {
    gate.tell(new SessionServer.Follow());
    links.tell(new AgentLink.Follow());
    gossip.lose();
    forgetClocks();
    say();
  }

  /** Clears the list of wrong clocks, because the next leader sends its own. */
  private synchronized void forgetClocks() {
    clocks.clear();
    links.clocks(List.of());
  }

  @Override
  public synchronized void wrongClocks(List<Frame.Clock> wrong) {
    gate.tell(new SessionServer.Clocks(new Frame.Clocks(wrong)));
    links.clocks(wrong);
  }

  private synchronized void say() {
    Frame.Managers now = now();
    if (!now.equals(said)) {
      said = now;
      gate.tell(new SessionServer.Where(now));
      links.see(now);
    }
    String mark = system.leads() ? PolicyMark.of(system.view()) : "";
    if (!mark.equals(policy)) {
      policy = mark;
      links.policy(mark.isEmpty() ? null : mark);
    }
  }

  private Frame.Managers now() {
    List<ManagerAddress> managers = SwarmJoinService.managers(system.view());
    String self = system.managers().self();
    String leader =
        system
            .managers()
            .leader()
            .filter(id -> !id.equals(self) || system.leads())
            .flatMap(
                id ->
                    managers.stream()
                        .filter(each -> each.node().equals(id))
                        .map(ManagerAddress::address)
                        .findFirst())
            .orElse(null);
    List<ManagerAddress> named = system.knowsTheManagers() ? managers : List.of();
    return new Frame.Managers(
        system.journal().leadership().term(),
        leader,
        system.leads() ? gossip.address().orElse(null) : null,
        named.stream().map(ManagerAddress::address).toList(),
        named.stream()
            .collect(
                Collectors.toMap(
                    ManagerAddress::address, ManagerAddress::node, (first, second) -> first)),
        system.leads() ? system.view().current().defaults() : 0);
  }

  @Override
  public void close() {
    subscription.close();
    system.view().unlisten(listener);
    timer.cancel();
  }
}
