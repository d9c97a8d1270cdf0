package io.skep.daemon.manager;

import io.skep.access.Access;
import io.skep.agent.engine.ContainerLogs;
import io.skep.api.control.ContainerAttachmentRoute;
import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.NeededImagesRoute;
import io.skep.api.control.NetworkCheckRoute;
import io.skep.api.control.OutputExchange;
import io.skep.api.control.RecordsRoute;
import io.skep.api.control.SessionRoutes;
import io.skep.api.control.SwarmJoinService;
import io.skep.api.control.ViewDigests;
import io.skep.api.forwarding.AbandonedRequests;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.api.forwarding.ReadIndexWait;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Questions;
import io.skep.api.gate.SwarmHistory;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.history.EventHistory;
import io.skep.audit.output.LastOutput;
import io.skep.audit.output.OutputFiles;
import io.skep.audit.output.OutputSettings;
import io.skep.audit.replay.ReplayCheck;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.trail.TrailConfig;
import io.skep.audit.webhook.Webhooks;
import io.skep.backup.LiveBackup;
import io.skep.backup.StoredSwarm;
import io.skep.ca.ExternalAuthorities;
import io.skep.command.RefusalLimit;
import io.skep.command.SwarmClock;
import io.skep.daemon.peers.EngineTunnels;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeGossip;
import io.skep.daemon.peers.NodeSystem;
import io.skep.daemon.settings.Settings;
import io.skep.diagnosis.health.ExaminedManager;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.dispatcher.LogBroker;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.dispatcher.SessionQuestions;
import io.skep.dispatcher.SessionServer;
import io.skep.entity.CommandResult;
import io.skep.entity.refusal.CommandRefused;
import io.skep.journal.SwarmJournal;
import io.skep.leader.Agents;
import io.skep.leader.Duties;
import io.skep.leader.TermActors;
import io.skep.membership.admission.CertificateIssuer;
import io.skep.membership.admission.NodeAuthorizer;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.node.Autolock;
import io.skep.node.JournalPlace;
import io.skep.node.StartupException;
import io.skep.node.SwarmSecretBox;
import io.skep.protocol.AgentQuestions;
import io.skep.raft.GroupConfig;
import io.skep.state.LoggedEvent;
import io.skep.state.checkpoint.ViewCheckpoints;
import io.skep.transport.ControlRoutes;
import io.skep.transport.ControlServer;
import io.skep.transport.JoinRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.SystemMaterializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The manager part of this node: its journal, its view and its control port. */
public final class SwarmManager implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmManager.class);

  private static final Duration POLL = Duration.ofMillis(5);

  /** How long a node may take to start sending a log. */
  private static final Duration LOGS_BEGIN = Duration.ofSeconds(5);

  /** How long a response waits for the view to catch up with the leader. */
  private static final Duration CATCH_UP = Duration.ofMillis(500);

  private final SwarmSecretBox box;
  private final ActorRef<SessionServer.Message> gate;
  private final LeaderAnnouncer leaderAnnouncer;
  private final Autolock autolock;
  private final LogBroker logs;
  private final EngineTunnels tunnels;
  private final NetworkCheck networkCheck;
  private final CompletableFuture<AgentQuestions> questions = new CompletableFuture<>();
  private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
  private final ViewCheckpoints checkpoints;
  private final ReplayCheck replayCheck;
  private final ManagerSystem system;
  private final RefusalLimit refusals = new RefusalLimit(this::refused);
  private final CompletableFuture<Agents> announcer = new CompletableFuture<>();
  private final Agents agents;
  private final CompletableFuture<LastOutput> output = new CompletableFuture<>();
  private final ControlRoutes routes;
  private final ControlServer server;
  private final ActiveSwarm active;
  private final EventHistory eventHistory;
  private final EventTree tree;
  private final LiveBackup backups;
  private final Webhooks.Context webhooks;
  private final LeaderRoute route;
  private final NodeAuthorizer nodeAuthorizer;
  private final NodeDisconnector nodeDisconnector;
  private final NodeClocks clocks = new NodeClocks();
  private final SwarmClock clock;
  private final IdSource ids = new IdSource(new SecureRandom());

  /**
   * Opens the journal, then the control port.
   *
   * @param start how a new journal gets its Raft group
   * @throws StartupException if either cannot be opened
   */
  public SwarmManager(
      NodeContext context,
      NodeSystem node,
      NodeGossip gossip,
      ManagerConnections links,
      Duties.Outside outside,
      GroupConfig.Start start) {
    this.box = ManagerFiles.box(context);
    this.clock = ClockFile.open(context.folder(), context.clock());
    this.agents = new LateAgents(announcer.thenCombine(context.founded(), (ready, _) -> ready));
    this.nodeAuthorizer = new NodeAuthorizer(context.credentials());
    this.nodeDisconnector = new NodeDisconnector(context.credentials(), gossip, this::hasManager);
    SwarmJournal journal =
        JournalOpening.open(
            node.actors(),
            context.state(),
            context.folder(),
            context.keys(),
            context.credentials(),
            nodeAuthorizer,
            start);
    this.checkpoints = checkpoints(context, journal);
    this.system =
        new ManagerSystem(
            node.actors(),
            "the swarm",
            journal,
            checkpoints,
            this::follow,
            view -> leading(context, journal, () -> gossip.missing(view.current()), outside));
    nodeDisconnector.begin(system.view().current().removedNodes());
    this.gate =
        node.actors()
            .systemActorOf(
                SessionServer.create(
                    context.credentials().identity().node(),
                    system.view(),
                    context.settings().membership().session(),
                    gossip.cells()),
                "gate",
                Props.empty());
    this.leaderAnnouncer = new LeaderAnnouncer(node.actors(), system, gossip, links, gate, clocks);
    this.tunnels = new EngineTunnels(context, node.actors(), gate);
    this.autolock = new Autolock(context.keys(), system.view());
    this.logs =
        new LogBroker(
            context.state().nodeId(),
            new ContainerLogs(context.engine(), context.calls()),
            system.view(),
            node.actors(),
            gate,
            ids,
            readers,
            LOGS_BEGIN);
    questions.complete(
        new SessionQuestions(context.state().nodeId(), context.agent(), gate, node.actors()));
    this.networkCheck = new NetworkCheck(system.view(), questions(), clocks::apart, readers);
    output.complete(output(context));
    this.eventHistory = new EventHistory(journal.log());
    this.tree = ManagerFiles.tree(context, journal);
    this.backups =
        new LiveBackup(
            new StoredSwarm(context.folder(), context.state(), context.keys()),
            context.settings().all(),
            system.view(),
            journal,
            output.join().store());
    this.webhooks =
        new Webhooks.Context(
            system.view(), eventHistory, system.commands(), box, context.clock(), ids);
    ReadIndexWait readIndexWait = new ReadIndexWait(system.view(), CATCH_UP);
    this.route =
        new LeaderRoute(
            journal.managers(),
            system.view(),
            system.leaderCommands(),
            new ForwardedRequest(
                context.client(),
                readIndexWait,
                SystemMaterializer.get(node.actors()).materializer()),
            SwarmHistory.of(eventHistory),
            readIndexWait,
            system,
            context.settings().leaderWait());
    this.replayCheck =
        new ReplayCheck(
            journal.log(),
            checkpoints,
            index -> ViewDigests.ofLeader(context.client(), route::leader, index));
    checkpoints.listen(replayCheck);
    nodeAuthorizer.follow(system.view(), system::leads);
    this.active =
        new ActiveSwarm(
            system.view(),
            system.commands(),
            logs,
            networkCheck,
            SwarmHistory.of(eventHistory),
            box,
            ExternalAuthorities.of(context.credentials()),
            refusals,
            route,
            ids,
            outside.secretDrivers(),
            new Questions(Limits.of(context.settings().all())),
            Optional.of(output.join()));
    this.routes = routes(context, node, journal, links);
    this.server = ControlOpening.open(node.actors(), context, nodeAuthorizer, routes);
    nodeDisconnector.at(server);
    announcer.complete(leaderAnnouncer);
  }

  private TermActors.Dependencies leading(
      NodeContext context,
      SwarmJournal journal,
      Supplier<Set<NodeId>> unreachable,
      Duties.Outside outside) {
    Settings settings = context.settings();
    Duties.Manager manager =
        new Duties.Manager(
            journal,
            NodeMonitoring.gossip(unreachable, settings.membership().failureDetector(), clocks),
            agents,
            clocks,
            refusals,
            RetentionSettings.of(settings.all().getConfig("skep")),
            TrailConfig.of(settings.all()),
            settings.discovery(),
            output,
            questions());
    return new TermActors.Dependencies(
        settings.leader(), journal, clock, ids, box, term -> Duties.all(term, manager, outside));
  }

  private LastOutput output(NodeContext context) {
    return new LastOutput(
        new LastOutput.Context(
            context.state().nodeId(),
            system.view(),
            questions(),
            new OutputExchange(context.client()),
            OutputSettings.of(context.settings().all().getConfig("skep")),
            context.clock()),
        new OutputFiles(context.folder(), context.keys().vault()));
  }

  private ViewCheckpoints checkpoints(NodeContext context, SwarmJournal journal) {
    Path views = JournalPlace.folder(context.folder()).resolve("views");
    try {
      return ViewCheckpoints.open(
          views,
          journal.log(),
          journal.cipher(),
          ViewCheckpoints.Limits.of(context.settings().all().getConfig("skep.checkpoints")),
          box::isSettled);
    } catch (IOException e) {
      throw new StartupException("the directory " + views + " cannot be used: " + e, e);
    }
  }

  /** Whether this manager's view is up to date. */
  private boolean knowsAll() {
    return route.stale().isEmpty();
  }

  /** Handles new events before the view does: keys are destroyed and connections closed first. */
  private void follow(List<LoggedEvent> events) {
    clock.observe(events);
    box.follow(events);
    nodeDisconnector.follow(events);
  }

  private ControlRoutes routes(
      NodeContext context, NodeSystem node, SwarmJournal journal, ManagerConnections links) {
    SwarmJoinService joinService =
        new SwarmJoinService(
            system,
            route::leader,
            this::knowsAll,
            new CertificateIssuer(
                context.keys().vault(),
                ExternalAuthorities.of(context.credentials()),
                context.clock()),
            context.clock(),
            ids);
    links.issueBy(
        ask ->
            system
                .view()
                .reached(system.length())
                .thenComposeAsync(
                    _ -> joinService.renewOwn(context.state().nodeId(), ask), readers));
    AbandonedRequests abandoned = new AbandonedRequests();
    return JoinRoutes.of(joinService, context.client())
        .and(SessionRoutes.of(node.actors(), gate, logs))
        .and(tunnels.routes())
        .and(OutputExchange.routes(output.join().store(), readers))
        .and(new NetworkCheckRoute(system, networkCheck).routes())
        .and(new ViewDigests(system.view(), journal.log(), readers).routes())
        .and(
            new ManagerPromotion(
                    system,
                    context.keys(),
                    JournalPlace.place(context.settings().all()),
                    context.clock(),
                    ids)
                .routes())
        .and(AddressControl.routes(context, system, links, node.actors(), gate, ids))
        .and(new ContainerAttachmentRoute(system, context.clock(), ids).routes())
        .and(new RecordsRoute(system, context.clock()).routes())
        .and(new NeededImagesRoute(system.view(), journal, readers).routes())
        .and(abandoned.routes())
        .with(
            "*",
            ForwardedRequest.PATH + "/{rest...}",
            Access.MANAGER,
            request -> ForwardedRequest.receive(request, context.api(), journal, abandoned));
  }

  private void refused(CommandRefused refused, Meta meta) {
    system
        .commands()
        .refusal(ids.next(), refused, meta)
        .thenAccept(
            commandResult -> {
              if (!(commandResult instanceof CommandResult.Done)) {
                LOG.warn(
                    "could not record a refused command of {}: {}",
                    meta.principal(),
                    commandResult);
              }
            });
  }

  /** The state of this manager, for the health checks. */
  public ExaminedManager examined() {
    return new ExaminedManager(
        system.view().current(),
        system.journal(),
        system.stuck(),
        tree.trouble(),
        replay().difference(),
        system.elections(),
        active.limits(),
        system.duties());
  }

  /** The results of the comparison of this manager's view with its log. */
  public ReplayCheck.Status replay() {
    return replayCheck.status();
  }

  /**
   * Stores how far subscribers are, and passes the leadership on. Called first when the daemon
   * stops.
   */
  public void handOver() {
    Webhooks.store(webhooks, CATCH_UP);
    system.handOver();
  }

  /** The clocks of all nodes; only up to date on the leader. */
  public NodeClocks clocks() {
    return clocks;
  }

  /** The routes of the control port. */
  public ControlRoutes routes() {
    return routes;
  }

  public NodeAuthorizer admission() {
    return nodeAuthorizer;
  }

  /** Whether this node is a manager in this manager's view. */
  public boolean hasManager(NodeId id) {
    var node = system.view().current().node(id);
    return node.isPresent() && node.get().value().managerStatus() != null;
  }

  /**
   * Waits until this manager is the leader or has caught up with it, but not longer than the limit.
   */
  public void awaitLeader(Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    boolean known = route.isUpToDate(limit);
    while (known && !system.isSettled() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Completes when this manager has been removed from the Raft group. */
  public CompletionStage<Void> removed() {
    return system.managers().removed();
  }

  public EngineTunnels tunnels() {
    return tunnels;
  }

  /** Asks the agents, while this manager leads. */
  public AgentQuestions questions() {
    return (node, question, limit) -> questions.thenCompose(it -> it.ask(node, question, limit));
  }

  public ManagerSystem system() {
    return system;
  }

  public ActiveSwarm active() {
    return active;
  }

  public EventHistory history() {
    return eventHistory;
  }

  public LiveBackup backups() {
    return backups;
  }

  /** The Merkle tree over the log. */
  public EventTree tree() {
    return tree;
  }

  /**
   * Closes the control port, the leader's actors and the view. The journal is closed with the actor
   * system.
   */
  @Override
  public void close() {
    leaderAnnouncer.close();
    autolock.close();
    tree.close();
    CompletableFuture<?> stopped = server.stop().toCompletableFuture();
    replayCheck.close();
    system.close();
    output.join().close();
    checkpoints.close();
    route.close();
    box.close();
    readers.shutdownNow();
    try {
      stopped.join();
    } catch (CompletionException e) {
      LOG.warn("the control port did not close cleanly", e.getCause());
    }
  }
}
