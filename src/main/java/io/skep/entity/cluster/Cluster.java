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
 * The state of the cluster object.
 *
 * @param tlsInfo the root CA that nodes trust
 * @param caKey the key of the root CA; null if only an external CA has it
 * @param rotation the next root CA; null if no rotation is in progress
 * @param passes join tokens besides the two of the swarm, by id
 * @param format that of the events which may be written, see {@link Release#format}
 * @param defaults the format of the release whose {@link io.skep.model.Default defaults} apply.
 *     Only the view knows it for certain, as it also follows from the releases of earlier leaders
 * @param branches those of the log, the oldest first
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
  /** Copies the collections. Only release 0.4.0 has stored states without defaults. */
  public Cluster {
    defaults = defaults == 0 ? Release.FOURTH.format() : defaults;
    passes = Immutable.sortedOrEmpty(passes);
    branches = List.copyOf(branches);
  }

  static Cluster initialized(SwarmInitialized first, Instant now) {
    int format = Objects.requireNonNullElse(first.format(), Release.FIRST.format());
    return new Cluster(
        first.id(),
        first.spec(),
        first.tlsInfo(),
        first.caKey(),
        first.workerToken(),
        first.managerToken(),
        null,
        null,
        Map.of(),
        first.addressPools(),
        first.subnetSize(),
        first.dataPathPort(),
        format,
        format,
        List.of(),
        1,
        now,
        now);
  }

  /**
   * Returns the trusted root with the subject and key of the CA that signs now, as the API shows
   * it.
   */
  public TlsInfo signing() {
    return rotation == null
        ? tlsInfo
        : new TlsInfo(
            tlsInfo.trustRoot(),
            rotation.tlsInfo().certIssuerSubject(),
            rotation.tlsInfo().certIssuerPublicKey());
  }

  /** Returns the pass with this fingerprint, even if it is expired or used up. */
  public Optional<JoinPass> pass(String fingerprint) {
    return passes.values().stream()
        .filter(pass -> pass.fingerprint().equals(fingerprint))
        .findFirst();
  }

  /**
   * Returns the index of the last event that this swarm shares with another one which may still be
   * running; 0 if it was not restored as a separate swarm.
   */
  public long separatedAfter() {
    return branches.stream().filter(Branch::separate).mapToLong(Branch::after).max().orElse(0);
  }

  Cluster specifiedAs(SwarmSpec newSpec, Instant now) {
    return next(newSpec, workerToken, managerToken, unlockKey, now);
  }

  Cluster admitting(@Nullable Sealed worker, @Nullable Sealed manager, Instant now) {
    return next(
        spec,
        Objects.requireNonNullElse(worker, workerToken),
        Objects.requireNonNullElse(manager, managerToken),
        unlockKey,
        now);
  }

  Cluster lockedBy(@Nullable Sealed key, Instant now) {
    return next(spec, workerToken, managerToken, key, now);
  }

  private Cluster next(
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

  /**
   * With a root rotation in progress. The revision stays, as it counts only changes that users
   * make.
   */
  Cluster goingOverTo(RootRotation root, Instant now) {
    return rooted(tlsInfo, caKey, workerToken, managerToken, root, passes, now);
  }

  /**
   * With the rotation finished. All join passes are removed: they contain the digest of the old
   * root.
   */
  Cluster goneOver(Instant now) {
    return rotation == null
        ? this
        : rooted(
            rotation.tlsInfo(),
            rotation.caKey(),
            rotation.workerToken(),
            rotation.managerToken(),
            null,
            Map.of(),
            now);
  }

  /** With the present root and this key; cancels a rotation. */
  Cluster staying(@Nullable Sealed key, Instant now) {
    return rooted(tlsInfo, key, workerToken, managerToken, null, passes, now);
  }

  private Cluster rooted(
      TlsInfo root,
      @Nullable Sealed key,
      Sealed worker,
      Sealed manager,
      @Nullable RootRotation next,
      Map<String, JoinPass> left,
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
        left,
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

  /** With another join pass; removes the expired ones. */
  Cluster with(JoinPass pass, Instant now) {
    Map<String, JoinPass> all = new TreeMap<>(passes);
    all.values().removeIf(old -> !now.isBefore(old.expiresAt()));
    all.put(pass.id(), pass);
    return passing(all);
  }

  Cluster usedBy(String pass, NodeId node) {
    JoinPass used = passes.get(pass);
    if (used == null) {
      return this;
    }
    Map<String, JoinPass> all = new TreeMap<>(passes);
    all.put(pass, used.usedBy(node));
    return passing(all);
  }

  Cluster without(String pass) {
    Map<String, JoinPass> all = new TreeMap<>(passes);
    all.remove(pass);
    return passing(all);
  }

  Cluster upgradedTo(int newFormat) {
    // Until 0.4.0, an upgrade also changed the defaults.
    return unrevised(
        passes, newFormat, newFormat <= Release.FOURTH.format() ? newFormat : defaults, branches);
  }

  /** Returns it with the defaults of the release with this format. */
  public Cluster withDefaults(int others) {
    return unrevised(passes, format, others, branches);
  }

  Cluster branching(@Nullable Branch next) {
    return unrevised(
        passes,
        format,
        defaults,
        Stream.concat(branches.stream(), Stream.ofNullable(next)).toList());
  }

  private Cluster passing(Map<String, JoinPass> all) {
    return unrevised(all, format, defaults, branches);
  }

  private Cluster unrevised(
      Map<String, JoinPass> all, int newFormat, int newDefaults, List<Branch> newBranches) {
    return new Cluster(
        id,
        spec,
        tlsInfo,
        caKey,
        workerToken,
        managerToken,
        unlockKey,
        rotation,
        all,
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
