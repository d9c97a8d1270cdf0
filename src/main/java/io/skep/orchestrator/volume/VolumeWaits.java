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
import io.skep.orchestrator.volume.VolumeScene.User;
import io.skep.state.SwarmView;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds the messages that say what a cluster volume, or a task that needs it, waits for. */
public final class VolumeWaits {
  private VolumeWaits() {}

  /** Returns everything that keeps a volume from its desired state; empty if it is healthy. */
  public static List<String> problems(SwarmView view, VolumeId id) {
    VolumeScene scene = VolumeScene.of(view, id).orElse(null);
    if (scene == null) {
      return List.of();
    }
    Volume volume = scene.volume();
    if (volume.suspended()) {
      return volume.whyUnavailable().map(why -> "it " + why).stream().toList();
    }
    List<String> all = new ArrayList<>();
    volume.faultOn(null).ifPresent(fault -> all.add(failure(fault, "")));
    scene.twin(null).ifPresent(twin -> all.add(twin(twin)));
    volume.attachments().forEach(each -> trouble(scene, each).ifPresent(all::add));
    return all;
  }

  /** Returns what the replacement of a slot's task would wait for if the task left this node. */
  public static Optional<String> ofSuccessor(
      SwarmView view, NodeId node, ServiceId service, long slot) {
    return view.tasksOn(node).stream()
        .sorted()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(task -> task.serviceId().equals(service) && task.slot() == slot)
        .flatMap(task -> task.volumes().stream())
        .flatMap(each -> VolumeScene.of(view, each.id()).stream())
        .flatMap(
            scene ->
                onLeaving(scene, node).stream()
                    .map(why -> "waits for volume " + scene.volume().name() + ": " + why))
        .findFirst();
  }

  private static Optional<String> onLeaving(VolumeScene scene, NodeId node) {
    Volume volume = scene.volume();
    if (scene.isLost(node) && volume.mode().needsFencing()) {
      return volume.on(node).filter(Attachment::counts).map(it -> lost(scene, it));
    }
    return volume.mode().onOneNode() && scene.users().size() > 1
        ? Optional.of(
            "it is on one node at a time, so all its tasks stop together, and none starts before that")
        : Optional.empty();
  }

  /** Returns why a task cannot start; empty if it waits for an earlier one of its volumes. */
  static Optional<String> of(VolumeScene scene, User user) {
    for (TaskVolume each : user.task().volumes()) {
      if (each.id().equals(scene.id())) {
        return reason(scene, user)
            .map(why -> "waiting for volume " + scene.volume().name() + ": " + why);
      }
      if (VolumeScene.of(scene.view(), each.id()).flatMap(it -> reason(it, user)).isPresent()) {
        break;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> reason(VolumeScene scene, User user) {
    Volume volume = scene.volume();
    if (volume.suspended()) {
      return volume.whyUnavailable().map(why -> "it " + why);
    }
    if (scene.hasGrant(user)) {
      Attachment own = volume.on(user.node()).orElseThrow();
      return trouble(scene, own).or(() -> step(own));
    }
    Attachment.Host host = scene.host(user.node()).orElse(null);
    if (host == null) {
      return Optional.of("its node has lost driver " + volume.spec().driver());
    }
    return scene
        .twin(user.node())
        .map(VolumeWaits::twin)
        .or(
            () ->
                volume
                    .inTheWay(host, user.task().writesTo(scene.id()))
                    .map(
                        held ->
                            trouble(scene, held).or(() -> step(held)).orElseGet(() -> used(held))));
  }

  /** Whether the volume fails for a reason specific to the task's node. */
  static boolean failsOnItsNode(VolumeScene scene, User user) {
    return scene.hasGrant(user)
        ? scene.volume().faultOn(user.node()).isPresent()
        : scene.host(user.node()).isEmpty();
  }

  private static String twin(VolumeScene twin) {
    return "the volume of this name that was removed by force is still attached to "
        + twin.volume().attachments().stream()
            .map(each -> each.host().hostname())
            .collect(Collectors.joining(", "));
  }

  private static Optional<String> trouble(VolumeScene scene, Attachment attachment) {
    String host = attachment.host().hostname();
    if (attachment.phase() == Phase.UNMOUNTING && scene.speaker(attachment).isEmpty()) {
      return Optional.of(lost(scene, attachment));
    }
    return scene.volume().faultOn(attachment.node()).map(fault -> failure(fault, host));
  }

  private static String failure(VolumeFault fault, String host) {
    return "cannot " + fault.step().words(host) + ": " + fault.error();
  }

  private static String lost(VolumeScene scene, Attachment attachment) {
    Volume volume = scene.volume();
    String host = attachment.host().hostname();
    String state = scene.node(attachment.node()).isPresent() ? "down" : "removed";
    String manual =
        "%s; if %s is off, run: skep volume release %s %s"
            .formatted(whyKept(volume), host, volume.listed() ? volume.name() : scene.id(), host);
    return "it %s attached to %s (%s), and %s"
        .formatted(
            attachment.presumed() ? "may be" : "is",
            host,
            state,
            scene
                .releaseAt(attachment)
                .map(at -> "will be detached at " + at.truncatedTo(ChronoUnit.SECONDS))
                .orElse(manual));
  }

  private static String whyKept(Volume volume) {
    if (DetachPolicy.isNever(volume.spec())) {
      return "has " + DetachPolicy.LABEL + "=never";
    }
    return volume.detaches()
        ? "that node may still write, as its label %s does not name %s"
            .formatted(DetachPolicy.TRUSTED, volume.spec().driver())
        : "its driver cannot detach it";
  }

  private static Optional<String> step(Attachment attachment) {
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

  private static String used(Attachment attachment) {
    return "it is still in use on " + attachment.host().hostname();
  }
}
