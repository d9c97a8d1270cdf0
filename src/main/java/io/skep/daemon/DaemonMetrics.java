package io.skep.daemon;

import io.skep.api.health.MetricsSource;
import io.skep.api.health.MetricsSource.Managing;
import io.skep.audit.history.DisplayNames;
import io.skep.ca.Credentials;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.diagnosis.health.BackupWatch;
import io.skep.diagnosis.health.CertificateHealth;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Provides the swarm's data for this daemon's metrics. */
final class DaemonMetrics implements MetricsSource {
  private final Supplier<Optional<SwarmNode>> in;
  private final boolean nodesByState;
  private final BackupWatch backups;

  DaemonMetrics(Supplier<Optional<SwarmNode>> in, Settings settings, BackupWatch backups) {
    this.backups = backups;
    this.in = in;
    this.nodesByState = settings.all().getBoolean("skep.metrics.nodes-by-state");
  }

  @Override
  public boolean nodesByState() {
    return nodesByState;
  }

  @Override
  public Optional<Managing> managing() {
    return in.get().flatMap(SwarmNode::manager).map(DaemonMetrics::of);
  }

  private static Managing of(SwarmManager manager) {
    ManagerSystem system = manager.system();
    SwarmView view = system.view().current();
    DisplayNames displayNames = new DisplayNames(view);
    Map<String, Duration> ahead = new HashMap<>();
    manager.clocks().ahead().forEach((node, by) -> ahead.put(displayNames.node(node), by));
    return new Managing(
        view,
        system.journal().log().lastIndex(),
        system.leads(),
        system.managers().hasQuorum(),
        system.managers().members(),
        ahead,
        manager.replay(),
        manager.outlook());
  }

  @Override
  public Optional<Instant> lastBackup() {
    return backups.lastSaved();
  }

  @Override
  public long networkRepairs() {
    return in.get().map(SwarmNode::networkRepairs).orElse(0L);
  }

  @Override
  public Map<String, Instant> certificates() {
    Optional<Credentials> mine = in.get().map(each -> each.context().credentials());
    return mine.<Map<String, Instant>>map(
            own -> Map.of("node", own.notAfter(), "root", CertificateHealth.rootEnds(own)))
        .orElse(Map.of());
  }
}
