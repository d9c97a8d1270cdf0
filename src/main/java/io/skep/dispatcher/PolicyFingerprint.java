package io.skep.dispatcher;

import io.skep.entity.cluster.Cluster;
import io.skep.model.NodeId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;

/**
 * A fingerprint of the state behind a node's certificate policy and its list of managers and
 * removed nodes. It is sent to nodes, so that they fetch that state only when it has changed.
 */
public final class PolicyFingerprint {
  private PolicyFingerprint() {}

  /** Returns the same on all managers. Covers the swarm spec, CAs, managers and removed nodes. */
  public static String of(LiveView live) {
    SwarmView view = live.current();
    Versioned<Cluster> cluster = view.cluster();
    int managers =
        live.managers().keySet().stream().map(NodeId::value).sorted().toList().hashCode();
    return (cluster == null ? 0 : cluster.index())
        + "."
        + view.removedNodes().lastIndex()
        + "."
        + Integer.toHexString(managers);
  }
}
