package io.skep.ca.rotation;

import io.skep.ca.JoinToken;
import io.skep.ca.UnlockKey;
import io.skep.ca.rotation.RootRotationRequest.Means;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.model.Sealed;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.validation.SwarmSpecs;
import java.time.Instant;
import java.util.Objects;

/** The tokens and the key that a client wants to rotate with an update of the swarm. */
public record KeyRotation(boolean workerToken, boolean managerToken, boolean unlockKey) {
  /**
   * Returns the command for a swarm update, with the new tokens and keys that the update needs.
   * Blocks and throws like {@link RootRotationRequest#wanted}.
   */
  public UpdateSwarm command(SwarmSpec sent, Cluster cluster, Means means, Instant now) {
    boolean needsKey = sent.locksManagers() && (unlockKey || cluster.unlockKey() == null);
    return new UpdateSwarm(
        SwarmSpecs.updated(sent),
        cluster.revision(),
        workerToken ? token(cluster, means) : null,
        managerToken ? token(cluster, means) : null,
        needsKey ? means.seal().apply(UnlockKey.create(means.random()).text()) : null,
        RootRotationRequest.wanted(sent.caConfig(), cluster, means, now).orElse(null));
  }

  private static Sealed token(Cluster cluster, Means means) {
    String root = Objects.requireNonNullElse(cluster.tlsInfo().trustRoot(), "");
    return means.seal().apply(JoinToken.create(root, means.random()));
  }
}
