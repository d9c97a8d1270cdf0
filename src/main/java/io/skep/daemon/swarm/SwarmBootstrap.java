package io.skep.daemon.swarm;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.api.gate.SwarmInit;
import io.skep.api.http.ApiException;
import io.skep.ca.RootCa;
import io.skep.ca.SecretCipher;
import io.skep.ca.SwarmIdentity;
import io.skep.ca.UnlockKey;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.Release;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import io.skep.node.AdvertiseAddress;
import io.skep.node.ControlPortBindException;
import io.skep.node.FirstNode;
import io.skep.node.NodeKeys;
import io.skep.node.OwnAddress;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the first objects of a new swarm: the swarm, its first node and the default networks. */
public final class SwarmBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmBootstrap.class);

  private final SwarmInitialized swarm;
  private final @Nullable UpdateSwarm enableAutolock;
  private final JoinNode joinNode;
  private final SwarmState state;
  private final Meta meta; // the time, principal and cause of the commands
  private final IdSource ids = new IdSource(new SecureRandom());

  /** Creates certificates, tokens and the node's description. May block on the engine. */
  SwarmBootstrap(SwarmInit request, SwarmState state, NodeKeys nodeKeys, Engine engine, Meta meta) {
    SecureRandom random = new SecureRandom();
    SwarmIdentity identity =
        Objects.requireNonNullElseGet(
            request.identity(),
            () -> SwarmIdentity.create(state.clusterId().value(), meta.time(), random));
    RootCa ca = identity.rootCa(meta.time());
    nodeKeys.createManagerKeys(random);
    FirstNode.issueCertificate(request.spec(), state, nodeKeys, ca, meta, random);
    SecretCipher secretCipher = nodeKeys.secretCipher(); // encrypts secrets in the event log
    this.enableAutolock =
        request.autoLock()
            ? new UpdateSwarm(
                request.spec(),
                1,
                null,
                null,
                secretCipher.encrypt(UnlockKey.create(random).text()), // The unlock key.
                null)
            : null;
    this.state = state;
    this.meta = meta;
    this.swarm =
        new SwarmInitialized(
            state.clusterId(),
            request.spec(),
            ca.tlsInfo(),
            secretCipher.encrypt(ca.key()),
            secretCipher.encrypt(identity.workerToken()),
            secretCipher.encrypt(identity.managerToken()),
            request.addressPools(),
            request.subnetSize(),
            request.dataPathPort());
    NodeDescription description = engine.describe();
    this.joinNode =
        new JoinNode(
            new NodeSpec(null, Map.of(), NodeRole.MANAGER.toString(), request.availability()),
            new NodeDescription(
                    description.hostname(),
                    description.platform(),
                    description.resources(),
                    description.engine(),
                    ca.tlsInfo())
                .withRelease(Release.CURRENT)
                .withRoutes(description.routes()),
            new NodeStatus(NodeState.READY, null, state.advertiseAddress()),
            new ManagerStatus(true, Reachability.REACHABLE, state.controlAddress()));
  }

  /**
   * Returns the initial state of a new swarm's first node. Chooses free ports, and records in the
   * swarm's directory how the node's addresses were chosen.
   */
  static SwarmState initialState(
      SwarmInit request, @Nullable String defaultAdvertise, Path directory)
      throws IOException, AdvertiseAddress.InvalidAddressException {
    AdvertiseAddress.HostPort listen =
        new AdvertiseAddress.HostPort(request.listenHost(), request.listenPort());
    AdvertiseAddress.HostPort advertise =
        AdvertiseAddress.choose(request.advertiseHost(), defaultAdvertise, listen);
    int port = request.advertiseHost() == null ? listen.port() : request.advertisePort();
    Files.createDirectories(directory);
    new OwnAddress(directory)
        .recordSources(
            AddressSources.of(request.interfaces(), request.advertiseHost(), defaultAdvertise));
    SwarmIdentity identity = request.identity();
    return FirstNode.initialState(
        new ClusterId(identity == null ? new IdSource(new SecureRandom()).next() : identity.id()),
        listen,
        new AdvertiseAddress.HostPort(advertise.host(), port),
        request.dataPathHost());
  }

  static ApiException toApiException(Exception failure) {
    return switch (failure) {
      case AdvertiseAddress.InvalidAddressException invalid ->
          new ApiException(400, String.valueOf(invalid.getMessage()));
      case EngineException engineError ->
          new ApiException(503, "the engine does not describe this node: " + engineError.message());
      case StartupException portError
          when portError.getCause() instanceof ControlPortBindException ->
          new ApiException(500, String.valueOf(portError.getMessage()));
      default -> {
        LOG.error("could not create the swarm", failure);
        yield new ApiException(500, "could not create the swarm: " + failure.getMessage());
      }
    };
  }

  /** Stores the objects. Fails with a {@link StartupException} if a command is refused. */
  CompletionStage<Void> store(Commands commands) {
    return commands
        .cluster(new InitializeSwarm(swarm), meta)
        .thenAccept(SwarmBootstrap::requireDone)
        .thenCompose(
            done ->
                enableAutolock == null
                    ? CompletableFuture.completedFuture(new CommandResult.Done(false))
                    : commands.cluster(enableAutolock, meta))
        .thenAccept(SwarmBootstrap::requireDone)
        .thenCompose(done -> commands.node(state.nodeId(), joinNode, meta))
        .thenAccept(SwarmBootstrap::requireDone)
        .thenCompose(done -> createDefaultNetworks(commands));
  }

  private CompletionStage<Void> createDefaultNetworks(Commands commands) {
    CompletionStage<Void> chain = CompletableFuture.completedFuture(null);
    for (NetworkSpec spec : NetworkSpec.initial()) {
      NetworkId id = new NetworkId(ids.next());
      chain =
          chain
              .thenCompose(done -> commands.network(id, new CreateNetwork(spec), meta))
              .thenAccept(SwarmBootstrap::requireDone);
    }
    return chain;
  }

  private static void requireDone(CommandResult commandResult) {
    if (!(commandResult instanceof CommandResult.Done)) {
      throw new StartupException("the swarm's first event was not stored: " + commandResult);
    }
  }
}
