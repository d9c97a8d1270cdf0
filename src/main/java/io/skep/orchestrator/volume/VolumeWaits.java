package io.skep.orchestrator.volume;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeFault;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.volume.DetachPolicy;
import io.skep.model.volume.TaskVolume;
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import io.skep.state.SwarmView;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Builds the messages that say what a cluster (CSI) volume, or a task that needs it, waits for. A
 * task has a "grant" once it may use the volume's attachment to its node. A "presumed" attachment
 * is not known to exist. Fencing cuts off an unreachable node, which may still write. A
 * "predecessor" is a force-removed volume with the same data. After a restore from backup, volumes
 * are "suspended": their drivers are not called.
 */
public final class VolumeWaits {
  private VolumeWaits() {}

  /** Returns everything that keeps a volume from its desired state; empty if it is healthy. */
  public static List<String> problems(SwarmView view, VolumeId id) {
    VolumeContext context = VolumeContext.of(view, id).orElse(null);
    if (context == null) {
      return List.of();
    }
    Volume volume = context.volume();
    if (volume.suspended()) {
      return volume.whyUnavailable().map(why -> "it " + why).stream().toList();
    }
    List<String> all = new ArrayList<>();
    // A null node selects the faults of the volume itself.
    volume.faultOn(null).ifPresent(fault -> all.add(failureMessage(fault, "")));
    context
        .attachedPredecessor(null)
        .ifPresent(predecessor -> all.add(predecessorMessage(predecessor)));
    volume.attachments().forEach(each -> problem(context, each).ifPresent(all::add));
    return all;
  }

  /** Returns what the replacement of a replica's task would wait for if the task left this node. */
  public static Optional<String> replacementWaitReason(
      SwarmView view, NodeId node, ServiceId service, long slot) {
    return view.tasksOn(node).stream()
        .sorted()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(task -> task.serviceId().equals(service) && task.slot() == slot)
        .flatMap(task -> task.volumes().stream())
        .flatMap(each -> VolumeContext.of(view, each.id()).stream())
        .flatMap(
            context ->
                waitAfterLeaving(context, node).stream()
                    .map(why -> "waits for volume " + context.volume().name() + ": " + why))
        .findFirst();
  }

  private static Optional<String> waitAfterLeaving(VolumeContext context, NodeId node) {
    Volume volume = context.volume();
    if (context.isDownOrRemoved(node) && volume.mode().needsFencing()) {
      return volume
          .attachmentOn(node)
          .filter(Attachment::mayHaveAccess)
          .map(it -> lostNodeMessage(context, it));
    }
    return volume.mode().attachesToOneNode() && context.users().size() > 1 // tasks that need it
        ? Optional.of(
            "it is on one node at a time, so all its tasks stop together, and none starts before that")
        : Optional.empty();
  }

  /** Returns why a task waits for this volume; empty if it waits for one it lists earlier. */
  static Optional<String> of(VolumeContext context, VolumeTask volumeTask) {
    for (TaskVolume each : volumeTask.task().volumes()) {
      if (each.id().equals(context.id())) {
        return reason(context, volumeTask)
            .map(why -> "waiting for volume " + context.volume().name() + ": " + why);
      }
      if (VolumeContext.of(context.view(), each.id())
          .flatMap(it -> reason(it, volumeTask))
          .isPresent()) {
        break;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> reason(VolumeContext context, VolumeTask volumeTask) {
    Volume volume = context.volume();
    if (volume.suspended()) {
      return volume.whyUnavailable().map(why -> "it " + why);
    }
    if (context.hasGrant(volumeTask)) {
      Attachment own = volume.attachmentOn(volumeTask.node()).orElseThrow();
      return problem(context, own).or(() -> progressMessage(own));
    }
    Attachment.Host host = context.host(volumeTask.node()).orElse(null);
    if (host == null) {
      return Optional.of("its node has lost driver " + volume.spec().driver());
    }
    return context
        .attachedPredecessor(volumeTask.node())
        .map(VolumeWaits::predecessorMessage)
        .or(
            () ->
                volume
                    .conflictingAttachment(host, volumeTask.task().writesTo(context.id()))
                    .map(
                        blocking ->
                            problem(context, blocking)
                                .or(() -> progressMessage(blocking))
                                .orElseGet(() -> inUseMessage(blocking))));
  }

  /** Whether the volume fails for a reason specific to the task's node. */
  static boolean failsOnItsNode(VolumeContext context, VolumeTask volumeTask) {
    return context.hasGrant(volumeTask)
        ? context.volume().faultOn(volumeTask.node()).isPresent()
        : context.host(volumeTask.node()).isEmpty();
  }

  private static String predecessorMessage(VolumeContext predecessor) {
    return "the volume of this name that was removed by force is still attached to "
        + predecessor.volume().attachments().stream()
            .map(each -> each.host().hostname())
            .collect(Collectors.joining(", "));
  }

  private static Optional<String> problem(VolumeContext context, Attachment attachment) {
    String host = attachment.host().hostname();
    if (attachment.phase() == Phase.UNMOUNTING && context.liveNodeOf(attachment).isEmpty()) {
      return Optional.of(lostNodeMessage(context, attachment));
    }
    return context.volume().faultOn(attachment.node()).map(fault -> failureMessage(fault, host));
  }

  private static String failureMessage(VolumeFault fault, String host) {
    return "cannot " + fault.step().describe(host) + ": " + fault.newestError();
  }

  private static String lostNodeMessage(VolumeContext context, Attachment attachment) {
    Volume volume = context.volume();
    String host = attachment.host().hostname();
    String state = context.node(attachment.node()).isPresent() ? "down" : "removed";
    String manualRemedy =
        "%s; if %s is off, run: skep volume release %s %s"
            .formatted(
                whyNotDetached(volume),
                host,
                volume.occupiesName() ? volume.name() : context.id(),
                host);
    return "it %s attached to %s (%s), and %s"
        .formatted(
            attachment.presumed() ? "may be" : "is",
            host,
            state,
            context
                .autoDetachTime(attachment)
                .map(at -> "will be detached at " + at.truncatedTo(ChronoUnit.SECONDS))
                .orElse(manualRemedy));
  }

  private static String whyNotDetached(Volume volume) {
    if (DetachPolicy.hasNeverLabel(volume.spec())) {
      return "has " + DetachPolicy.LABEL + "=never";
    }
    return volume.detaches()
        ? "that node may still write, as its label %s does not name %s"
            .formatted(DetachPolicy.TRUSTED_DRIVERS_LABEL, volume.spec().driver())
        : "its driver cannot detach it";
  }

  private static Optional<String> progressMessage(Attachment attachment) {
    String host = attachment.host().hostname();
    return Optional.ofNullable(
        switch (attachment.phase()) {
          case ATTACHING -> "it is being attached to " + host;
          case ATTACHED -> "it is being mounted on " + host;
          case MOUNTED -> null;
          case UNMOUNTING ->
              (attachment.presumed() ? "it may still be" : "it is still") + " in use on " + host;
          case DETACHING, FENCING -> "it is being detached from " + host;
          case LEFT_OVER -> "its old mount is being removed on " + host;
        });
  }

  private static String inUseMessage(Attachment attachment) {
    return "it is still in use on " + attachment.host().hostname();
  }
}
