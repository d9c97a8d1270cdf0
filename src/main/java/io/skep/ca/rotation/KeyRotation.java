package io.skep.ca.rotation;

import io.skep.ca.JoinToken;
import io.skep.ca.UnlockKey;
import io.skep.ca.rotation.RootRotationRequest.Context;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.model.Sealed;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.validation.SwarmSpecs;
import java.time.Instant;
import java.util.Objects;

/** Which join tokens and keys a client wants to rotate with an update of the swarm. */
public record KeyRotation(boolean workerToken, boolean managerToken, boolean unlockKey) {
  /**
   * Returns the command for a swarm update, with the new tokens and keys that it needs, encrypted
   * ({@link Sealed}). Blocks and throws like {@link RootRotationRequest#requestedChange}.
   */
  public UpdateSwarm command(
      SwarmSpec requestedSpec, Cluster cluster, Context context, Instant now) {
    // With autolock on, create an unlock key on request, or if there is none yet.
    boolean needsKey = requestedSpec.locksManagers() && (unlockKey || cluster.unlockKey() == null);
    return new UpdateSwarm(
        SwarmSpecs.normalizeUpdate(requestedSpec),
        cluster.revision(),
        workerToken ? newToken(cluster, context) : null,
        managerToken ? newToken(cluster, context) : null,
        needsKey ? context.encrypt().apply(UnlockKey.create(context.random()).text()) : null,
        RootRotationRequest.requestedChange(requestedSpec.caConfig(), cluster, context, now)
            .orElse(null));
  }

  private static Sealed newToken(Cluster cluster, Context context) {
    String root = Objects.requireNonNullElse(cluster.tlsInfo().trustRoot(), "");
    return context.encrypt().apply(JoinToken.create(root, context.random()));
  }
}
