package io.skep.membership.admission;

import io.skep.ca.JoinToken;
import io.skep.ca.SecretCipher;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.UseJoinPass;
import io.skep.entity.cluster.JoinPass;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.transport.ControlException;
import io.skep.transport.JoinService;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The role that a join token grants. For a limited token ({@link JoinPass}), which expires and has
 * a maximum number of uses, {@code fingerprint} is its hash; for the swarm's two tokens it is null.
 */
public record JoinTokenGrant(NodeRole role, @Nullable String fingerprint) {
  /** Throws {@link JoinService#invalidToken} if the token is not valid now. */
  public static JoinTokenGrant of(
      String token, Cluster cluster, SecretCipher secretCipher, Instant now) {
    return JoinToken.roleOf(
            token,
            secretCipher.decrypt(cluster.workerToken()),
            secretCipher.decrypt(cluster.managerToken()))
        .map(role -> new JoinTokenGrant(role, null))
        .orElseGet(() -> ofLimitedToken(JoinToken.fingerprint(token), cluster, now));
  }

  private static JoinTokenGrant ofLimitedToken(String fingerprint, Cluster cluster, Instant now) {
    JoinPass pass =
        cluster
            .findPass(fingerprint)
            .filter(each -> each.isUsable(now))
            .orElseThrow(JoinService::invalidToken);
    return new JoinTokenGrant(NodeRole.of(pass.role()), fingerprint);
  }

  /** The last step of a join: counts a use of a limited token; fails if none is left by now. */
  public CompletionStage<Void> use(Commands commands, NodeId node, Meta meta) {
    if (fingerprint == null) {
      return CompletableFuture.completedFuture(null);
    }
    return commands
        .cluster(new UseJoinPass(fingerprint, node, meta.time()), meta)
        .thenAccept(
            commandResult -> {
              switch (commandResult) {
                case CommandResult.Done done -> {}
                case CommandResult.Refused refused -> throw JoinService.invalidToken();
                case CommandResult.Unavailable unavailable ->
                    throw new ControlException(503, unavailable.reason());
              }
            });
  }
}
