package io.skep.entity.cluster;

import io.skep.entity.cluster.ClusterCommand.IssueJoinPass;
import io.skep.entity.cluster.ClusterCommand.RevokeJoinPass;
import io.skep.entity.cluster.ClusterCommand.UseJoinPass;
import io.skep.entity.cluster.ClusterEvent.JoinPassIssued;
import io.skep.entity.cluster.ClusterEvent.JoinPassRevoked;
import io.skep.entity.cluster.ClusterEvent.JoinPassUsed;
import io.skep.entity.cluster.ClusterRejection.BadJoinPass;
import io.skep.entity.cluster.ClusterRejection.InvalidJoinToken;
import io.skep.entity.cluster.ClusterRejection.NoSuchJoinPass;
import io.skep.model.Decision;
import java.time.Instant;
import java.util.List;

/** Decides on the commands for a {@link JoinPass}, a join token with limited lifetime and uses. */
final class JoinPasses {
  private static final int MAX_PASSES = 1000;
  private static final long MAX_USES = 1000;

  private JoinPasses() {}

  static Decision<ClusterEvent> issue(Cluster swarm, IssueJoinPass command) {
    JoinPassIssued pass = command.pass();
    JoinPass existing = swarm.passes().get(pass.id());
    if (existing != null) {
      return existing.fingerprint().equals(pass.fingerprint()) // the token's hash
          ? Decision.noChange()
          : refuse("join token " + pass.id() + " already exists");
    }
    if (pass.uses() < 1 || pass.uses() > MAX_USES) {
      return refuse("uses: " + pass.uses() + " (expected: 1 to " + MAX_USES + ")");
    }
    if (!command.now().isBefore(pass.expiresAt())) {
      return refuse("expires: " + pass.expiresAt() + " (expected: after " + command.now() + ")");
    }
    if (swarm.passes().size() >= MAX_PASSES) {
      return refuse("join tokens: " + MAX_PASSES + " already (expected: fewer; remove some)");
    }
    return Decision.accept(pass);
  }

  /** Admits a node. A repeat by the same node succeeds, because the response may have been lost. */
  static Decision<ClusterEvent> use(Cluster swarm, UseJoinPass command) {
    JoinPass pass = swarm.findPass(command.fingerprint()).orElse(null);
    if (pass == null) {
      return Decision.refuse(new InvalidJoinToken());
    }
    if (pass.usedBy().contains(command.node())) {
      return Decision.noChange();
    }
    return pass.isUsable(command.now())
        ? Decision.accept(new JoinPassUsed(pass.id(), command.node()))
        : Decision.refuse(new InvalidJoinToken());
  }

  static Decision<ClusterEvent> revoke(Cluster swarm, RevokeJoinPass command) {
    return swarm.passes().containsKey(command.id())
        ? Decision.accept(new JoinPassRevoked(command.id()))
        : Decision.refuse(new NoSuchJoinPass(command.id()));
  }

  static JoinPass fromEvent(JoinPassIssued event, Instant now) {
    return new JoinPass(
        event.id(),
        event.role(),
        event.fingerprint(),
        event.expiresAt(),
        event.uses(),
        List.of(),
        now);
  }

  private static Decision<ClusterEvent> refuse(String why) {
    return Decision.refuse(new BadJoinPass(why));
  }
}
