package io.skep.entity.cluster;

import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.model.ClusterId;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.Sealed;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.SwarmSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the swarm's cluster object. {@link Sealed} values are encrypted. Each Skep {@link
 * Release} has a storage format number, which also identifies it.
 *
 * @param tlsInfo the root CA that nodes trust
 * @param caKey the key of the root CA; null if only an external CA has it
 * @param rotation the next root CA; null if no rotation is in progress
 * @param passes the join tokens with limited lifetime and uses, by id
 * @param format the newest storage format that may be written
 * @param defaults the release whose {@link io.skep.model.Default default settings} apply. Read it
 *     from the {@code SwarmView}, which also considers the releases of earlier leaders
 * @param branches where a restore may have split the event log from other copies, oldest first
 * @param revision counts the changes of spec and tokens, from 1
 */
public record Cluster(
    ClusterId id,
    SwarmSpec spec,
    TlsInfo tlsInfo,
    @Nullable Sealed caKey,
    Sealed workerToken,
    Sealed managerToken,
    @Nullable Sealed unlockKey,
    @Nullable RootRotation rotation,
    Map<String, JoinPass> passes,
    @Nullable List<String> addressPools,
    long subnetSize,
    long dataPathPort,
    int format,
    int defaults,
    List<Branch> branches,
    long revision,
    Instant createdAt,
    Instant updatedAt) {
  /** A {@code defaults} of 0 means release 0.4.0, the only one that stored states without it. */
  public Cluster {
    defaults = defaults == 0 ? Release.V0_4.format() : defaults;
    passes = Immutable.sortedOrEmpty(passes);
    branches = List.copyOf(branches);
  }

  static Cluster initialized(SwarmInitialized event, Instant now) {
    int format = Objects.requireNonNullElse(event.format(), Release.V0_1.format());
    return new Cluster(
        event.id(),
        event.spec(),
        event.tlsInfo(),
        event.caKey(),
        event.workerToken(),
        event.managerToken(),
        null,
        null,
        Map.of(),
        event.addressPools(),
        event.subnetSize(),
        event.dataPathPort(),
        format,
        format,
        List.of(),
        1,
        now,
        now);
  }

  /** Returns the trusted root with the subject and key of the signing CA, as the API shows it. */
  public TlsInfo signingTlsInfo() {
    return rotation == null
        ? tlsInfo
        : new TlsInfo(
            tlsInfo.trustRoot(),
            rotation.tlsInfo().certIssuerSubject(),
            rotation.tlsInfo().certIssuerPublicKey());
  }

  /** Returns the limited join token with this fingerprint, even if it is expired or used up. */
  public Optional<JoinPass> findPass(String fingerprint) {
    return passes.values().stream()
        .filter(pass -> pass.fingerprint().equals(fingerprint))
        .findFirst();
  }

  /**
   * Returns the index of the last event that this swarm shares with the swarm from whose backup it
   * was restored, if that swarm may still be running ("separate"); otherwise 0.
   */
  public long forkIndex() {
    return branches.stream().filter(Branch::separate).mapToLong(Branch::after).max().orElse(0);
  }

  Cluster withSpec(SwarmSpec newSpec, Instant now) {
    return nextRevision(newSpec, workerToken, managerToken, unlockKey, now);
  }

  Cluster withJoinTokens(@Nullable Sealed worker, @Nullable Sealed manager, Instant now) {
    return nextRevision(
        spec,
        Objects.requireNonNullElse(worker, workerToken),
        Objects.requireNonNullElse(manager, managerToken),
        unlockKey,
        now);
  }

  Cluster withUnlockKey(@Nullable Sealed key, Instant now) {
    return nextRevision(spec, workerToken, managerToken, key, now);
  }

  private Cluster nextRevision(
      SwarmSpec newSpec, Sealed worker, Sealed manager, @Nullable Sealed key, Instant now) {
    return new Cluster(
        id,
        newSpec,
        tlsInfo,
        caKey,
        worker,
        manager,
        key,
        rotation,
        passes,
        addressPools,
        subnetSize,
        dataPathPort,
        format,
        defaults,
        branches,
        revision + 1,
        createdAt,
        now);
  }

  /** Starts a root rotation. The revision is unchanged, because it counts only user changes. */
  Cluster startRotation(RootRotation root, Instant now) {
    return withRoot(tlsInfo, caKey, workerToken, managerToken, root, passes, now);
  }

  /** Switches to the next root, and drops the passes, which embed the old root's digest. */
  Cluster finishRotation(Instant now) {
    return rotation == null
        ? this
        : withRoot(
            rotation.tlsInfo(),
            rotation.caKey(),
            rotation.workerToken(),
            rotation.managerToken(),
            null,
            Map.of(),
            now);
  }

  /** Keeps the current root CA, with this CA key, and cancels any rotation. */
  Cluster keepRoot(@Nullable Sealed key, Instant now) {
    return withRoot(tlsInfo, key, workerToken, managerToken, null, passes, now);
  }

  private Cluster withRoot(
      TlsInfo root,
      @Nullable Sealed key,
      Sealed worker,
      Sealed manager,
      @Nullable RootRotation next,
      Map<String, JoinPass> newPasses,
      Instant now) {
    return new Cluster(
        id,
        spec,
        root,
        key,
        worker,
        manager,
        unlockKey,
        next,
        newPasses,
        addressPools,
        subnetSize,
        dataPathPort,
        format,
        defaults,
        branches,
        revision,
        createdAt,
        now);
  }

  /** Adds a limited join token and removes the expired ones. */
  Cluster withPass(JoinPass pass, Instant now) {
    Map<String, JoinPass> newPasses = new TreeMap<>(passes);
    newPasses.values().removeIf(old -> !now.isBefore(old.expiresAt()));
    newPasses.put(pass.id(), pass);
    return withPasses(newPasses);
  }

  Cluster withPassUsed(String passId, NodeId node) {
    JoinPass used = passes.get(passId);
    if (used == null) {
      return this;
    }
    Map<String, JoinPass> newPasses = new TreeMap<>(passes);
    newPasses.put(passId, used.withUseBy(node));
    return withPasses(newPasses);
  }

  Cluster withoutPass(String passId) {
    Map<String, JoinPass> newPasses = new TreeMap<>(passes);
    newPasses.remove(passId);
    return withPasses(newPasses);
  }

  Cluster upgradedTo(int newFormat) {
    // Up to release 0.4.0, an upgrade also changed the defaults.
    return withSameRevision(
        passes, newFormat, newFormat <= Release.V0_4.format() ? newFormat : defaults, branches);
  }

  /** Returns a copy that uses the defaults of the release with this format. */
  public Cluster withDefaults(int releaseFormat) {
    return withSameRevision(passes, format, releaseFormat, branches);
  }

  Cluster withBranch(@Nullable Branch next) {
    return withSameRevision(
        passes,
        format,
        defaults,
        Stream.concat(branches.stream(), Stream.ofNullable(next)).toList());
  }

  private Cluster withPasses(Map<String, JoinPass> newPasses) {
    return withSameRevision(newPasses, format, defaults, branches);
  }

  private Cluster withSameRevision(
      Map<String, JoinPass> newPasses, int newFormat, int newDefaults, List<Branch> newBranches) {
    return new Cluster(
        id,
        spec,
        tlsInfo,
        caKey,
        workerToken,
        managerToken,
        unlockKey,
        rotation,
        newPasses,
        addressPools,
        subnetSize,
        dataPathPort,
        newFormat,
        newDefaults,
        newBranches,
        revision,
        createdAt,
        updatedAt);
  }
}
