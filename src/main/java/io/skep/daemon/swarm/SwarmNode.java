package io.skep.daemon.swarm;

import io.skep.agent.Agent;
import io.skep.agent.AgentParts;
import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.engine.ContainerLogs;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.image.ImageCarrier;
import io.skep.agent.move.VolumeMoves;
import io.skep.agent.network.NodeNetworks;
import io.skep.agent.transfer.Carrier;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.usage.UsageSettings;
import io.skep.agent.volume.NodeVolumes;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.ca.Credentials;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeGossip;
import io.skep.daemon.peers.NodeSystem;
import io.skep.daemon.settings.Settings;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.diagnosis.conditions.HostConditions;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.node.StoredFormat;
import io.skep.node.SwarmState;
import io.skep.node.SwarmStateFile;
import io.skep.protocol.AgentMessage;
import io.skep.raft.GroupConfig;
import io.skep.timer.MonotonicClock;
import io.skep.transport.ControlClient;
import io.skep.transport.Relay;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * This node as a member of a swarm. Starts and stops its agent, its connections and, on a manager,
 * the {@link SwarmManager}. Instances are created by {@link NodeStart}. "Daemon" means Skep's own
 * process, and "engine" Docker Engine.
 */
public final class SwarmNode implements AutoCloseable {

  private final NodeSystem nodeSystem;
  private final EngineCalls calls;
  private final ContainerNetworks networks;
  private final NodeVolumes volumes;
  private final ExpectedVolumeStore expectedVolumes;
  private final NodeEngine nodeEngine;
  private final NodeHostCheck hostCheck =
      new NodeHostCheck(this::hostConditions, this::forHealthChecks);
  private final NodeContext context;
  private final CompletableFuture<Void> registered; // once the swarm has stored this node
  private final NodeDependencies daemon;
  private final RoleChange roles; // promotion and demotion
  private final NodeAttachments attachments; // of standalone containers to networks
  private final NodeGossip gossip = new NodeGossip();
  private final ManagerConnections connections;
  private final @Nullable SwarmManager manager;
  private final SwarmStateFile stateFile;
  private volatile boolean closed;
  private final NodeAddress address; // watches for changes of the host's addresses

  SwarmNode(SwarmState state, NodeKeys nodeKeys, NodeDependencies daemon, GroupConfig.Start start) {
    // Keeps the version of the swarm's storage format in a file.
    StoredFormat format = new StoredFormat(daemon.directory());
    this.daemon = daemon;
    this.stateFile = new SwarmStateFile(state, daemon.directory());
    this.address = new NodeAddress(daemon.directory(), stateFile);
    Settings settings = daemon.options().settings();
    Engine engine = daemon.options().taskEngine();
    this.calls = new EngineCalls(settings.agent().maxCalls(), settings.agent().maxLongCalls());
    this.nodeSystem =
        new NodeSystem(
            state.isManager()
                ? NodeSystem.managerConfig(
                    JournalLocation.actorSystemConfig(state, daemon.directory(), settings.all()))
                : NodeSystem.workerConfig(settings.all()),
            settings.stopTimeout());
    this.registered = new CompletableFuture<>();
    this.networks = NodeNetworks.start(state.nodeId(), engine);
    try {
      Credentials credentials = nodeKeys.credentials();
      this.nodeEngine =
          new NodeEngine(engine, credentials, state, networks, daemon.images(), daemon.logins());
      this.volumes =
          new NodeVolumes(daemon.options().volumeDrivers(), nodeEngine, new MonotonicClock());
      ControlClient client =
          ControlClient.of(nodeSystem.actors(), credentials, peer -> true, settings.control());
      Relay relay = new Relay(); // passes data transfers between nodes through a manager
      VolumeMoves moves = new VolumeMoves(engine, calls, daemon.directory().resolve("moves"));
      this.expectedVolumes = moves.expectedVolumes(); // those the leader says this node has
      // Carriers send volumes and images to other nodes.
      List<Carrier<?>> carriers = List.of(moves, new ImageCarrier(nodeEngine, daemon.images()));
      ActorRef<AgentMessage> agent =
          nodeSystem.spawnAgent(
              Agent.create(
                  new AgentParts(
                      state.nodeId(),
                      settings.agent(),
                      nodeEngine,
                      networks,
                      daemon.sockets(),
                      new UsageSampler(
                          UsageSettings.of(settings.all()), engine::usage, daemon.clock()),
                      volumes,
                      new NodeTransfers(ticket -> relay.dial(ticket, client), carriers),
                      moves,
                      hostCheck,
                      daemon.directory().resolve("agent"),
                      daemon.migrationDirectory(),
                      daemon.clock())));
      this.context =
          new NodeContext(
              state,
              daemon.directory(),
              nodeKeys,
              credentials,
              settings,
              engine,
              calls,
              daemon.clock(),
              agent,
              registered.minimalCompletionStage(),
              client,
              relay,
              daemon.api());
      this.roles = new RoleChange(context, stateFile, this::manager);
      this.attachments =
          new NodeAttachments(new LeaderRequests(context.client()), this::state, engine, networks);
      this.connections =
          new ManagerConnections(
              context,
              nodeSystem.actors(),
              gossip,
              new ContainerLogs(engine, calls),
              stateFile::storeManagers);
      this.manager =
          state.isManager()
              ? new SwarmManager(
                  context, nodeSystem, gossip, connections, daemon.leaderDependencies(), start)
              : null;
      if (manager != null) {
        // addListener returns the current state, whose format is stored at once.
        format.changed(manager.system().view().addListener(format), List.of());
      }
      credentials.onReplace(() -> daemon.onCertRenewed().accept(credentials.identity().role()));
    } catch (RuntimeException e) {
      nodeSystem.close();
      calls.close();
      networks.close();
      throw e;
    }
  }

  /** Starts the agent's session and the gossip. */
  void start() {
    registered.complete(null);
    networks.setReporter(attachments);
    connections.start();
    address.start(context.client(), connections, manager == null ? null : manager.system());
    gossip.start(context, manager == null ? peer -> true : manager.nodeAuthorizer(), this::isReady);
    if (manager != null) {
      roles.start(manager, () -> daemon.onCertRenewed().accept(NodeRole.MANAGER));
    }
  }

  public SwarmState state() {
    return stateFile.current();
  }

  /** Whether this node knows the leader; on a manager, whether it is in Raft and listed as one. */
  boolean isReady() {
    return manager == null
        ? connections.knownManagers().leader() != null
        : state().member() && manager.isManager(state().nodeId());
  }

  RoleChange roleChange() {
    return roles;
  }

  SwarmStateFile stateFile() {
    return stateFile;
  }

  NodeAddress address() {
    return address;
  }

  boolean isClosed() {
    return closed;
  }

  public Credentials credentials() {
    return context.credentials();
  }

  public NodeContext context() {
    return context;
  }

  public long networkRepairCount() {
    return networks.repairCount();
  }

  ExpectedVolumeStore expectedVolumes() {
    return expectedVolumes;
  }

  NodeAttachments attachments() {
    return attachments;
  }

  int defaultsVersion() {
    return connections.defaultsVersion(); // identifies the release whose defaults the swarm uses
  }

  ExaminedNode forHealthChecks() {
    return new NodeHealth(this, daemon, nodeEngine, volumes, networks, connections);
  }

  /** Empty until {@link #start}, because the agent already runs during construction. */
  private List<NodeCondition> hostConditions() {
    return registered.isDone()
        ? HostConditions.of(forHealthChecks(), daemon.clock().instant())
        : List.of();
  }

  NodeGossip gossip() {
    return gossip;
  }

  NodeSystem nodeSystem() {
    return nodeSystem;
  }

  public Optional<SwarmManager> manager() {
    return Optional.ofNullable(manager);
  }

  SwarmManager requireManager() {
    return manager().orElseThrow(() -> new IllegalStateException("this node is a worker"));
  }

  /** The swarm's data and commands for the API; empty on workers and until loaded. */
  Optional<ActiveSwarm> activeSwarm() {
    return manager().filter(self -> self.system().hasLoadedSwarm()).map(SwarmManager::activeSwarm);
  }

  LocalNodeStatus localStatus() {
    String connectionError = hostCheck.leaderRejection().orElseGet(connections::errorMessage);
    return new DockerInfoStatus(
            state(),
            manager,
            connections.knownManagers().ids(),
            connectionError,
            roles.lastJoinRefusal(),
            address)
        .status();
  }

  /** Stops the gossip without leaving it, so that a restart does not mark the node as down. */
  void killGossip() {
    gossip.kill();
  }

  /** Stops the node. Containers keep running, and the managers are informed of that. */
  @Override
  public void close() {
    closed = true;
    SwarmLeave.announceStopping(context.agent(), nodeSystem.actors());
    stateFile.close();
    roles.close();
    address.close();
    if (manager != null) {
      manager.close();
    }
    gossip.close();
    nodeSystem.close();
    calls.close();
    networks.close();
  }
}
