package io.skep.entity.volume;

import io.skep.model.NodeId;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster (CSI) volume. An attachment is its presence on one node, and a grant is
 * one task's right to use it there.
 *
 * @param info null until the driver has created the volume
 * @param detaches whether the driver can cut off a node's access by detaching
 * @param suspended whether driver calls are blocked because the swarm was restored from a backup
 * @param epochs how many attachments the volume has had
 * @param keepers the service replicas that picked it from its volume group, and get it again
 * @param faults the driver calls that are currently failing
 */
public record Volume(
    VolumeSpec spec,
    @Nullable VolumeInfo info,
    boolean detaches,
    Stage stage,
    boolean suspended,
    List<Attachment> attachments,
    long epochs,
    List<Keeper> keepers,
    List<VolumeFault> faults,
    Instant createdAt,
    Instant updatedAt) {

  /** The stages of removal. */
  public enum Stage {
    PRESENT,
    /** The driver is being asked to destroy the data. */
    DELETING,
    /** Removed by force, and waiting to be detached from its nodes. The data is retained. */
    FORGOTTEN,
    REMOVED
  }

  public Volume {
    attachments = List.copyOf(attachments);
    keepers = List.copyOf(keepers);
    faults = List.copyOf(faults);
  }

  public String name() {
    return spec.name();
  }

  public AccessMode mode() {
    return spec.mode();
  }

  public String availability() {
    return spec.clusterVolumeSpec().availability();
  }

  /** Whether the volume still occupies its name and is shown by Docker's API. */
  public boolean occupiesName() {
    return stage == Stage.PRESENT || stage == Stage.DELETING;
  }

  public Optional<Attachment> attachmentOn(NodeId node) {
    return attachments.stream().filter(each -> each.node().equals(node)).findFirst();
  }

  public List<Attachment> attachmentsWithAccess() {
    return attachments.stream().filter(Attachment::mayHaveAccess).toList();
  }

  /** Returns the failing driver call for a node or, given null, for the volume itself. */
  public Optional<VolumeFault> faultOn(@Nullable NodeId node) {
    return faults.stream().filter(each -> Objects.equals(each.node(), node)).findFirst();
  }

  /** Whether the driver has created it, and may be asked to attach it. */
  public boolean usable() {
    return info != null && stage == Stage.PRESENT && !suspended && !availability().equals("drain");
  }

  /** Returns why no new task can use the volume, as a phrase to follow its name. */
  public Optional<String> whyUnavailable() {
    if (stage != Stage.PRESENT) {
      return Optional.of("is being removed");
    }
    if (suspended) {
      return Optional.of(VolumeRejection.Suspended.explanation(name()));
    }
    if (info == null) {
      return Optional.of(
          faultOn(null)
              .map(it -> "cannot be created: " + it.newestError())
              .orElse("is being created"));
    }
    return availability().equals("active")
        ? Optional.empty()
        : Optional.of("has availability " + availability());
  }

  /** Whether both refer to the same storage: the same volume id of the same driver. */
  public boolean hasDataOf(Volume other) {
    return info != null
        && other.info != null
        && info.volumeId().equals(other.info.volumeId())
        && CsiInfo.sameDriver(spec.driver(), other.spec.driver());
  }

  /** Returns an attachment that blocks a new task on this host, by its node, phase or grants. */
  public Optional<Attachment> conflictingAttachment(Attachment.Host host, boolean writes) {
    return attachments.stream()
        .filter(
            each ->
                (each.host().sameMachine(host)
                        // It is being unmounted, or is from the machine's old node ID.
                        ? !each.acceptsTasks() || !each.node().equals(host.node())
                        : each.mayHaveAccess() && mode().attachesToOneNode())
                    || each.grants().stream()
                        .anyMatch(grant -> !mode().allowsSharing(writes, grant.writes())))
        .findFirst();
  }
}
