package io.skep.entity.volume;

import static io.skep.model.Decision.acceptIf;

import io.skep.entity.Decider;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Volume.Stage;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the commands to a cluster (CSI) volume into events, and alone enforces its access mode. No
 * node attaches or mounts the volume without a grant, a task's right to use it, and a grant ends
 * only when its task can no longer write. An epoch identifies one attachment to a node.
 *
 * <p>A volume is "vacated" when no task on a node needs it, "returned" when only some tasks there
 * are done with it, and "released" when taken without a confirmed unmount (fencing). It is
 * "forgotten" when removed by force while attached, "suspended" after a restore of the swarm, and
 * "doubted" when lost events may have attached it to further nodes, the suspects. A detached
 * attachment has no access, but remains until its node has removed the stale mount, or is gone.
 */
public record VolumeDecider(String id) implements Decider<VolumeCommand, VolumeEvent, Volume> {

  @Override
  public Decision<VolumeEvent> decide(@Nullable Volume state, VolumeCommand command) {
    if (state == null || state.stage() == Stage.REMOVED) {
      return state == null && command instanceof VolumeCommand.CreateVolume(VolumeSpec spec)
          ? Decision.accept(new VolumeEvent.VolumeCreated(spec))
          : Decision.refuse(new NotFound(EntityKind.VOLUME, id));
    }
    Decision<VolumeEvent> decision =
        switch (command) {
          case VolumeCommand.CreateVolume create ->
              create.spec().equals(state.spec())
                  ? Decision.noChange()
                  : Decision.refuse(new NameTaken(EntityKind.VOLUME, state.name()));
          case VolumeCommand.UpdateVolume update ->
              acceptIf(
                  state.suspended() || !update.availability().equals(state.availability()),
                  new VolumeEvent.VolumeUpdated(update.availability()));
          case VolumeCommand.RemoveVolume remove -> remove(state, remove.force());
          case VolumeCommand.GrantVolume grant -> grant(state, grant.granted());
          case VolumeCommand.UnmountAndDetach(NodeId node, long epoch) ->
              acceptIf(
                  attachmentAt(state, node, epoch).filter(Attachment::acceptsTasks).isPresent(),
                  new VolumeEvent.VolumeVacated(node));
          case VolumeCommand.ForceDetach release -> release(state, release);
          case VolumeCommand.ForgetNode(NodeId node) ->
              acceptIf(
                  state.attachmentOn(node).filter(each -> !each.mayHaveAccess()).isPresent(),
                  new VolumeEvent.VolumeNodeGone(node));
          case VolumeCommand.SuspendVolume _ -> Decision.accept(new VolumeEvent.VolumeSuspended());
          case VolumeCommand.DetachFromHosts doubt -> presumeAttached(state, doubt.hosts());
          case VolumeCommand.RecordDriverCall(long epoch, VolumeEvent outcome) ->
              acceptIf(isNewOutcome(state, epoch, outcome), outcome);
        };
    return state.stage() == Stage.FORGOTTEN ? withRemovalIfDetached(state, decision) : decision;
  }

  private static Optional<Attachment> attachmentAt(Volume state, NodeId node, long epoch) {
    return state.attachmentOn(node).filter(each -> each.epoch() == epoch);
  }

  private static Decision<VolumeEvent> remove(Volume state, boolean force) {
    boolean attached = !state.attachmentsWithAccess().isEmpty();
    if (force && !state.attachments().isEmpty()) {
      return acceptIf(state.stage() != Stage.FORGOTTEN, new VolumeEvent.VolumeForgotten());
    }
    if (force || state.info() == null) { // null: the driver has not created it
      return Decision.accept(new VolumeEvent.VolumeRemoved(false)); // false: data not deleted
    }
    if (state.suspended()) {
      return Decision.refuse(new VolumeRejection.Suspended(state.name()));
    }
    return attached
        ? Decision.refuse(new VolumeRejection.StillInUse())
        : acceptIf(state.stage() == Stage.PRESENT, new VolumeEvent.VolumeDeleting());
  }

  private static Decision<VolumeEvent> grant(Volume state, VolumeEvent.VolumeGranted granted) {
    NodeId node = granted.host().node();
    Grant grant = granted.grant();
    if (state.attachmentOn(node).filter(each -> each.hasGrantFor(grant.task())).isPresent()) {
      return Decision.noChange();
    }
    return !state.usable()
            || (grant.writes() && state.mode().forbidsWrites())
            || state.conflictingAttachment(granted.host(), grant.writes()).isPresent()
        ? Decision.refuse(new VolumeRejection.NotFree(state.name(), grant.name()))
        : Decision.accept(granted);
  }

  private static Decision<VolumeEvent> release(Volume state, VolumeCommand.ForceDetach release) {
    VolumeEvent.VolumeReleased released = release.released();
    // Phases only advance, in the order ..., UNMOUNTING, DETACHING, FENCING. A user's word that the
    // volume is detached (withoutDriver) also ends a detachment that is under way.
    Phase lastAllowedPhase = released.withoutDriver() ? Phase.FENCING : Phase.UNMOUNTING;
    return acceptIf(
        attachmentAt(state, released.node(), release.epoch())
            .filter(each -> each.phase().compareTo(lastAllowedPhase) <= 0)
            .isPresent(),
        released);
  }

  private static Decision<VolumeEvent> presumeAttached(
      Volume state, List<Attachment.Host> suspects) {
    List<Attachment.Host> unattached =
        suspects.stream()
            .filter(
                host -> state.attachmentOn(host.node()).filter(Attachment::mayHaveAccess).isEmpty())
            .toList();
    return acceptIf(!unattached.isEmpty(), new VolumeEvent.VolumeDoubted(unattached));
  }

  /** Whether the outcome belongs to a driver call that is still expected, and is no duplicate. */
  private static boolean isNewOutcome(Volume state, long epoch, VolumeEvent outcome) {
    return switch (outcome) {
      case VolumeEvent.VolumeProvisioned _ -> isExpected(state, VolumeStep.CREATE, null, epoch);
      case VolumeEvent.VolumeAttached it -> isExpected(state, VolumeStep.ATTACH, it.node(), epoch);
      case VolumeEvent.VolumeMounted(NodeId node) ->
          isExpected(state, VolumeStep.MOUNT, node, epoch)
              && (state.attachmentOn(node).orElseThrow().phase() == Phase.ATTACHED
                  || state.faultOn(node).filter(it -> it.step() == VolumeStep.MOUNT).isPresent());
      case VolumeEvent.VolumeReturned it ->
          attachmentAt(state, it.node(), epoch)
              .filter(each -> it.tasks().stream().anyMatch(each::hasGrantFor))
              .isPresent();
      case VolumeEvent.VolumeUnmounted(NodeId node) ->
          attachmentAt(state, node, epoch)
              .filter(each -> each.phase() == Phase.UNMOUNTING || !each.mayHaveAccess())
              .isPresent();
      case VolumeEvent.VolumeDetached it -> isExpected(state, VolumeStep.DETACH, it.node(), epoch);
      case VolumeEvent.VolumeRemoved _ -> isExpected(state, VolumeStep.DELETE, null, epoch);
      case VolumeEvent.VolumeFailed it ->
          isExpected(state, it.step(), it.node(), epoch)
              && state
                  .faultOn(it.node())
                  .filter(known -> known.step() == it.step() && known.hasSimilarError(it.error()))
                  .isEmpty();
      default -> false;
    };
  }

  private static boolean isExpected(
      Volume state, VolumeStep step, @Nullable NodeId node, long epoch) {
    Phase phase =
        node == null ? null : attachmentAt(state, node, epoch).map(Attachment::phase).orElse(null);
    boolean detaching = phase == Phase.DETACHING || phase == Phase.FENCING;
    return switch (step) {
      case CREATE -> state.info() == null;
      case ATTACH -> phase == Phase.ATTACHING;
      case MOUNT -> phase == Phase.ATTACHED || phase == Phase.MOUNTED;
      case UNMOUNT -> phase != null && !detaching;
      case DETACH -> detaching;
      case DELETE -> state.stage() == Stage.DELETING;
    };
  }

  /** Appends VolumeRemoved if the decision ends the last attachment of a force-removed volume. */
  private static Decision<VolumeEvent> withRemovalIfDetached(
      Volume state, Decision<VolumeEvent> decision) {
    if (decision instanceof Decision.Accepted<VolumeEvent>(List<VolumeEvent> events)
        && events.size() == 1) {
      Volume after = VolumeFold.apply(state, events.getFirst(), state.updatedAt());
      if (after.attachments().isEmpty()) {
        return new Decision.Accepted<>(
            List.of(events.getFirst(), new VolumeEvent.VolumeRemoved(false)));
      }
    }
    return decision;
  }

  @Override
  public Volume apply(@Nullable Volume state, VolumeEvent event, Meta meta) {
    if (state != null) {
      return VolumeFold.apply(state, event, meta.time());
    }
    if (!(event instanceof VolumeEvent.VolumeCreated(VolumeSpec spec))) {
      throw new IllegalStateException("volume " + id + ": starts with " + event);
    }
    return new Volume( // not yet created by the driver, and attached nowhere
        spec,
        null,
        false,
        Stage.PRESENT,
        false,
        List.of(),
        0,
        List.of(),
        List.of(),
        meta.time(),
        meta.time());
  }
}
