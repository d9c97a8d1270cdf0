package io.skep.orchestrator;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.FinishRootRotation;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.model.ClusterId;
import io.skep.model.spec.node.TlsInfo;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finishes a rotation of the root CA once every node has a certificate signed by the new root. A
 * node that is down delays this until it is back or removed, because it could not connect later.
 */
public final class RootRotationReconciler implements Planner<ClusterId> {
  @Override
  public String name() {
    return "root-rotation";
  }

  @Override
  public Plan plan(SwarmView view, ClusterId id, Instant now) {
    Plan.Builder builder = new Plan.Builder();
    Versioned<Cluster> cluster = view.cluster();
    if (cluster != null && cluster.value().rotation() != null) {
      TlsInfo newRoot = cluster.value().rotation().tlsInfo();
      String key = newRoot.certIssuerPublicKey();
      if (key != null && allNodesSignedBy(view, newRoot)) {
        builder.add(
            new PlannedCommand.ToCluster(new FinishRootRotation(key), causeIndex(view, cluster)));
      }
    }
    return builder.build();
  }

  /** Returns the log index of what ends the rotation: the last change of a node or the cluster. */
  private static long causeIndex(SwarmView view, Versioned<Cluster> cluster) {
    long latest = cluster.index();
    for (Versioned<Node> node : view.nodes().values()) {
      latest = Math.max(latest, node.index());
    }
    return latest;
  }

  private static boolean allNodesSignedBy(SwarmView view, TlsInfo newRoot) {
    return view.nodes().values().stream().allMatch(node -> isSignedBy(node.value(), newRoot));
  }

  private static boolean isSignedBy(Node node, TlsInfo newRoot) {
    @Nullable TlsInfo reported = node.description() == null ? null : node.description().tlsInfo();
    return reported != null
        && Objects.equals(reported.certIssuerPublicKey(), newRoot.certIssuerPublicKey())
        && Objects.equals(reported.certIssuerSubject(), newRoot.certIssuerSubject());
  }

  @Override
  public Set<ClusterId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case ClusterEvent.RootRotationStarted started -> allKeys(after);
      case NodeEvent.NodeDescribed described -> allKeys(after);
      case NodeEvent.NodeRemoved removed -> allKeys(after);
      default -> Set.of();
    };
  }

  @Override
  public Set<ClusterId> allKeys(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    return cluster == null || cluster.value().rotation() == null
        ? Set.of()
        : Set.of(cluster.value().id());
  }
}
