package io.skep.audit.history;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes, for users, an event of a cluster (CSI) volume, given the swarm's state before it. A
 * task is "granted" the volume, and "returns" it when it stops using it. The volume is "released"
 * when it is taken from a node by force, "doubted" when lost events may have attached it to other
 * nodes (the suspects), and "suspended" because the swarm from before a restore may still use it.
 */
final class VolumeSummary {
  private final String actor; // Who caused the event.
  private final String subject; // The volume, as shown to users.
  private final SwarmView before;
  private final List<Attachment> attachments;

  private VolumeSummary(String actor, String subject, SwarmView before, VolumeId id) {
    this.actor = actor;
    this.subject = subject;
    this.before = before;
    this.attachments = before.shared().volumes().get(id).map(Volume::attachments).orElse(List.of());
  }

  static EventSummary of(
      String actor, String subject, SwarmView before, VolumeId id, VolumeEvent event) {
    return new VolumeSummary(actor, subject, before, id).of(event);
  }

  private EventSummary of(VolumeEvent event) {
    return switch (event) {
      case VolumeEvent.VolumeCreated(VolumeSpec spec) ->
          action(
              "created",
              "driver %s, scope %s, sharing %s"
                  .formatted(spec.driver(), spec.mode().scope(), spec.mode().sharing()));
      case VolumeEvent.VolumeProvisioned it ->
          progress("created by its driver as " + it.info().volumeId());
      case VolumeEvent.VolumeUpdated it -> action("updated", "availability " + it.availability());
      case VolumeEvent.VolumeGranted it ->
          progress(
              "granted to %s on %s%s"
                  .formatted(
                      it.grant().name(),
                      it.host().hostname(),
                      it.grant().writes() ? "" : ", read-only"));
      case VolumeEvent.VolumeAttached it -> progress("attached to " + nodeName(it.node()));
      case VolumeEvent.VolumeMounted it -> progress("mounted on " + nodeName(it.node()));
      case VolumeEvent.VolumeReturned it -> progress("returned by " + taskNames(it.tasks()));
      case VolumeEvent.VolumeVacated it -> progress("no longer needed on " + nodeName(it.node()));
      case VolumeEvent.VolumeUnmounted it -> progress("unmounted on " + nodeName(it.node()));
      case VolumeEvent.VolumeReleased it ->
          action(
              "released",
              "from %s%s  (%s)"
                  .formatted(
                      nodeName(it.node()),
                      it.withoutDriver() ? ", without its driver" : "",
                      it.reason()));
      case VolumeEvent.VolumeDetached it -> progress("detached from " + nodeName(it.node()));
      case VolumeEvent.VolumeNodeGone it ->
          progress("is not cleaned up on " + nodeName(it.node()) + ", which was removed");
      case VolumeEvent.VolumeFailed it ->
          progress("failed to " + it.step().describe(nodeName(it.node())) + ": " + it.error());
      case VolumeEvent.VolumeSuspended _ -> action("suspended", "the swarm was restored");
      case VolumeEvent.VolumeDoubted it ->
          progress(
              "may also be attached to "
                  + it.suspects().stream()
                      .map(Attachment.Host::hostname)
                      .collect(Collectors.joining(", "))
                  + ", as later events may be lost");
      case VolumeEvent.VolumeDeleting _ -> action("removed", "its driver is to delete the data");
      case VolumeEvent.VolumeForgotten _ -> action("removed", "by force, while it is attached");
      case VolumeEvent.VolumeRemoved it ->
          progress(
              it.destroyed() ? "deleted by its driver" : "gone; its driver has deleted nothing");
    };
  }

  private EventSummary action(String action, String detail) {
    return new EventSummary(actor, subject, action, detail);
  }

  private EventSummary progress(String detail) {
    return action("", detail);
  }

  private String nodeName(@Nullable NodeId node) {
    return attachments.stream()
        .filter(each -> each.node().equals(node))
        .map(each -> each.host().hostname())
        .findFirst()
        .orElseGet(() -> node == null ? "" : new DisplayNames(before).node(node));
  }

  private String taskNames(List<TaskId> tasks) {
    return attachments.stream()
        .flatMap(each -> each.grants().stream())
        .filter(grant -> tasks.contains(grant.task()))
        .map(Grant::name)
        .collect(Collectors.joining(", "));
  }
}
