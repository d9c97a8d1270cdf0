package io.skep.daemon.swarm;

import io.skep.agent.Agent;
import io.skep.agent.ApiSockets;
import io.skep.agent.ContainerNetworks;
import io.skep.agent.csi.DriverPlace;
import io.skep.agent.engine.ContainerLogs;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.image.NodeImages;
import io.skep.agent.network.NodeNetworks;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.usage.UsageSettings;
import io.skep.agent.volume.NodeVolumes;
import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.SwarmJoinService;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmInit;
import io.skep.api.http.ForwardedApi;
import io.skep.audit.output.OutputFiles;
import io.skep.ca.Credentials;
import io.skep.daemon.manager.JournalOpening;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeGossip;
import io.skep.daemon.peers.NodeSystem;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.diagnosis.health.ExaminedManager;
import io.skep.diagnosis.health.ExaminedNode;
import io.skep.diagnosis.health.HostConditions;
import io.skep.files.Directories;
import io.skep.leader.Duties;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AdvertiseAddress;
import io.skep.node.JournalPlace;
import io.skep.node.NodeKeys;
import io.skep.node.StoredFormat;
import io.skep.node.SwarmState;
import io.skep.node.SwarmStateFile;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Frame;
import io.skep.raft.GroupConfig;
import io.skep.state.SwarmView;
import io.skep.timer.SteadyClock;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ManagerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * This node as a member of a swarm: its state, its keys, its agent and, on managers, the manager
 * part.
 */
public final class SwarmNode implements ExaminedNode, AutoCloseable {

  /** The time limit for becoming the leader of a new swarm and storing its first objects. */
  static final Duration FOUNDING = Duration.ofSeconds(60);

  private final NodeSystem node;
  private final NodeHostCheck hostCheck = new NodeHostCheck(this::hostConditions);
  private final EngineCalls calls;
  private final ContainerNetworks networks;
  private final NodeVolumes volumes;
  private final CertifiedEngine certified;
  private final NodeContext context;
  private final CompletableFuture<Void> founded;
  private final Surroundings surroundings;
  private final RaftGroupLeave exit;
  private final NodeAttachments attachments;
  private final NodeGossip gossip = new NodeGossip();
  private final ManagerConnections links;
  private final @Nullable SwarmManager manager;
  private final SwarmStateFile kept;
  private volatile boolean closed;
  private volatile @Nullable ControlException notTaken;
  private final NodeAddress address;
  private @Nullable Thread entry;

  /**
   * The daemon's parts that do not depend on the swarm.
   *
   * @param renewed gets the role in this node's certificate after each renewal
   */
  record Surroundings(
      DaemonOptions options,
      Path folder,
      InstantSource clock,
      ForwardedApi api,
      Duties.Outside outside,
      @Nullable ApiSockets sockets,
      NodeImages images,
      Consumer<NodeRole> renewed) {}

  /** Starts a node. */
  interface Opening {
    SwarmNode open() throws IOException;
  }

  private SwarmNode(
      SwarmState state, NodeKeys nodeKeys, Surroundings around, GroupConfig.Start start) {
    StoredFormat format = new StoredFormat(around.folder());
    this.surroundings = around;
    this.kept = new SwarmStateFile(state, around.folder());
    this.address = new NodeAddress(around.folder(), kept);
    Settings settings = around.options().settings();
    Engine engine = around.options().containers();
    this.calls = new EngineCalls(settings.agent().calls(), settings.agent().longCalls());
    this.node =
        new NodeSystem(
            state.isManager()
                ? NodeSystem.ofManager(JournalPlace.config(state, around.folder(), settings.all()))
                : NodeSystem.ofWorker(settings.all()),
            settings.stopTimeout());
    this.founded = new CompletableFuture<>();
    this.networks = NodeNetworks.start(state.nodeId(), engine);
    try {
      Credentials credentials = nodeKeys.credentials();
      this.certified =
          new CertifiedEngine(
              engine, credentials, state.dataPathAddress(), networks, around.images());
      this.volumes = new NodeVolumes(around.options().drivers(), certified, new SteadyClock());
      ActorRef<AgentMessage> agent =
          node.agent(
              Agent.create(
                  state.nodeId(),
                  settings.agent(),
                  certified,
                  networks,
                  around.sockets(),
                  new UsageSampler(UsageSettings.of(settings.all()), engine::usage, around.clock()),
                  volumes,
                  hostCheck,
                  around.folder().resolve("agent"),
                  around.clock()));
      this.context =
          new NodeContext(
              state,
              around.folder(),
              nodeKeys,
              credentials,
              settings,
              engine,
              calls,
              around.clock(),
              agent,
              founded.minimalCompletionStage(),
              ControlClient.of(node.actors(), credentials, peer -> true, settings.control()),
              around.api());
      this.exit = new RaftGroupLeave(context.client());
      this.attachments =
          new NodeAttachments(new LeaderRequests(context.client()), this::state, engine, networks);
      this.links =
          new ManagerConnections(
              context, node.actors(), gossip, new ContainerLogs(engine, calls), kept::keepManagers);
      this.manager =
          state.isManager()
              ? new SwarmManager(context, node, gossip, links, around.outside(), start)
              : null;
      if (manager != null) {
        format.changed(manager.system().view().listen(format), List.of());
      }
      credentials.onReplace(() -> around.renewed().accept(credentials.identity().role()));
    } catch (RuntimeException e) {
      node.close();
      calls.close();
      networks.close();
      throw e;
    }
  }

  /**
   * Starts a node from its stored state. On managers, waits a limited time until there is a leader
   * and the view is up to date.
   */
  static SwarmNode restore(SwarmState state, NodeKeys nodeKeys, Surroundings around) {
    SwarmNode swarmNode =
        new SwarmNode(
            state,
            nodeKeys,
            around,
            state.member() ? GroupConfig.Start.FOUND : GroupConfig.Start.JOIN);
    swarmNode.begin();
    SwarmManager manager = swarmNode.manager;
    if (manager != null && state.member()) {
      manager.awaitLeader(around.options().settings().leaderWait());
    }
    return swarmNode;
  }

  /**
   * Starts a node in a new role. Writes the state first, and deletes the data that the new role
   * does not need, such as the journal.
   */
  static SwarmNode inRole(SwarmState state, NodeKeys nodeKeys, Surroundings around)
      throws IOException {
    if (!state.member()) {
      // After a crash, a state with "member" but no journal would start a new Raft group.
      state.as(NodeRole.WORKER, false).write(around.folder());
      JournalPlace.delete(around.folder());
      Directories.delete(OutputFiles.folder(around.folder()));
    }
    if (!state.isManager()) {
      nodeKeys.forgetShared();
    }
    state.write(around.folder());
    return restore(state, nodeKeys, around);
  }

  /** Creates a node without starting it; see {@link #begin}. */
  static SwarmNode opened(
      SwarmState state, NodeKeys nodeKeys, Surroundings around, GroupConfig.Start start) {
    return new SwarmNode(state, nodeKeys, around, start);
  }

  /** Creates a swarm. The state is written last, so that an interrupted attempt leaves no swarm. */
  static SwarmNode make(SwarmInit request, Meta meta, Surroundings around)
      throws IOException, AdvertiseAddress.Unusable {
    SwarmState state =
        SwarmBootstrap.state(request, around.options().defaultAdvertiseAddress(), around.folder());
    NodeKeys nodeKeys = NodeKeys.empty(around.folder());
    SwarmBootstrap swarmBootstrap =
        new SwarmBootstrap(request, state, nodeKeys, around.options().containers(), meta);
    SwarmNode swarmNode = new SwarmNode(state, nodeKeys, around, GroupConfig.Start.FOUND);
    try {
      ManagerSystem system = swarmNode.requireManager().system();
      system.awaitLed(FOUNDING);
      ManagerSystem.await(swarmBootstrap.in(system.commands()), FOUNDING);
      swarmNode.kept.write();
      swarmNode.begin();
      return swarmNode;
    } catch (IOException | RuntimeException e) {
      swarmNode.close();
      throw e;
    }
  }

  /** Starts the agent's session and the gossip. */
  void begin() {
    founded.complete(null);
    networks.reportTo(attachments);
    links.begin();
    address.begin(context.client(), links, manager == null ? null : manager.system());
    gossip.start(context, manager == null ? peer -> true : manager.admission());
    if (manager != null && !state().member()) {
      entry =
          new RaftGroupJoin(context.client())
              .enterInTime(
                  this::state,
                  () -> JournalOpening.unfit(manager.system(), context.settings().all()),
                  refused -> notTaken = refused,
                  () -> {
                    kept.update(now -> now.as(NodeRole.MANAGER, true));
                    notTaken = null;
                  });
    }
    if (manager != null) {
      exit.watch(
          manager.removed(), this::state, () -> surroundings.renewed().accept(NodeRole.MANAGER));
    }
  }

  @Override
  public SwarmState state() {
    return kept.now();
  }

  /**
   * Whether the node must be restarted, because its role has changed or it must join the Raft group
   * again.
   */
  boolean hasOtherRole() {
    return exit.isWantedAgain() || context.credentials().identity().role() != state().role();
  }

  /**
   * The state for the node's new role. A new manager fetches the shared keys first.
   *
   * @throws ControlException if no manager sends them
   */
  SwarmState prepareRole() throws InterruptedException, IOException {
    NodeRole role = context.credentials().identity().role();
    if (role == NodeRole.MANAGER) {
      NodeKeys.Shared shared = new RaftGroupJoin(context.client()).keys(state().managers());
      JournalPlace.requireSame(shared.at(), context.settings().all());
      context.keys().share(shared);
    }
    return state().as(role, false).knowing(state().managersWith(seenManagers()));
  }

  /** The managers in this manager's view, which may be outdated or empty. */
  private List<String> seenManagers() {
    return manager().stream()
        .flatMap(self -> SwarmJoinService.managers(self.system().view()).stream())
        .map(ManagerAddress::address)
        .toList();
  }

  /**
   * Whether the managers have registered this node; on managers, also whether its view includes it.
   */
  boolean isReady() {
    return manager == null
        ? links.heard().leader() != null
        : state().member() && manager.hasManager(state().nodeId());
  }

  /**
   * Why the other managers cannot reach this new manager at its advertised address; empty if they
   * can.
   */
  Optional<String> unreached() {
    return Optional.ofNullable(notTaken)
        .filter(refusal -> refusal.status() == ManagerPromotion.NOT_REACHED)
        .map(Throwable::getMessage);
  }

  NodeAddress address() {
    return address;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public Credentials credentials() {
    return context.credentials();
  }

  @Override
  public Optional<ExaminedManager> asManager() {
    return manager().map(SwarmManager::examined);
  }

  public NodeContext context() {
    return context;
  }

  /** How many network settings of this host were corrected since the start. */
  public long networkRepairs() {
    return networks.repairs();
  }

  /** Connects containers that belong to no task to the swarm's networks. */
  NodeAttachments attachments() {
    return attachments;
  }

  @Override
  public Optional<String> networkTrouble() {
    return networks.trouble();
  }

  /** The agent starts while this node is still being constructed. */
  private List<NodeCondition> hostConditions() {
    return founded.isDone() ? HostConditions.of(this, surroundings.clock().instant()) : List.of();
  }

  @Override
  public Optional<String> networkFailure() {
    return networks.failure();
  }

  @Override
  public Optional<String> addressTrouble() {
    return address.trouble();
  }

  @Override
  public Path dataDirectory() {
    return surroundings.folder();
  }

  @Override
  public Optional<Path> engineRoot() {
    return certified.knownRoot().filter(_ -> surroundings.options().engineIsLocal());
  }

  @Override
  public List<String> driverTroubles() {
    return volumes.troubles();
  }

  @Override
  public List<DriverPlace> driverPlugins() {
    return surroundings.options().drivers().pluginPlaces();
  }

  @Override
  public AgentAnswer examineHost() throws InterruptedException {
    return networks.answer(new AgentQuestion.ReadHost("", List.of()));
  }

  @Override
  public Set<NodeId> withoutGossip(SwarmView view) {
    return gossip.apart(view);
  }

  NodeGossip gossip() {
    return gossip;
  }

  NodeSystem node() {
    return node;
  }

  /** The manager part; empty on workers. */
  public Optional<SwarmManager> manager() {
    return Optional.ofNullable(manager);
  }

  SwarmManager requireManager() {
    return manager().orElseThrow(() -> new IllegalStateException("this node is a worker"));
  }

  /**
   * The swarm's data and commands for the API; empty on workers and until a new manager has read
   * them.
   */
  Optional<ActiveSwarm> active() {
    return manager().filter(self -> self.system().knowsItsSwarm()).map(SwarmManager::active);
  }

  @Override
  public List<Frame.Clock> clocks() {
    return links.clocks();
  }

  /** The status for {@code docker info}. */
  LocalNodeStatus localStatus() {
    String connection = hostCheck.refusal().orElseGet(links::trouble);
    return new DockerInfoStatus(state(), manager, connection, notTaken, address).status();
  }

  /**
   * Stops the gossip without leaving its cluster. Used before a restart of the node, which would
   * otherwise be reported as down.
   */
  void vanish() {
    gossip.vanish();
  }

  /** Stops the node. Containers keep running, and the managers are informed of that. */
  @Override
  public void close() {
    closed = true;
    SwarmLeave.sayStopping(context.agent(), node.actors());
    kept.close();
    exit.close();
    if (entry != null) {
      entry.interrupt();
    }
    address.close();
    if (manager != null) {
      manager.close();
    }
    gossip.close();
    node.close();
    calls.close();
    networks.close();
  }
}
