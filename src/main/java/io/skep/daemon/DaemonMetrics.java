package io.skep.daemon;

import io.skep.api.health.MetricsSource;
import io.skep.api.health.MetricsSource.ManagerValues;
import io.skep.audit.history.DisplayNames;
import io.skep.ca.Credentials;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.diagnosis.conditions.CertificateHealth;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Provides the swarm's data for this daemon's metrics. */
final class DaemonMetrics implements MetricsSource {
  private final Supplier<Optional<SwarmNode>> swarmNode;
  private final boolean nodesByState;
  private final BackupWatch backups;

  DaemonMetrics(Supplier<Optional<SwarmNode>> swarmNode, Settings settings, BackupWatch backups) {
    this.backups = backups;
    this.swarmNode = swarmNode;
    this.nodesByState = settings.all().getBoolean("skep.metrics.nodes-by-state");
  }

  @Override
  public boolean countsNodesByState() {
    return nodesByState;
  }

  @Override
  public Optional<ManagerValues> managerValues() {
    return swarmNode.get().flatMap(SwarmNode::manager).map(DaemonMetrics::managerMetrics);
  }

  private static ManagerValues managerMetrics(SwarmManager manager) {
    ManagerSystem system = manager.system();
    SwarmView view = system.view().current();
    DisplayNames displayNames = new DisplayNames(view);
    Map<String, Duration> clockOffsets = new HashMap<>();
    manager
        .clocks()
        .offsets()
        .forEach((node, offset) -> clockOffsets.put(displayNames.node(node), offset));
    return new ManagerValues(
        view,
        system.journal().log().lastIndex(),
        system.isActiveLeader(),
        system.raftGroup().hasQuorum(),
        system.raftGroup().members(),
        clockOffsets,
        manager.replayStatus(), // whether its in-memory state matches a replay of its log
        manager.diskForecast());
  }

  @Override
  public Optional<Instant> lastBackup() {
    return backups.lastSaved();
  }

  @Override
  public long networkRepairs() { // host network settings corrected since the start
    return swarmNode.get().map(SwarmNode::networkRepairCount).orElse(0L);
  }

  @Override
  public Map<String, Instant> certificates() {
    Optional<Credentials> credentials = swarmNode.get().map(each -> each.context().credentials());
    return credentials
        .<Map<String, Instant>>map(
            current ->
                Map.of("node", current.notAfter(), "root", CertificateHealth.rootExpiry(current)))
        .orElse(Map.of());
  }
}
