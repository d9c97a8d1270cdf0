package io.skep.diagnosis.health;

import io.skep.agent.csi.DriverPlace;
import io.skep.ca.Credentials;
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

/** A node of a swarm, as the checks of {@code skep health} and {@code skep doctor} see it. */
public interface ExaminedNode {
  SwarmState state();

  Credentials credentials();

  /** The nodes with wrong clocks, as reported by the leader. */
  List<Frame.Clock> clocks();

  /** The nodes that have no gossip with the others of their cell, as far as this one knows. */
  Set<NodeId> withoutGossip(SwarmView view);

  /** What this host lacks to connect its containers to others; empty if nothing. */
  Optional<String> networkTrouble();

  /** Why the last attempt to apply the swarm's networks has failed; empty if it has not. */
  Optional<String> networkFailure();

  /** On which ways to other nodes packets are lost; empty if on none. */
  List<NodeCondition> packetLoss();

  /** How this host has lost its advertised address, with the remedy; empty if it has it. */
  Optional<String> addressTrouble();

  /** The backups that are made through this node. */
  BackupWatch backups();

  /** The directory with this node's files. */
  Path dataDirectory();

  /** The directories with the engine's files and images, if they are known and on this host. */
  List<Path> engineDirectories();

  /** What is wrong with the CSI drivers of this host that did not answer the last time. */
  List<String> driverTroubles();

  /** Where the CSI plugins of this host's engine are expected; blocks. */
  List<DriverPlace> driverPlugins();

  /** What on this host is in the way of the swarm's networks; may take some seconds. */
  AgentAnswer examineHost() throws InterruptedException;

  /** The present state of its manager; empty on a worker. */
  Optional<ExaminedManager> asManager();

  /** Why this promoted node stays a worker; empty if nothing hinders it. */
  Optional<String> promotionTrouble();
}
