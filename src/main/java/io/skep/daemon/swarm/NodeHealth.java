package io.skep.daemon.swarm;

import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.volume.NodeVolumes;
import io.skep.ca.Credentials;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.diagnosis.conditions.ExaminedManager;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.external.csi.DriverPaths;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.node.SwarmState;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Frame;
import io.skep.state.SwarmView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state of a running node, as {@code skep health} and {@code skep doctor} read it. */
record NodeHealth(
    SwarmNode node,
    NodeDependencies daemon,
    NodeEngine engine,
    NodeVolumes volumes,
    ContainerNetworks networks,
    ManagerConnections connections)
    implements ExaminedNode {
  @Override
  public SwarmState state() {
    return node.state();
  }

  @Override
  public Credentials credentials() {
    return node.credentials();
  }

  @Override
  public Optional<ExaminedManager> asManager() {
    return node.manager().map(SwarmManager::healthSnapshot);
  }

  @Override
  public Optional<String> missingNetworkSupport() {
    return networks.unavailableReason();
  }

  @Override
  public Optional<String> networkFailure() {
    return networks.lastFailure();
  }

  @Override
  public List<NodeCondition> packetLoss() {
    return networks.packetLoss();
  }

  @Override
  public Optional<String> addressProblem() {
    return node.address().problem();
  }

  @Override
  public BackupWatch backups() {
    return daemon.backups();
  }

  @Override
  public Path dataDirectory() {
    return daemon.directory();
  }

  @Override
  public List<Path> engineDirectories() {
    return daemon.options().engineIsLocal() ? engine.knownDirectories() : List.of();
  }

  @Override
  public List<String> driverErrors() {
    return volumes.driverErrors();
  }

  @Override
  public List<DriverPaths> driverPlugins() {
    return daemon.options().volumeDrivers().pluginPaths();
  }

  @Override
  public AgentAnswer examineHost() throws InterruptedException {
    // ReadHost checks the firewalls; here without an overlay address, or senders to test.
    return networks.answer(new AgentQuestion.ReadHost("", List.of()));
  }

  @Override
  public Set<NodeId> gossipIsolatedNodes(SwarmView view) {
    return node.gossip().isolatedNodes(view);
  }

  @Override
  public List<Frame.Clock> wrongClocks() {
    return connections.skewedClocks();
  }

  @Override
  public Optional<String> promotionBlocker() {
    return node.roleChange().controlPortError();
  }
}
