package io.skep.audit.history;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.model.Release;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Summarizes, for users, the events about the swarm's own settings and join tokens. */
final class SwarmSummary {
  private static final String SWARM = "swarm";

  private SwarmSummary() {}

  static EventSummary of(
      String by, SwarmView before, LoggedEvent logged, ClusterEvent event, Differences specs) {
    return switch (event) {
      case ClusterEvent.SwarmUpdated(var spec, Branch branch) when branch != null ->
          new EventSummary(by, SWARM, "", "the log branches after event " + branch.after());
      case ClusterEvent.SwarmUpdated it when before.cluster() != null -> {
        List<Difference> changed = specs.between(before.cluster().value().spec(), it.spec());
        yield changed.isEmpty() && CauseOfEvent.isRestore(logged)
            ? new EventSummary(by, SWARM, "restored", "")
            : EventSummary.listing(by, SWARM, "updated", changed, "");
      }
      case ClusterEvent.JoinPassIssued it ->
          new EventSummary(
              by,
              token(it.id()),
              "created",
              "role %s, uses %d, until %s"
                  .formatted(it.role(), it.uses(), it.expiresAt().truncatedTo(ChronoUnit.SECONDS)));
      case ClusterEvent.JoinPassUsed it ->
          new EventSummary(
              by, token(it.id()), "used", "by " + DisplayNames.brief(it.node().value()));
      case ClusterEvent.JoinPassRevoked it -> new EventSummary(by, token(it.id()), "revoked", "");
      case ClusterEvent.DefaultsAdopted(int format) ->
          new EventSummary(
              by, SWARM, "defaults adopted", "of Skep " + Release.oldestWith(format).version());
      default -> new EventSummary(by, SWARM, EventSummary.deed(logged), "");
    };
  }

  private static String token(String id) {
    return "join token " + id;
  }
}
