package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.image.ImageCleanupSettings;
import io.skep.agent.usage.UsageSettings;
import io.skep.agent.volume.VolumeSettings;
import io.skep.api.http.ListenAddress;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.tracing.Tracing;
import io.skep.audit.trail.AuditTrailConfig;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.external.registry.RegistryLoginSettings;
import io.skep.journal.cassandra.CassandraConfig;
import io.skep.journal.raft.RaftJournalConfig;
import io.skep.leader.TermActors;
import io.skep.membership.discovery.Discovery;
import io.skep.model.limit.Limits;
import io.skep.node.JournalKind;
import io.skep.node.StartupException;
import io.skep.state.checkpoint.ViewCheckpoints;
import io.skep.transport.ControlSettings;
import io.skep.transport.RenewalSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The daemon's settings. All keys are described in {@code reference.conf}.
 *
 * @param all the complete configuration, which Pekko and the plugins read themselves
 * @param journal where the swarm's events are stored
 * @param entityIdle how long an entity (the actor of one object) stays in memory without a command
 * @param leaderWait how long a request waits for a leader
 * @param warmupWrites the number of writes with which a follower warms up the JIT for leading
 * @param control limits of the port on which managers serve other nodes
 * @param renewal when a node renews its certificate
 * @param membership failure detection and sessions
 * @param findings probable mistakes in the file; erroneous values are replaced in {@code all}
 */
public record Settings(
    Config all,
    JournalKind journal,
    Duration commandTimeout,
    Duration entityIdle,
    int maxQueuedPerEntity,
    Duration stopTimeout,
    Duration leaderWait,
    int warmupWrites,
    Duration idempotencyKeyTtl,
    ControlSettings control,
    RenewalSettings renewal,
    AgentSettings agent,
    MembershipSettings membership,
    List<Finding> findings) {

  /** Loads reference.conf and the overriding file. An error names its file and line. */
  public static Settings load(@Nullable Path file) {
    try {
      Config userConfig = file == null ? ConfigFactory.empty() : parse(file);
      Config defaultConfig = defaults().resolve();
      List<Finding> findings = new ArrayList<>(SettingNames.findUnknown(userConfig, defaultConfig));
      SettingValues.Checked usable =
          SettingValues.of(
              ConfigFactory.defaultOverrides()
                  .withFallback(userConfig)
                  .withFallback(defaults())
                  .resolve(),
              defaultConfig);
      findings.addAll(usable.findings());
      return read(usable.config(), findings);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }

  public List<String> warnings() {
    return findings.stream().map(Finding::textWithFallback).toList();
  }

  /** The discovery services in which the managers' addresses are looked up. */
  public List<Discovery> discovery() {
    return all.getStringList("skep.discovery").stream().map(Discovery::of).toList();
  }

  /** The TLS address of the API for remote clients; empty if there is none. */
  public Optional<ListenAddress.Tcp> tlsAddress() {
    return Optional.of(all.getString("skep.tls.listen"))
        .filter(text -> !text.isEmpty())
        .map(text -> DaemonOptions.parseTcpAddress("skep.tls.listen", text));
  }

  /**
   * Validates the settings that are otherwise read later or only on managers, so that a wrong value
   * throws {@link StartupException} at the start, and not when the node becomes a manager.
   */
  public Settings validated() {
    try {
      var _ = RetentionSettings.of(all.getConfig("skep"));
      var _ = ViewCheckpoints.Limits.of(all.getConfig("skep.checkpoints"));
      var _ = AuditTrailConfig.of(all);
      var _ = Limits.of(all);
      var _ = UsageSettings.of(all);
      var _ = ImageCleanupSettings.of(all);
      var _ = RegistryLoginSettings.of(all);
      var _ = VolumeSettings.of(all);
      var _ = BackupWatch.maxAge(all);
      var _ = discovery();
      var _ = tlsAddress();
      String traces = all.getString("skep.traces.endpoint");
      if (!traces.isEmpty()) {
        new Tracing(traces).close();
      }
      var _ = CassandraConfig.of(all);
      var _ =
          RaftJournalConfig.of(
              ConfigFactory.parseString("dir = unused")
                  .withFallback(all.getConfig("skep.raft-journal")));
      PekkoConfigCheck.run(all, defaults().resolve());
      return this;
    } catch (ConfigException | IllegalArgumentException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Skep's own settings that differ from their defaults. Secrets are never among them. */
  public SortedMap<String, String> nonDefaults() {
    SortedMap<String, String> changed = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> defaultEntry :
        ConfigFactory.defaultReferenceUnresolved().withOnlyPath("skep").entrySet()) {
      ConfigValue value = all.getValue(defaultEntry.getKey());
      if (!value.equals(defaultEntry.getValue())) {
        changed.put(defaultEntry.getKey(), String.valueOf(value.unwrapped()));
      }
    }
    return changed;
  }

  private static Config defaults() {
    return ConfigFactory.parseResources("skep-pekko.conf")
        .withFallback(ConfigFactory.defaultReferenceUnresolved());
  }

  private static Config parse(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new StartupException("--config: " + file + " (expected: a readable file)");
    }
    return SettingsFile.parse(file);
  }

  private static Settings read(Config all, List<Finding> findings) {
    Config skep = all.getConfig("skep");
    return new Settings(
        all,
        journal(skep),
        skep.getDuration("command.timeout"),
        skep.getDuration("entity.idle"),
        skep.getInt("entity.maximum-waiting"),
        skep.getDuration("stop-timeout"),
        skep.getDuration("leader-wait"),
        skep.getInt("practice-writes"),
        skep.getDuration("api.key-memory"),
        control(skep.getConfig("control")),
        renewal(skep.getConfig("renewal")),
        agent(skep.getConfig("agent")),
        MembershipSettings.read(skep),
        List.copyOf(findings));
  }

  private static ControlSettings control(Config control) {
    return new ControlSettings(
        control.getDuration("request-timeout"),
        control.getDuration("connect-timeout"),
        control.getDuration("idle-timeout"),
        control.getBytes("max-body"),
        control.getInt("max-connections"));
  }

  private static RenewalSettings renewal(Config renewal) {
    return new RenewalSettings(
        renewal.getDuration("policy-interval"),
        renewal.getDuration("retry-first"),
        renewal.getDuration("retry-most"));
  }

  private static JournalKind journal(Config skep) {
    String name = skep.getString("journal");
    for (JournalKind kind : JournalKind.values()) {
      if (kind.name().equalsIgnoreCase(name)) {
        return kind;
      }
    }
    throw new ConfigException.BadValue(
        skep.getValue("journal").origin(), "skep.journal", name + " (expected: raft or cassandra)");
  }

  private static AgentSettings agent(Config agent) {
    return new AgentSettings(
        agent.getDuration("heartbeat"),
        agent.getDuration("resend"),
        agent.getInt("batch"),
        agent.getDuration("describe"),
        agent.getDuration("sweep"),
        agent.getDuration("engine-grace"),
        agent.getDuration("retry-first"),
        agent.getDuration("retry-most"),
        agent.getDuration("call"),
        agent.getDuration("pull"),
        agent.getDuration("registry-wait"),
        agent.getInt("calls"),
        agent.getInt("long-calls"));
  }

  public TermActors.Settings leaderSettings() {
    return new TermActors.Settings(
        entityIdle(), maxQueuedPerEntity(), commandTimeout(), Limits.of(all));
  }
}
