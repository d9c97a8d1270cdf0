package io.skep.api.health;

import io.skep.audit.replay.ReplayCheck;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.raft.Managers;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Values that are read at each scrape of the metrics; methods must not block. */
public interface MetricsSource {
  /** The values of a manager; empty if this node is not a manager. */
  Optional<ManagerValues> managerValues();

  /** The expiry times of this node's certificates, by purpose; empty outside a swarm. */
  Map<String, Instant> certificates();

  /** How many network settings of this host were corrected since the Skep daemon started. */
  long networkRepairs();

  /** When the last backup through this daemon was saved; empty if none was. */
  default Optional<Instant> lastBackup() {
    return Optional.empty();
  }

  /** Whether {@code skep_nodes} has a series per node state, or only one as in Skep 0.1.0. */
  default boolean countsNodesByState() {
    return true;
  }

  /**
   * Values that only managers have.
   *
   * @param lastIndex index of the last committed event
   * @param hasMajority whether there is a leader with a majority, as far as this manager knows
   * @param clockSkew how far each node's clock is ahead of the leader's, by node name; empty if
   *     another manager leads
   * @param replay the results of the background check that replaying the log yields the swarm state
   */
  record ManagerValues(
      SwarmView view,
      long lastIndex,
      boolean isActiveLeader,
      boolean hasMajority,
      List<Managers.Manager> managers,
      Map<String, Duration> clockSkew,
      ReplayCheck.Status replay,
      DiskForecast diskForecast) {
    public ManagerValues {
      managers = List.copyOf(managers);
      clockSkew = Map.copyOf(clockSkew);
    }
  }
}
