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

/** Computes the next state of an existing cluster {@link Volume} from one event. */
final class VolumeFold {
  private final Volume before;
  private final Instant now;
  private final List<Attachment> attachments;
  private final List<Keeper> keepers;
  private final List<VolumeFault> faults;
  private VolumeSpec spec;
  private @Nullable VolumeInfo info;
  private boolean detaches;
  private Stage stage;
  private boolean suspended;
  private long epochs;

  private VolumeFold(Volume before, Instant now) {
    this.before = before;
    this.now = now;
    this.attachments = new ArrayList<>(before.attachments());
    this.keepers = new ArrayList<>(before.keepers());
    this.faults = new ArrayList<>(before.faults());
    this.spec = before.spec();
    this.info = before.info();
    this.detaches = before.detaches();
    this.stage = before.stage();
    this.suspended = before.suspended();
    this.epochs = before.epochs();
  }

  static Volume apply(Volume before, VolumeEvent event, Instant now) {
    VolumeFold fold = new VolumeFold(before, now);
    fold.apply(event);
    return new Volume(
        fold.spec,
        fold.info,
        fold.detaches,
        fold.stage,
        fold.suspended,
        fold.attachments,
        fold.epochs,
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
        detaches = it.detaches();
        clear(null);
      }
      case VolumeEvent.VolumeUpdated it -> {
        spec = spec.with(spec.clusterVolumeSpec().withAvailability(it.availability()));
        // Resuming restarts the phase timers, so that the wait for a down node starts over.
        attachments.replaceAll(each -> suspended ? each.in(each.phase(), now) : each);
        suspended = false;
      }
      case VolumeEvent.VolumeGranted it -> grant(it);
      case VolumeEvent.VolumeAttached it ->
          advance(
              it.node(),
              was ->
                  new Attachment(
                      was.host(),
                      was.epoch(),
                      Phase.ATTACHED,
                      now,
                      it.context(),
                      was.grants(),
                      false));
      case VolumeEvent.VolumeMounted it -> advance(it.node(), was -> was.in(Phase.MOUNTED, now));
      case VolumeEvent.VolumeReturned it ->
          advance(
              it.node(),
              was ->
                  was.with(
                      was.grants().stream()
                          .filter(grant -> !it.tasks().contains(grant.task()))
                          .toList()));
      case VolumeEvent.VolumeVacated it ->
          // Skips the unmount in ATTACHING, because a node mounts only what is known to be
          // attached.
          advance(
              it.node(),
              was ->
                  was.in(was.phase() == Phase.ATTACHING ? Phase.DETACHING : Phase.UNMOUNTING, now));
      case VolumeEvent.VolumeUnmounted it ->
          advance(it.node(), was -> was.counts() ? was.in(Phase.DETACHING, now) : null);
      case VolumeEvent.VolumeReleased it ->
          advance(
              it.node(),
              was ->
                  !it.withoutDriver()
                      ? was.in(Phase.FENCING, now)
                      : was.phase() == Phase.DETACHING ? null : was.in(Phase.LEFT_OVER, now));
      case VolumeEvent.VolumeDetached it ->
          advance(
              it.node(), was -> was.phase() == Phase.FENCING ? was.in(Phase.LEFT_OVER, now) : null);
      case VolumeEvent.VolumeNodeGone it -> advance(it.node(), _ -> null);
      case VolumeEvent.VolumeFailed it -> fail(it);
      case VolumeEvent.VolumeSuspended _ -> suspend();
      case VolumeEvent.VolumeDoubted it -> doubt(it.suspects());
      case VolumeEvent.VolumeDeleting _ -> stage = Stage.DELETING;
      case VolumeEvent.VolumeForgotten _ -> stage = Stage.FORGOTTEN;
      case VolumeEvent.VolumeRemoved _ -> stage = Stage.REMOVED;
    }
  }

  private void grant(VolumeEvent.VolumeGranted granted) {
    NodeId node = granted.host().node();
    if (before.on(node).isEmpty()) {
      begin(granted.host(), Phase.ATTACHING);
    }
    attachments.replaceAll(
        each ->
            each.node().equals(node)
                ? each.with(
                    Stream.concat(each.grants().stream(), Stream.of(granted.grant())).toList())
                : each);
    Keeper keeper = granted.keeper();
    if (keeper != null) {
      boolean alone = granted.grant().writes() && !spec.mode().allows(true, true);
      keepers.removeIf(other -> alone || other.sameSlot(keeper));
      keepers.add(keeper);
    }
  }

  private void begin(Attachment.Host host, Phase phase) {
    attachments.add(
        new Attachment(host, ++epochs, phase, now, Map.of(), List.of(), phase == Phase.UNMOUNTING));
  }

  private void advance(NodeId node, Function<Attachment, @Nullable Attachment> step) {
    clear(node);
    before
        .on(node)
        .ifPresent(
            was -> {
              int place = attachments.indexOf(was);
              Attachment next = step.apply(was);
              attachments.remove(place);
              if (next != null) {
                attachments.add(place, next);
              }
            });
  }

  private void fail(VolumeEvent.VolumeFailed failed) {
    clear(failed.node());
    faults.add(
        before
            .faultOn(failed.node())
            .filter(known -> known.step() == failed.step())
            .orElse(new VolumeFault(failed.step(), failed.node(), List.of()))
            .and(failed.error()));
  }

  private void clear(@Nullable NodeId node) {
    faults.removeIf(fault -> Objects.equals(fault.node(), node));
  }

  private void suspend() {
    suspended = true;
    stage = stage == Stage.DELETING ? Stage.PRESENT : stage;
    faults.clear();
  }

  private void doubt(List<Attachment.Host> suspects) {
    for (Attachment.Host host : suspects) {
      attachments.removeIf(each -> each.node().equals(host.node()));
      begin(host, Phase.UNMOUNTING);
    }
  }
}
