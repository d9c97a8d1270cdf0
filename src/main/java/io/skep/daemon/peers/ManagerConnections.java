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
  private static final String REMOVED_MESSAGE =
      "this node was removed from the swarm; its containers keep running until \"docker swarm"
          + " leave\" is run here, and after that it can join again";

  private static final String NO_KNOWN_MANAGER_MESSAGE =
      "this node knows no manager of its swarm: run \"docker swarm leave\" here, and join again";

  private static final String UNREACHABLE_ADVICE =
      ": start the managers, or see to it that this host reaches them. "
          + ManagerHints.ADVICE
          + " Containers here run on";

  private static final String MAYBE_REMOVED_ADVICE =
      ". This node may also have been removed from the swarm: only if \"docker node ls\" on a"
          + " manager lacks it, run \"docker swarm leave\" here, which removes its containers,"
          + " and join again";

  private static final String INVALID_CERTIFICATE_ADVICE =
      ", as this node's certificate is not valid: \"skep health\" here names the remedy";

  private final NodeContext context;
  private final NodeGossip gossip;
  private final ManagerDiscovery discovery;
  private final ManagerHints hints = new ManagerHints();
  private final Consumer<List<String>> saveManagers;
  private final ActorRef<AgentLink.Message> link; // runs the session with the leader
  private final ActorRef<CertificateRenewer.Message> renewal;
  private final CompletableFuture<SelfRenewalClient.Issuer> issuer = new CompletableFuture<>();
  private final StoredDefaults defaults;
  private volatile List<String> managers;
  private volatile boolean removed;
  private volatile String failure = "";
  private volatile List<Frame.Clock> skewedClocks = List.of(); // those the leader reports as wrong
  private volatile Frame.Managers lastReceived = new Frame.Managers(0, null, null, List.of());

  /** The session starts in {@link #start}. {@code saveManagers} stores changed addresses. */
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
    this.defaults = new StoredDefaults(context.swarmDirectory());
    this.managers = context.state().managers();
    SecureRandom random = new SecureRandom();
    this.renewal =
        actors.systemActorOf(
            restartOnFailure(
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
                context.state().controlAddress(),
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
    RenewalClient viaLeader = new ManagerRenewalClient(context.client(), this::addresses);
    return context.state().isManager()
        ? new SelfRenewalClient(viaLeader, issuer, context.credentials(), context.clock())
        : viaLeader;
  }

  /** Sets the issuer that signs this manager's certificate when the leader cannot. */
  public void setFallbackIssuer(SelfRenewalClient.Issuer fallback) {
    issuer.complete(fallback);
  }

  private static <M> Behavior<M> restartOnFailure(Behavior<M> behavior) {
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
  }

  private List<InetSocketAddress> addresses() {
    Set<String> all = new LinkedHashSet<>();
    String leader = lastReceived.leader();
    if (leader != null) {
      all.add(leader);
    }
    all.addAll(managers);
    if (context.state().isManager()) {
      all.add(context.state().controlAddress());
    }
    return all.stream().map(ControlClient::address).toList();
  }

  /** Connects to the managers that were known when this node stopped. */
  public void start() {
    // No term and no leader are known yet.
    link.tell(new AgentLink.ManagersKnown(new Frame.Managers(0, null, null, managers)));
  }

  /**
   * Updates the managers' addresses from this manager's own swarm state. Until this manager is a
   * member of the Raft group, that state may be outdated, so the known addresses are kept too.
   */
  public void updateManagers(Frame.Managers update) {
    List<String> all =
        context.state().member()
            ? update.managers()
            : context.state().managersWith(update.managers());
    link.tell(
        new AgentLink.ManagersKnown(
            new Frame.Managers(
                update.term(),
                update.leader(),
                update.gossip(),
                all,
                Map.of(),
                update.defaults())));
  }

  /** The addresses at which managers may be, besides the known ones. */
  public ManagerHints addressHints() {
    return hints;
  }

  /** Adds operator-supplied addresses, which are tried when the known managers fail. */
  public void tryManagers(List<String> addresses) {
    hints.setFromOperator(addresses);
    link.tell(new AgentLink.Discovered(hints.all()));
  }

  public void tell(AgentLink.Message message) {
    link.tell(message);
  }

  /** The managers' addresses as last received from a manager. */
  public Frame.Managers knownManagers() {
    return lastReceived;
  }

  /** Identifies the Skep release whose default settings the swarm uses, by its storage format. */
  public int defaultsVersion() {
    return defaults.format();
  }

  public void setWrongClocks(List<Frame.Clock> wrongClocks) {
    skewedClocks = wrongClocks;
  }

  public List<Frame.Clock> skewedClocks() {
    return skewedClocks;
  }

  /** An error message if this node cannot reach the managers or was removed; otherwise empty. */
  public String errorMessage() {
    boolean knowsNoManager = managers.isEmpty() && !context.state().isManager();
    return removed
        ? REMOVED_MESSAGE
        : failure.isEmpty() && knowsNoManager ? NO_KNOWN_MANAGER_MESSAGE : failure;
  }

  private static String unreachableMessage(String reason, List<String> managers) {
    return "no manager is reached at " + String.join(", ", managers) + " (" + reason + ")";
  }

  /** Returns advice. Never tells a manager to leave, as it may hold the swarm's only data. */
  private String remedy(String reason) {
    if (!context.credentials().isValidAt(context.clock().instant())) {
      return INVALID_CERTIFICATE_ADVICE;
    }
    return context.state().isManager() && context.state().member()
        ? UNREACHABLE_ADVICE
        : advice(reason);
  }

  /** Also mentions removal if the error could mean that a manager rejects this node. */
  static String advice(String reason) {
    return reason.contains("certificate") || reason.contains(ManagerCalls.NO_ANSWER_MESSAGE)
        ? UNREACHABLE_ADVICE + MAYBE_REMOVED_ADVICE
        : UNREACHABLE_ADVICE;
  }

  static String stripExceptionNames(String reason) {
    return reason.replaceFirst("(?s).*(Exception|Error): ", "").replaceFirst("\\.$", "");
  }

  void renewCertificateNow() {
    renewal.tell(new CertificateRenewer.RenewNow());
  }

  /**
   * Passes the fingerprint of the swarm's certificate settings to the renewer; null when this
   * manager stops leading. Other nodes get it over their sessions; the leader's agent has none.
   */
  public void announcePolicy(@Nullable String fingerprint) {
    renewal.tell(new CertificateRenewer.PolicyAnnounced(fingerprint));
  }

  private final class Listener implements LinkListener {
    /** Whether a manager has accepted the session, as shown by its sending the manager list. */
    private boolean sessionAccepted;

    @Override
    public void onManagers(Frame.Managers received) {
      sessionAccepted = true;
      lastReceived = received;
      if (received.defaults() != 0) {
        defaults.set(received.defaults());
      } else if (!context.state().isManager()
          && received.leader() != null
          && received.ids().isEmpty()) {
        defaults.setToVersion030(); // Only leaders after Skep 0.3.0 send manager IDs.
      }
      failure = "";
      if (received.gossip() != null) {
        gossip.joinLeader(received.gossip());
      }
      if (!received.managers().isEmpty() && !received.managers().equals(managers)) {
        managers = received.managers();
        saveManagers.accept(received.managers());
      }
    }

    @Override
    public void onRole(String role) {
      removed = Frame.Role.REMOVED.equals(role);
      if (removed) {
        LOG.error("{}", REMOVED_MESSAGE);
      } else if (!context.credentials().identity().role().is(role)) {
        renewCertificateNow();
      }
    }

    @Override
    public void onGossipGroup(Frame.Cell cell) { // a cell is a gossip group without the managers
      gossip.join(cell, update -> link.tell(new AgentLink.Report(update)));
    }

    @Override
    public void onCertificatePolicy(@Nullable String fingerprint) {
      renewal.tell(
          fingerprint == null
              ? new CertificateRenewer.FetchPolicy()
              : new CertificateRenewer.PolicyAnnounced(fingerprint));
    }

    @Override
    public void onSkewedClocks(List<Frame.Clock> wrongClocks) {
      skewedClocks = wrongClocks;
    }

    @Override
    public void onPace(Frame.Pace pace) { // a factor on intervals; grows with the swarm's size

      renewal.tell(
          new CertificateRenewer.SetPollInterval(
              pace.scale(context.settings().renewal().policyInterval())));
    }

    @Override
    public void onUnreachable(String reason) {
      discovery.search(
          found -> {
            hints.setDiscovered(found);
            link.tell(new AgentLink.Discovered(hints.all()));
          });
      String message = unreachableMessage(stripExceptionNames(reason), managers) + remedy(reason);
      if (!removed
          && (failure.isEmpty()
              || (message.endsWith(MAYBE_REMOVED_ADVICE) && !message.equals(failure)))) {
        LOG.warn("{}", message);
      }
      failure = message;
    }

    @Override
    public void onTunnelRequest(Frame.Tunnel request) {
      EngineTunnels.connectToManager(context, request);
    }

    @Override
    public void onDisconnected() {
      gossip.onLeaderLost();
      renewal.tell(new CertificateRenewer.PolicyAnnounced(null));
      skewedClocks = List.of();
      if (!sessionAccepted) {
        onUnreachable(ManagerCalls.NO_ANSWER_MESSAGE);
      }
      sessionAccepted = false;
    }
  }
}
