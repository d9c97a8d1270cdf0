package io.skep.entity.volume;

import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Volume.Stage;
import io.skep.model.NodeId;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next state of an existing cluster (CSI) {@link Volume} from one event. An attachment
 * is the volume's presence on one node, numbered by its epoch; a grant allows one task there to use
 * it. A keeper is a service replica that picked the volume from a group, and gets it again.
 */
final class VolumeFold {
  private final Volume before;
  private final Instant now;
  private final List<Attachment> attachments;
  private final List<Keeper> keepers;
  private final List<VolumeFault> faults; // The driver calls that are failing.
  private VolumeSpec spec;
  private @Nullable VolumeInfo info;
  private boolean canDetach; // Whether the driver can cut off a node's access.
  private Stage stage;
  private boolean suspended; // No driver calls, as the swarm was restored from a backup.
  private long attachmentCount;

  private VolumeFold(Volume before, Instant now) {
    this.before = before;
    this.now = now;
    this.attachments = new ArrayList<>(before.attachments());
    this.keepers = new ArrayList<>(before.keepers());
    this.faults = new ArrayList<>(before.faults());
    this.spec = before.spec();
    this.info = before.info();
    this.canDetach = before.detaches();
    this.stage = before.stage();
    this.suspended = before.suspended();
    this.attachmentCount = before.epochs();
  }

  static Volume apply(Volume before, VolumeEvent event, Instant now) {
    VolumeFold fold = new VolumeFold(before, now);
    fold.apply(event);
    return new Volume(
        fold.spec,
        fold.info,
        fold.canDetach,
        fold.stage,
        fold.suspended,
        fold.attachments,
        fold.attachmentCount,
        fold.keepers,
        fold.faults,
        before.createdAt(),
        now);
  }

  private void apply(VolumeEvent event) {
    switch (event) {
      case VolumeEvent.VolumeCreated _ -> {}
      case VolumeEvent.VolumeProvisioned it -> {
        info = it.info();
        canDetach = it.detaches();
        clearFault(null);
      }
      case VolumeEvent.VolumeUpdated it -> {
        spec = spec.withClusterSpec(spec.clusterVolumeSpec().withAvailability(it.availability()));
        // Resuming restarts the phase timers, so that the wait for a down node starts over.
        attachments.replaceAll(each -> suspended ? each.withPhase(each.phase(), now) : each);
        suspended = false;
      }
      case VolumeEvent.VolumeGranted it -> grant(it);
      case VolumeEvent.VolumeAttached it ->
          updateAttachment(
              it.node(),
              current ->
                  new Attachment(
                      current.host(),
                      current.epoch(),
                      Phase.ATTACHED,
                      now,
                      it.context(),
                      current.grants(),
                      false));
      case VolumeEvent.VolumeMounted it ->
          updateAttachment(it.node(), current -> current.withPhase(Phase.MOUNTED, now));
      case VolumeEvent.VolumeReturned it -> // these tasks no longer use the volume
          updateAttachment(
              it.node(),
              current ->
                  current.withGrants(
                      current.grants().stream()
                          .filter(grant -> !it.tasks().contains(grant.task()))
                          .toList()));
      case VolumeEvent.VolumeVacated it ->
          // No task on the node needs the volume any more. Skips the unmount in ATTACHING, because
          // a node mounts only what is known to be attached.
          updateAttachment(
              it.node(),
              current ->
                  current.withPhase(
                      current.phase() == Phase.ATTACHING ? Phase.DETACHING : Phase.UNMOUNTING,
                      now));
      case VolumeEvent.VolumeUnmounted it ->
          updateAttachment(
              it.node(),
              current -> current.mayHaveAccess() ? current.withPhase(Phase.DETACHING, now) : null);
      case VolumeEvent.VolumeReleased it -> // taken from a node that did not confirm the unmount
          updateAttachment(
              it.node(),
              current ->
                  !it.withoutDriver()
                      ? current.withPhase(Phase.FENCING, now)
                      : current.phase() == Phase.DETACHING
                          ? null
                          : current.withPhase(Phase.LEFT_OVER, now));
      // FENCING is a forced detach; in LEFT_OVER, the node still has to remove a stale mount. A
      // release "withoutDriver" means that a user declared the volume detached.
      case VolumeEvent.VolumeDetached it ->
          updateAttachment(
              it.node(),
              current ->
                  current.phase() == Phase.FENCING
                      ? current.withPhase(Phase.LEFT_OVER, now)
                      : null);
      case VolumeEvent.VolumeNodeGone it -> updateAttachment(it.node(), _ -> null);
      case VolumeEvent.VolumeFailed it -> recordFault(it);
      case VolumeEvent.VolumeSuspended _ -> suspend();
      // Events were lost from the log, and may have attached the volume to these nodes.
      case VolumeEvent.VolumeDoubted it -> presumeAttached(it.suspects());
      case VolumeEvent.VolumeDeleting _ -> stage = Stage.DELETING;
      case VolumeEvent.VolumeForgotten _ -> stage = Stage.FORGOTTEN; // Removed by force.
      case VolumeEvent.VolumeRemoved _ -> stage = Stage.REMOVED;
    }
  }

  private void grant(VolumeEvent.VolumeGranted granted) {
    NodeId node = granted.host().node();
    if (before.attachmentOn(node).isEmpty()) {
      addAttachment(granted.host(), Phase.ATTACHING);
    }
    attachments.replaceAll(
        each ->
            each.node().equals(node)
                ? each.withGrants(
                    Stream.concat(each.grants().stream(), Stream.of(granted.grant())).toList())
                : each);
    Keeper keeper = granted.keeper();
    if (keeper != null) {
      // Whether this task writes, and the access mode allows no second writer.
      boolean exclusive = granted.grant().writes() && !spec.mode().allowsSharing(true, true);
      keepers.removeIf(other -> exclusive || other.sameSlot(keeper));
      keepers.add(keeper);
    }
  }

  private void addAttachment(Attachment.Host host, Phase phase) {
    attachments.add(
        new Attachment(
            host, ++attachmentCount, phase, now, Map.of(), List.of(), phase == Phase.UNMOUNTING));
  }

  private void updateAttachment(NodeId node, Function<Attachment, @Nullable Attachment> update) {
    clearFault(node);
    before
        .attachmentOn(node)
        .ifPresent(
            current -> {
              int index = attachments.indexOf(current);
              Attachment next = update.apply(current);
              attachments.remove(index);
              if (next != null) {
                attachments.add(index, next);
              }
            });
  }

  private void recordFault(VolumeEvent.VolumeFailed failed) {
    clearFault(failed.node());
    faults.add(
        before
            .faultOn(failed.node())
            .filter(known -> known.step() == failed.step())
            .orElse(new VolumeFault(failed.step(), failed.node(), List.of()))
            .withError(failed.error()));
  }

  private void clearFault(@Nullable NodeId node) {
    faults.removeIf(fault -> Objects.equals(fault.node(), node));
  }

  private void suspend() {
    suspended = true;
    stage = stage == Stage.DELETING ? Stage.PRESENT : stage;
    faults.clear();
  }

  private void presumeAttached(List<Attachment.Host> suspects) {
    for (Attachment.Host host : suspects) {
      attachments.removeIf(each -> each.node().equals(host.node()));
      addAttachment(host, Phase.UNMOUNTING);
    }
  }
}
