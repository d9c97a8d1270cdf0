package io.skep.entity.cluster;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A join token with limited lifetime and uses, in addition to the swarm's two regular tokens. It
 * admits {@code uses} machines in total as {@code role}: manager or worker. Only the SHA-256 of the
 * token is stored, in hex, as {@code fingerprint}.
 */
public record JoinPass(
    String id,
    String role,
    String fingerprint,
    Instant expiresAt,
    long uses,
    List<NodeId> usedBy,
    Instant createdAt) {
  public JoinPass {
    usedBy = Objects.requireNonNull(Immutable.list(usedBy));
  }

  public boolean isUsable(Instant now) {
    return now.isBefore(expiresAt) && usedBy.size() < uses;
  }

  JoinPass withUseBy(NodeId node) {
    List<NodeId> all = new ArrayList<>(usedBy);
    all.add(node);
    return new JoinPass(id, role, fingerprint, expiresAt, uses, all, createdAt);
  }
}
