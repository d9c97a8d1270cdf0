package io.skep.command.admission;

import io.skep.entity.payload.SealedPayload;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeRejection;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ObjectRejection;
import io.skep.model.Rejection;
import io.skep.model.SecretId;
import io.skep.model.VolumeId;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Checks commands to cluster volumes against the swarm's state (the view): their names and secrets,
 * and that forcing a volume off a node (a release) cuts off no known task. A rule also names locks,
 * which hold off conflicting commands. A {@link SealedPayload} is a stored secret.
 */
public final class VolumeRules {
  private VolumeRules() {}

  public static AdmissionRule of(VolumeId id, VolumeCommand command) {
    Map<String, String> ownLock =
        Map.of(LockNames.object(EntityKind.VOLUME, id.value()), id.value());
    return switch (command) {
      case VolumeCommand.CreateVolume(VolumeSpec spec) ->
          new AdmissionRule(locks(id, spec), view -> checkCreation(view, id, spec));
      case VolumeCommand.UpdateVolume update ->
          new AdmissionRule(ownLock, view -> checkVersion(view, id, update.version()));
      case VolumeCommand.ForceDetach release ->
          new AdmissionRule(ownLock, view -> checkRelease(view, id, release.released().node()));
      case VolumeCommand.RemoveVolume(boolean force) when !force ->
          new AdmissionRule(ownLock, view -> checkDeletion(view.shared().volumes(), id));
      default -> AdmissionRule.NONE;
    };
  }

  /** Refuses the deletion while a force-removed volume with the same data is still attached. */
  private static Optional<Rejection> checkDeletion(Volumes volumes, VolumeId id) {
    return volumes.predecessorsWithSameData(id).stream()
            .anyMatch(
                predecessor ->
                    !volumes.get(predecessor).orElseThrow().attachmentsWithAccess().isEmpty())
        ? Optional.of(new VolumeRejection.StillInUse())
        : Optional.empty();
  }

  private static Map<String, String> locks(VolumeId id, VolumeSpec spec) {
    String name = spec.name().toLowerCase(Locale.ROOT);
    LockSet locks = new LockSet(id.value()).exclusive(LockNames.name(EntityKind.VOLUME, name));
    for (ClusterVolumeSpec.Credential each : spec.clusterVolumeSpec().secrets()) {
      locks.shared(LockNames.object(EntityKind.SECRET, each.secret()), LockNames.USED);
    }
    return locks.toMap();
  }

  /** Returns the spec with secret names replaced by ids. Docker Swarm accepts only ids. */
  public static VolumeSpec resolveSecrets(SwarmView view, VolumeSpec spec) {
    ClusterVolumeSpec cluster = spec.clusterVolumeSpec();
    return spec.withClusterSpec(
        cluster.withSecrets(
            cluster.secrets().stream()
                .map(
                    each ->
                        secret(view, each.secret()).isPresent()
                            ? each
                            : new ClusterVolumeSpec.Credential(
                                each.key(),
                                view.shared()
                                    .named(EntityKind.SECRET, each.secret())
                                    .orElse(each.secret())))
                .toList()));
  }

  private static Optional<SealedPayload> secret(SwarmView view, String id) {
    return id.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(view.shared().secrets().get(new SecretId(id))).map(Versioned::value);
  }

  private static Optional<Rejection> checkCreation(SwarmView view, VolumeId id, VolumeSpec spec) {
    if (view.cluster() != null && !view.supports(Feature.CLUSTER_VOLUMES)) {
      return Optional.of(Feature.CLUSTER_VOLUMES.unsupportedRejection());
    }
    Volume sameName =
        view.shared().volumes().names().entrySet().stream()
            .filter(it -> it.getKey().equalsIgnoreCase(spec.name()) && !it.getValue().equals(id))
            .findFirst()
            .flatMap(it -> view.shared().volumes().get(it.getValue()))
            .orElse(null);
    if (sameName != null) {
      return Optional.of(
          SpecFault.withoutGrpcCode(
              "name conflicts with an existing object"
                  + (sameName.stage() == Volume.Stage.DELETING
                      ? ": its driver has not deleted that volume yet"
                      : "")));
    }
    for (ClusterVolumeSpec.Credential each : spec.clusterVolumeSpec().secrets()) {
      SealedPayload secret = secret(view, each.secret()).orElse(null);
      if (secret == null) {
        return Optional.of(SpecFault.invalid("secret not found: " + each.secret()));
      }
      if (secret.spec().driver() != null) {
        return Optional.of(
            SpecFault.invalid(
                "secret "
                    + secret.name()
                    + " has a driver (expected: a secret with its own data)"));
      }
    }
    return Optional.empty();
  }

  /**
   * Accepts any version since the last user change ({@code desiredIndex}), because driver calls
   * also raise the version and must not make an update fail.
   */
  private static Optional<Rejection> checkVersion(SwarmView view, VolumeId id, long version) {
    Versioned<Volume> entry = view.shared().volumes().all().get(id);
    return entry != null && (version < entry.desiredIndex() || version > entry.index())
        ? Optional.of(new ObjectRejection.OutOfSequence())
        : Optional.empty();
  }

  /** Refuses while the node is up and a task there has not ended and may use the volume (grant). */
  private static Optional<Rejection> checkRelease(SwarmView view, VolumeId id, NodeId node) {
    Volume volume = view.shared().volumes().get(id).orElse(null);
    Attachment attachment = volume == null ? null : volume.attachmentOn(node).orElse(null);
    if (volume == null
        || attachment == null
        || view.node(node).filter(each -> !each.value().isDown()).isEmpty()) {
      return Optional.empty();
    }
    return attachment.grants().stream()
        .filter(grant -> view.shared().volumes().usersOf(id).contains(grant.task()))
        .findFirst()
        .map(
            grant ->
                new VolumeRejection.InUseOnNode(
                    volume.name(), attachment.host().hostname(), grant.name()));
  }

  /** Refuses the removal of a secret that is passed to the driver of a volume. */
  static Optional<Rejection> checkSecretUnused(SwarmView view, String secretId) {
    List<String> volumes =
        view.shared().volumes().all().values().stream()
            .map(each -> each.value().spec())
            .filter(
                spec ->
                    spec.clusterVolumeSpec().secrets().stream()
                        .anyMatch(each -> each.secret().equals(secretId)))
            .map(VolumeSpec::name)
            .sorted()
            .toList();
    return volumes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            SpecFault.invalid(
                "secret '%s' is in use by the following %s: %s"
                    .formatted(
                        view.shared().nameOf(EntityKind.SECRET, secretId).orElse(secretId),
                        volumes.size() == 1 ? "volume" : "volumes",
                        String.join(", ", volumes))));
  }
}
