package io.skep.diagnosis.conditions;

import io.skep.ca.Credentials;
import io.skep.external.csi.DriverPaths;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.node.SwarmState;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.Frame;
import io.skep.state.SwarmView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A swarm node, as the checks of {@code skep health} and {@code skep doctor} see it. */
public interface ExaminedNode {
  SwarmState state(); // this node's stored membership: its role and addresses

  Credentials credentials();

  /** The nodes with wrong clocks, as reported by the leader. */
  List<Frame.Clock> wrongClocks();

  /** The nodes known to be cut off from the gossip by which nodes detect failures. */
  Set<NodeId> gossipIsolatedNodes(SwarmView view);

  /** What this host is missing for overlay networks; empty if nothing. */
  Optional<String> missingNetworkSupport();

  /** Why the last attempt to apply the swarm's network settings failed; empty if it did not. */
  Optional<String> networkFailure();

  /** A condition for each network path to another node that loses packets. */
  List<NodeCondition> packetLoss();

  /** A message with a remedy if this host has lost its advertised address. */
  Optional<String> addressProblem();

  BackupWatch backups(); // notices when this host's backups stop succeeding

  Path dataDirectory();

  /** The engine's data and image directories, if they are known and on this host. */
  List<Path> engineDirectories();

  /** The errors of this host's CSI drivers that did not answer their last call. */
  List<String> driverErrors();

  /** The socket and directories of each CSI plugin of this host's engine; blocks. */
  List<DriverPaths> driverPlugins();

  /** Inspects this host for what blocks the swarm's networks; may take a few seconds. */
  AgentAnswer examineHost() throws InterruptedException;

  /** The current state of this node's manager role; empty on a worker. */
  Optional<ExaminedManager> asManager();

  /** Why this promoted node is still a worker; empty if nothing blocks the promotion. */
  Optional<String> promotionBlocker();
}
