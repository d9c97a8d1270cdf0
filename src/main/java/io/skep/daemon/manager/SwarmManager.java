package io.skep.daemon.manager;

import io.skep.api.control.StateDigestRoutes;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.api.forwarding.ReadIndexWait;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.QueryPools;
import io.skep.api.gate.SwarmHistory;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.history.EventHistory;
import io.skep.audit.replay.ReplayCheck;
import io.skep.audit.webhook.Webhooks;
import io.skep.backup.LiveBackup;
import io.skep.ca.ExternalCaClients;
import io.skep.command.SwarmClock;
import io.skep.daemon.peers.EngineTunnels;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeGossip;
import io.skep.daemon.peers.NodeSystem;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.diagnosis.conditions.ExaminedManager;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.SessionServer;
import io.skep.journal.SwarmJournal;
import io.skep.leader.Duties;
import io.skep.membership.admission.NodeAuthorizer;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.node.Autolock;
import io.skep.node.StartupException;
import io.skep.node.SwarmSecretBox;
import io.skep.protocol.AgentQuestions;
import io.skep.raft.GroupConfig;
import io.skep.state.LoggedEvent;
import io.skep.state.checkpoint.ViewCheckpoints;
import io.skep.transport.ControlRoutes;
import io.skep.transport.ControlServer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.SystemMaterializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the manager part of this node: its journal (the replicated event log), its view
 * (the swarm's state, built from that log) and its control port, to which other nodes connect.
 */
public final class SwarmManager implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmManager.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** How long a response waits for the view to catch up with the leader. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(500);

  private final SwarmSecretBox secretBox; // encrypts secrets
  private final LeaderAnnouncer leaderAnnouncer;
  private final Autolock autolock;
  private final EngineTunnels tunnels; // to the Docker Engines of other nodes
  private final ExecutorService readExecutor = Executors.newVirtualThreadPerTaskExecutor();
  private final ViewCheckpoints checkpoints; // saved copies of the view
  private final ReplayCheck replayCheck; // checks that replaying the log yields the view
  private final ManagerSystem system; // the journal, the view and the actors
  private final ControlRoutes routes;
  private final ControlServer server;
  private final ActiveSwarm activeSwarm;
  private final ManagerHistory history; // events, their Merkle tree, failed tasks' output
  private final Webhooks.Context webhooks;
  private final LeaderRoute leaderRoute; // sends API requests to the leader
  private final NodeAuthorizer nodeAuthorizer;
  private final NodeDisconnector nodeDisconnector;
  private final LeaderComponents leader; // the parts that work only while this node leads
  private final IdSource ids = new IdSource(new SecureRandom());

  /**
   * Opens the journal, then the control port; throws {@link StartupException} if either fails.
   * {@code start} says how a new journal gets its Raft group.
   */
  public SwarmManager(
      NodeContext context,
      NodeSystem node,
      NodeGossip gossip,
      ManagerConnections connections,
      Duties.DaemonContext daemonDependencies,
      GroupConfig.Start start) {
    this.secretBox = ManagerFiles.openSecretBox(context);
    SwarmClock clock = ClockFile.open(context.swarmDirectory(), context.clock());
    ClockSync clockSync = new ClockSync(clock, context.client());
    CompletableFuture<Void> clockReady = clockSync.initialize(context.state().managers());
    this.leader = new LeaderComponents(context, daemonDependencies, ids, this::system);
    this.nodeAuthorizer = new NodeAuthorizer(context.credentials());
    this.nodeDisconnector = new NodeDisconnector(context.credentials(), gossip, this::isManager);
    SwarmJournal journal =
        JournalOpener.open(
            node.actors(),
            context.state(),
            context.swarmDirectory(),
            context.keys(),
            context.credentials(),
            nodeAuthorizer,
            start);
    this.checkpoints = ManagerFiles.openCheckpoints(context, journal, secretBox);
    clockReady.join(); // The ManagerSystem may lead at once.
    this.system =
        new ManagerSystem(
            node.actors(),
            "the swarm",
            journal,
            checkpoints,
            this::onEvents,
            view ->
                leader.termDependencies(
                    journal, clock, secretBox, () -> gossip.unreachableNodes(view.current())));
    nodeDisconnector.banRemovedNodes(system.view().current().removedNodes());
    ActorRef<SessionServer.Message> sessions =
        node.actors()
            .systemActorOf(
                SessionServer.create(
                    context.credentials().identity().node(),
                    system.view(),
                    context.settings().membership().session(),
                    gossip.cells()), // cells: groups of nodes that gossip among themselves
                "gate",
                Props.empty());
    this.leaderAnnouncer =
        new LeaderAnnouncer(node.actors(), system, gossip, connections, sessions, leader.clocks);
    this.tunnels = new EngineTunnels(context, node.actors(), sessions);
    this.autolock = new Autolock(context.keys(), system.view());
    AgentRequests requests =
        AgentRequests.open(context, node, system, sessions, leader, ids, readExecutor);
    this.history = ManagerHistory.open(context, system, leader);
    this.webhooks =
        new Webhooks.Context(
            system.view(), history.events(), system.commands(), secretBox, context.clock(), ids);
    ReadIndexWait readIndexWait = new ReadIndexWait(system.view(), CATCH_UP_TIMEOUT);
    this.leaderRoute =
        new LeaderRoute(
            journal.managers(),
            system.view(),
            system.leaderCommands(),
            new ForwardedRequest(
                context.client(),
                readIndexWait,
                SystemMaterializer.get(node.actors()).materializer()),
            SwarmHistory.of(history.events()),
            readIndexWait,
            system,
            context.settings().leaderWait());
    this.replayCheck =
        new ReplayCheck(
            journal.log(),
            checkpoints,
            index -> StateDigestRoutes.ofLeader(context.client(), leaderRoute::leader, index));
    checkpoints.setListener(replayCheck);
    nodeAuthorizer.setView(system.view(), system::isActiveLeader);
    this.activeSwarm =
        new ActiveSwarm(
            system.view(),
            system.commands(),
            requests.logs(),
            requests.networkCheck(),
            SwarmHistory.of(history.events()),
            secretBox,
            ExternalCaClients.of(context.credentials()),
            leader.refusals, // the log of refused commands
            leaderRoute,
            ids,
            daemonDependencies.secretDrivers(),
            new QueryPools(Limits.of(context.settings().all())),
            Optional.of(history.output()),
            leader.agentQuestions(),
            daemonDependencies.logins(),
            leader.progress); // of image and volume transfers
    this.routes =
        new ManagerRoutes(context, node, system, ids, readExecutor)
            .build(connections, leaderRoute, sessions, tunnels, requests, history.output())
            .and(clockSync.routes(system.view()));
    this.server = ControlPortOpener.open(node.actors(), context, nodeAuthorizer, routes);
    nodeDisconnector.setServer(server);
    leader.announcer.complete(leaderAnnouncer);
    readExecutor.execute(() -> clockSync.follow(leaderRoute::leader));
  }

  /** Handles new events before the view does, to destroy keys and close connections first. */
  private void onEvents(List<LoggedEvent> events) {
    secretBox.destroyRemovedKeys(events);
    nodeDisconnector.onEvents(events);
  }

  public ExaminedManager healthSnapshot() {
    return new ExaminedManager(
        system.view().current(),
        system.journal(),
        system.viewFailure(),
        history.tree().error(),
        replayStatus().difference(),
        system.elections(),
        activeSwarm.limits(),
        system.duties(),
        history.growth()::measure);
  }

  public DiskForecast diskForecast() { // of the log's growth; does not block
    return history.growth().latest();
  }

  public ReplayCheck.Status replayStatus() {
    return replayCheck.status();
  }

  /** Saves the webhooks' delivery positions and transfers leadership. Called early in shutdown. */
  public void handOverLeadership() {
    Webhooks.flushCursors(webhooks, CATCH_UP_TIMEOUT);
    system.handOver();
  }

  /** The clock offsets of all nodes; only up to date on the leader. */
  public NodeClocks clocks() {
    return leader.clocks;
  }

  public ControlRoutes controlRoutes() {
    return routes;
  }

  public NodeAuthorizer nodeAuthorizer() {
    return nodeAuthorizer;
  }

  public boolean isManager(NodeId id) {
    var node = system.view().current().node(id);
    return node.isPresent() && node.get().value().managerStatus() != null;
  }

  /** Waits until this manager is the leader or has caught up with it, or until the timeout. */
  public void awaitLeader(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean upToDate = leaderRoute.isUpToDate(timeout);
    while (upToDate && !system.isCaughtUp() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  public CompletionStage<Void> whenRemovedFromRaft() {
    return system.raftGroup().removed();
  }

  public EngineTunnels tunnels() {
    return tunnels;
  }

  /** Queries the agents; works only while this manager is the leader. */
  public AgentQuestions agentQuestions() {
    return leader.agentQuestions();
  }

  public ManagerSystem system() {
    return system;
  }

  public ActiveSwarm activeSwarm() {
    return activeSwarm;
  }

  public EventHistory history() {
    return history.events();
  }

  public LiveBackup backups() {
    return history.backups();
  }

  public EventTree merkleTree() {
    return history.tree();
  }

  /** Closes everything except the journal, which is closed with the actor system. */
  @Override
  public void close() {
    leaderAnnouncer.close();
    autolock.close();
    history.tree().close();
    CompletableFuture<?> stopped = server.stop().toCompletableFuture();
    replayCheck.close();
    system.close();
    history.output().close();
    checkpoints.close();
    leaderRoute.close();
    secretBox.close();
    readExecutor.shutdownNow();
    try {
      stopped.join();
    } catch (CompletionException e) {
      LOG.warn("the control port did not close cleanly", e.getCause());
    }
  }
}
