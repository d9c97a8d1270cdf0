package io.skep.daemon.peers;

import io.skep.agent.session.AgentLink;
import io.skep.agent.session.LinkListener;
import io.skep.node.ManagerHints;
import io.skep.node.StoredDefaults;
import io.skep.protocol.Frame;
import io.skep.protocol.ManagerCalls;
import io.skep.protocol.TaskLogs;
import io.skep.transport.CertificateRenewer;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlManagerCalls;
import io.skep.transport.ManagerRenewalClient;
import io.skep.transport.RenewalClient;
import io.skep.transport.SelfRenewalClient;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.SystemMaterializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node to the managers: runs the session of its agent, renews its certificate, and
 * stores the managers' addresses.
 */
public final class ManagerConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerConnections.class);
  private static final String REMOVED_WORDS =
      "this node was removed from the swarm; its containers keep running until \"docker swarm"
          + " leave\" is run here, and after that it can join again";

  private static final String STRANDED =
      "this node knows no manager of its swarm: run \"docker swarm leave\" here, and join again";

  private static final String WAY =
      ": start the managers, or see to it that this host reaches them. "
          + ManagerHints.ADVICE
          + " Containers here run on";

  private static final String SHUT_OUT =
      ". This node may also have been removed from the swarm: only if \"docker node ls\" on a"
          + " manager lacks it, run \"docker swarm leave\" here, which removes its containers,"
          + " and join again";

  private static final String INVALID =
      ", as this node's certificate is not valid: \"skep health\" here names the remedy";

  private final NodeContext context;
  private final NodeGossip gossip;
  private final ManagerDiscovery discovery;
  private final ManagerHints hints = new ManagerHints();
  private final Consumer<List<String>> saveManagers;
  private final ActorRef<AgentLink.Message> link;
  private final ActorRef<CertificateRenewer.Message> renewal;
  private final CompletableFuture<SelfRenewalClient.Issuer> issuer = new CompletableFuture<>();
  private final StoredDefaults defaults;
  private volatile List<String> managers;
  private volatile boolean removed;
  private volatile String failure = "";
  private volatile List<Frame.Clock> clocks = List.of();
  private volatile Frame.Managers heard = new Frame.Managers(0, null, null, List.of());

  /**
   * Creates the connections; the session starts in {@link #begin}.
   *
   * @param logs reads the logs of this node's tasks
   * @param saveManagers stores the managers' addresses for the next start; called when they change
   */
  public ManagerConnections(
      NodeContext context,
      ActorSystem<?> actors,
      NodeGossip gossip,
      TaskLogs logs,
      Consumer<List<String>> saveManagers) {
    this.context = context;
    this.gossip = gossip;
    this.discovery = new ManagerDiscovery(context.settings().discovery());
    this.saveManagers = saveManagers;
    this.defaults = new StoredDefaults(context.folder());
    this.managers = context.state().managers();
    SecureRandom random = new SecureRandom();
    this.renewal =
        actors.systemActorOf(
            restarting(
                CertificateRenewer.create(
                    context.credentials(),
                    renewalClient(),
                    context.clock(),
                    random::nextDouble,
                    context.settings().renewal())),
            "renewal",
            Props.empty());
    this.link =
        actors.systemActorOf(
            AgentLink.create(
                context.agent(),
                context.state().advertised(),
                new ControlManagerCalls(
                    context.client(), SystemMaterializer.get(actors).materializer()),
                logs,
                new Listener(),
                context.settings().membership().link(),
                random),
            "link",
            Props.empty());
  }

  private RenewalClient renewalClient() {
    RenewalClient leader = new ManagerRenewalClient(context.client(), this::addresses);
    return context.state().isManager()
        ? new SelfRenewalClient(leader, issuer, context.credentials(), context.clock())
        : leader;
  }

  /** Sets the issuer that signs this manager's certificate when the leader cannot. */
  public void issueBy(SelfRenewalClient.Issuer own) {
    issuer.complete(own);
  }

  private static <M> Behavior<M> restarting(Behavior<M> behavior) {
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
  }

  private List<InetSocketAddress> addresses() {
    Set<String> all = new LinkedHashSet<>();
    String leader = heard.leader();
    if (leader != null) {
      all.add(leader);
    }
    all.addAll(managers);
    if (context.state().isManager()) {
      all.add(context.state().advertised());
    }
    return all.stream().map(ControlClient::address).toList();
  }

  /** Connects to the managers that were known when this node stopped. */
  public void begin() {
    link.tell(new AgentLink.Know(new Frame.Managers(0, null, null, managers)));
  }

  /**
   * Updates the managers' addresses from this node's own view. While a new manager has not joined
   * the Raft group yet, its view may be outdated, so the previously known addresses are kept too.
   */
  public void see(Frame.Managers seen) {
    List<String> all =
        context.state().member() ? seen.managers() : context.state().managersWith(seen.managers());
    link.tell(
        new AgentLink.Know(
            new Frame.Managers(
                seen.term(), seen.leader(), seen.gossip(), all, Map.of(), seen.defaults())));
  }

  /** The addresses at which managers may be, besides the known ones. */
  public ManagerHints hints() {
    return hints;
  }

  /** Adds operator-supplied addresses, which are tried when the known managers fail. */
  public void tryManagers(List<String> given) {
    hints.give(given);
    link.tell(new AgentLink.Discovered(hints.all()));
  }

  public void tell(AgentLink.Message message) {
    link.tell(message);
  }

  /** The managers' addresses as last received from a manager. */
  public Frame.Managers heard() {
    return heard;
  }

  /** The format number of the release whose defaults the swarm uses, as last received. */
  public int defaults() {
    return defaults.get();
  }

  /** Sets the clocks that the leader reports as wrong. */
  public void clocks(List<Frame.Clock> apart) {
    clocks = apart;
  }

  /** The wrong clocks as last reported by the leader. */
  public List<Frame.Clock> clocks() {
    return clocks;
  }

  /** An error message if this node cannot reach the managers or was removed; otherwise empty. */
  public String trouble() {
    boolean stranded = managers.isEmpty() && !context.state().isManager();
    return removed ? REMOVED_WORDS : failure.isEmpty() && stranded ? STRANDED : failure;
  }

  private static String unreached(String why, List<String> managers) {
    return "no manager is reached at " + String.join(", ", managers) + " (" + why + ")";
  }

  /** Returns advice. Never tells a manager to leave, as it may hold the swarm's only copy. */
  private String remedy(String why) {
    if (!context.credentials().isValidAt(context.clock().instant())) {
      return INVALID;
    }
    return context.state().isManager() && context.state().member() ? WAY : advice(why);
  }

  /** Also mentions removal if the error could mean that a manager rejects this node. */
  static String advice(String why) {
    return why.contains("certificate") || why.contains(ManagerCalls.HUNG_UP) ? WAY + SHUT_OUT : WAY;
  }

  static String plain(String why) {
    return why.replaceFirst("(?s).*(Exception|Error): ", "").replaceFirst("\\.$", "");
  }

  void renew() {
    renewal.tell(new CertificateRenewer.RenewNow());
  }

  /**
   * Passes the fingerprint of the certificate policy in this manager's view to the renewer. Other
   * nodes receive it over their sessions, but the leader's own agent has no such session.
   *
   * @param mark null when this manager is no longer the leader
   */
  public void policy(@Nullable String mark) {
    renewal.tell(new CertificateRenewer.Announced(mark));
  }

  private final class Listener implements LinkListener {
    /** Whether a manager has accepted the session, as shown by its sending the manager list. */
    private boolean greeted;

    @Override
    public void managers(Frame.Managers said) {
      greeted = true;
      heard = said;
      if (said.defaults() != 0) {
        defaults.set(said.defaults());
      } else if (!context.state().isManager() && said.leader() != null && said.ids().isEmpty()) {
        defaults.setToThirdRelease(); // Only newer leaders send manager IDs.
      }
      failure = "";
      if (said.gossip() != null) {
        gossip.follow(said.gossip());
      }
      if (!said.managers().isEmpty() && !said.managers().equals(managers)) {
        managers = said.managers();
        saveManagers.accept(said.managers());
      }
    }

    @Override
    public void role(String role) {
      removed = Frame.Role.REMOVED.equals(role);
      if (removed) {
        LOG.error("{}", REMOVED_WORDS);
      } else if (!context.credentials().identity().role().is(role)) {
        renew();
      }
    }

    @Override
    public void cell(Frame.Cell cell) {
      gossip.join(cell, seen -> link.tell(new AgentLink.Report(seen)));
    }

    @Override
    public void policy(@Nullable String mark) {
      renewal.tell(
          mark == null
              ? new CertificateRenewer.AskPolicy()
              : new CertificateRenewer.Announced(mark));
    }

    @Override
    public void clocks(List<Frame.Clock> apart) {
      clocks = apart;
    }

    @Override
    public void pace(Frame.Pace pace) {

      renewal.tell(
          new CertificateRenewer.AskEvery(
              pace.times(context.settings().renewal().policyInterval())));
    }

    @Override
    public void notReached(String why) {
      discovery.search(
          found -> {
            hints.discover(found);
            link.tell(new AgentLink.Discovered(hints.all()));
          });
      String now = unreached(plain(why), managers) + remedy(why);
      if (!removed && (failure.isEmpty() || (now.endsWith(SHUT_OUT) && !now.equals(failure)))) {
        LOG.warn("{}", now);
      }
      failure = now;
    }

    @Override
    public void tunnel(Frame.Tunnel wanted) {
      EngineTunnels.call(context, wanted);
    }

    @Override
    public void disconnected() {
      gossip.lose();
      renewal.tell(new CertificateRenewer.Announced(null));
      clocks = List.of();
      if (!greeted) {
        notReached(ManagerCalls.HUNG_UP);
      }
      greeted = false;
    }
  }
}
