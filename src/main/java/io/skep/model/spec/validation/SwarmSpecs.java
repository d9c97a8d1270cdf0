package io.skep.model.spec.validation;

import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.spec.swarm.CaConfig;
import io.skep.model.spec.swarm.DispatcherConfig;
import io.skep.model.spec.swarm.EncryptionConfig;
import io.skep.model.spec.swarm.ExternalCa;
import io.skep.model.spec.swarm.OrchestrationConfig;
import io.skep.model.spec.swarm.RaftConfig;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.swarm.TaskDefaults;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Validates the swarm's own spec and fills in its defaults, as Docker Swarm does. */
public final class SwarmSpecs {
  private static final String NAME = "default";
  private static final long DEFAULT_TASK_HISTORY = 5;
  private static final long SNAPSHOT_INTERVAL = 10_000;
  private static final long ENTRIES_FOR_SLOW_FOLLOWERS = 500;
  private static final long ELECTION_TICK = 10;
  private static final long HEARTBEAT_TICK = 1;
  private static final long HEARTBEAT_PERIOD_NANOS = 5_000_000_000L;
  private static final long CERT_EXPIRY_NANOS = 7_776_000_000_000_000L; // 90 days
  private static final long MIN_CERT_EXPIRY_NANOS = 3_600_000_000_000L; // one hour

  private SwarmSpecs() {}

  /** Returns the spec of a new swarm: the requested values, and defaults for the others. */
  public static SwarmSpec initial(@Nullable SwarmSpec requested) {
    OrchestrationConfig orchestration = requested == null ? null : requested.orchestration();
    Long history = orchestration == null ? null : orchestration.taskHistoryRetentionLimit();
    RaftConfig raft = requested == null ? null : requested.raft();
    DispatcherConfig dispatcher = requested == null ? null : requested.dispatcher();
    CaConfig ca = requested == null ? null : requested.caConfig();
    TaskDefaults defaults = requested == null ? null : requested.taskDefaults();
    EncryptionConfig encryption = requested == null ? null : requested.encryptionConfig();
    Long snapshots = raft == null ? null : raft.keepOldSnapshots();
    return new SwarmSpec(
        NAME,
        requested == null ? null : requested.labels(),
        new OrchestrationConfig(history == null ? DEFAULT_TASK_HISTORY : history),
        new RaftConfig(
            orDefault(raft == null ? 0 : raft.snapshotInterval(), SNAPSHOT_INTERVAL),
            snapshots == null ? 0 : snapshots,
            orDefault(
                raft == null ? 0 : raft.logEntriesForSlowFollowers(), ENTRIES_FOR_SLOW_FOLLOWERS),
            orDefault(raft == null ? 0 : raft.electionTick(), ELECTION_TICK),
            orDefault(raft == null ? 0 : raft.heartbeatTick(), HEARTBEAT_TICK)),
        new DispatcherConfig(
            orDefault(
                dispatcher == null ? 0 : dispatcher.heartbeatPeriod(), HEARTBEAT_PERIOD_NANOS)),
        new CaConfig(
            orDefault(ca == null ? 0 : ca.nodeCertExpiry(), CERT_EXPIRY_NANOS),
            externalCas(ca),
            null,
            null,
            ca == null ? 0 : ca.forceRotate()),
        defaults == null ? new TaskDefaults(null) : defaults,
        encryption == null ? new EncryptionConfig(false) : encryption);
  }

  private static long orDefault(long given, long otherwise) {
    return given == 0 ? otherwise : given;
  }

  /** Returns an updated spec as it is stored: only fields that are never absent are filled in. */
  public static SwarmSpec normalizeUpdate(SwarmSpec sent) {
    OrchestrationConfig orchestration = sent.orchestration();
    Long history = orchestration == null ? null : orchestration.taskHistoryRetentionLimit();
    RaftConfig raft = sent.raft();
    Long snapshots = raft == null ? null : raft.keepOldSnapshots();
    return new SwarmSpec(
        NAME,
        sent.labels(),
        new OrchestrationConfig(history == null ? 0 : history),
        new RaftConfig(
            raft == null ? 0 : raft.snapshotInterval(),
            snapshots == null ? 0 : snapshots,
            raft == null ? 0 : raft.logEntriesForSlowFollowers(),
            raft == null ? 0 : raft.electionTick(),
            raft == null ? 0 : raft.heartbeatTick()),
        sent.dispatcher() == null ? new DispatcherConfig(0) : sent.dispatcher(),
        withoutKey(sent.caConfig()),
        sent.taskDefaults() == null ? new TaskDefaults(null) : sent.taskDefaults(),
        sent.encryptionConfig() == null ? new EncryptionConfig(false) : sent.encryptionConfig());
  }

  /**
   * Removes the signing key, because specs are stored and displayed. Also removes the key's
   * certificate: a client that sent back a spec with only that would request a root without a key.
   */
  private static CaConfig withoutKey(@Nullable CaConfig sent) {
    return sent == null
        ? new CaConfig(0, null, null, null, 0)
        : new CaConfig(sent.nodeCertExpiry(), externalCas(sent), null, null, sent.forceRotate());
  }

  private static @Nullable List<ExternalCa> externalCas(@Nullable CaConfig ca) {
    return ca == null || ca.externalCas() == null
        ? null
        : ca.externalCas().stream().map(ExternalCa::normalized).toList();
  }

  /** Returns the first error of those that Docker's engine finds before it calls a manager. */
  public static Optional<SpecFault> validateSyntax(@Nullable SwarmSpec spec) {
    String name = spec == null ? null : spec.name();
    return SpecFaults.first(
        () ->
            SpecFaults.malformedIf(
                !SpecFaults.isEmpty(name) && !NAME.equals(name),
                "swarm spec must be named \"default\""),
        () -> checkProtocols(spec == null ? null : externalCas(spec.caConfig())));
  }

  private static Optional<SpecFault> checkProtocols(@Nullable List<ExternalCa> all) {
    return (all == null ? List.<ExternalCa>of() : all)
        .stream()
            .filter(each -> !"cfssl".equals(each.protocol()))
            .findFirst()
            .map(
                each ->
                    SpecFault.malformed("invalid protocol: " + SpecFaults.quoted(each.protocol())));
  }

  /** Returns the first error that a manager reports, including those in Skep's own labels. */
  public static Optional<SpecFault> validate(SwarmSpec spec) {
    CaConfig ca = spec.caConfig();
    long expiry = ca == null ? 0 : ca.nodeCertExpiry();
    DispatcherConfig dispatcher = spec.dispatcher();
    return SpecFaults.first(
        () ->
            Optional.ofNullable(spec.labels())
                .map(labels -> labels.get(DataPolicy.LABEL))
                .flatMap(DataPolicy::validateDefault)
                .map(SpecFault::invalid),
        () ->
            Optional.ofNullable(spec.labels())
                .map(labels -> labels.get(NetworkSpec.ENCRYPTED_LABEL))
                .filter(value -> !value.matches("true|false"))
                .map(
                    value ->
                        SpecFault.invalid(
                            "%s: %s (expected: true or false)"
                                .formatted(NetworkSpec.ENCRYPTED_LABEL, SpecFaults.quoted(value)))),
        () ->
            SpecFaults.invalidIf(
                expiry != 0 && expiry < MIN_CERT_EXPIRY_NANOS,
                "minimum certificate expiry time is: 1h0m0s"),
        () ->
            SpecFaults.invalidIf(
                ca != null
                    && !SpecFaults.isEmpty(ca.signingCaKey())
                    && SpecFaults.isEmpty(ca.signingCaCert()),
                "if a signing CA key is provided, the signing CA cert must also be provided"),
        () ->
            SpecFaults.invalidIf(
                dispatcher != null && dispatcher.heartbeatPeriod() < 0,
                "heartbeat time period cannot be a negative duration"));
  }
}
