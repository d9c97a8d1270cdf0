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

/** Summarizes, for users, events about the swarm's settings and limited join tokens (passes). */
final class SwarmSummary {
  private static final String SWARM = "swarm";

  private SwarmSummary() {}

  static EventSummary of(
      String actor,
      SwarmView viewBefore,
      LoggedEvent logged,
      ClusterEvent event,
      Differences differ) {
    return switch (event) {
      // A branch marks where a restore or --force-new-cluster made the log diverge from its copies.
      case ClusterEvent.SwarmUpdated(var spec, Branch branch) when branch != null ->
          new EventSummary(actor, SWARM, "", "the log branches after event " + branch.after());
      case ClusterEvent.SwarmUpdated it when viewBefore.cluster() != null -> {
        List<Difference> changed = differ.between(viewBefore.cluster().value().spec(), it.spec());
        yield changed.isEmpty() && CauseOfEvent.isRestore(logged)
            ? new EventSummary(actor, SWARM, "restored", "")
            : EventSummary.withDifferences(actor, SWARM, "updated", changed, "");
      }
      case ClusterEvent.JoinPassIssued it ->
          new EventSummary(
              actor,
              token(it.id()),
              "created",
              "role %s, uses %d, until %s"
                  .formatted(it.role(), it.uses(), it.expiresAt().truncatedTo(ChronoUnit.SECONDS)));
      case ClusterEvent.JoinPassUsed it ->
          new EventSummary(
              actor, token(it.id()), "used", "by " + DisplayNames.shortId(it.node().value()));
      case ClusterEvent.JoinPassRevoked it ->
          new EventSummary(actor, token(it.id()), "revoked", "");
      // The swarm switched to the default behaviours of the release with this storage format.
      case ClusterEvent.DefaultsAdopted(int format) ->
          new EventSummary(
              actor,
              SWARM,
              "defaults adopted",
              "of Skep " + Release.oldestWithFormat(format).version());
      default -> new EventSummary(actor, SWARM, EventSummary.actionOf(logged), "");
    };
  }

  private static String token(String id) {
    return "join token " + id;
  }
}
