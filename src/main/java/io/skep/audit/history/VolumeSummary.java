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

/** Summarizes, for users, the events of cluster volumes. */
final class VolumeSummary {
  private final String by;
  private final String subject;
  private final SwarmView before;
  private final List<Attachment> attachments;

  private VolumeSummary(String by, String subject, SwarmView before, VolumeId id) {
    this.by = by;
    this.subject = subject;
    this.before = before;
    this.attachments = before.shared().volumes().get(id).map(Volume::attachments).orElse(List.of());
  }

  static EventSummary of(
      String by, String subject, SwarmView before, VolumeId id, VolumeEvent event) {
    return new VolumeSummary(by, subject, before, id).of(event);
  }

  private EventSummary of(VolumeEvent event) {
    return switch (event) {
      case VolumeEvent.VolumeCreated(VolumeSpec spec) ->
          deed(
              "created",
              "driver %s, scope %s, sharing %s"
                  .formatted(spec.driver(), spec.mode().scope(), spec.mode().sharing()));
      case VolumeEvent.VolumeProvisioned it ->
          step("created by its driver as " + it.info().volumeId());
      case VolumeEvent.VolumeUpdated it -> deed("updated", "availability " + it.availability());
      case VolumeEvent.VolumeGranted it ->
          step(
              "granted to %s on %s%s"
                  .formatted(
                      it.grant().name(),
                      it.host().hostname(),
                      it.grant().writes() ? "" : ", read-only"));
      case VolumeEvent.VolumeAttached it -> step("attached to " + node(it.node()));
      case VolumeEvent.VolumeMounted it -> step("mounted on " + node(it.node()));
      case VolumeEvent.VolumeReturned it -> step("returned by " + tasks(it.tasks()));
      case VolumeEvent.VolumeVacated it -> step("no longer needed on " + node(it.node()));
      case VolumeEvent.VolumeUnmounted it -> step("unmounted on " + node(it.node()));
      case VolumeEvent.VolumeReleased it ->
          deed(
              "released",
              "from %s%s  (%s)"
                  .formatted(
                      node(it.node()),
                      it.withoutDriver() ? ", without its driver" : "",
                      it.reason()));
      case VolumeEvent.VolumeDetached it -> step("detached from " + node(it.node()));
      case VolumeEvent.VolumeNodeGone it ->
          step("is not cleaned up on " + node(it.node()) + ", which was removed");
      case VolumeEvent.VolumeFailed it ->
          step("failed to " + it.step().words(node(it.node())) + ": " + it.error());
      case VolumeEvent.VolumeSuspended _ -> deed("suspended", "the swarm was restored");
      case VolumeEvent.VolumeDoubted it ->
          step(
              "may also be attached to "
                  + it.suspects().stream()
                      .map(Attachment.Host::hostname)
                      .collect(Collectors.joining(", "))
                  + ", as later events may be lost");
      case VolumeEvent.VolumeDeleting _ -> deed("removed", "its driver is to delete the data");
      case VolumeEvent.VolumeForgotten _ -> deed("removed", "by force, while it is attached");
      case VolumeEvent.VolumeRemoved it ->
          step(it.destroyed() ? "deleted by its driver" : "gone; its driver has deleted nothing");
    };
  }

  private EventSummary deed(String deed, String detail) {
    return new EventSummary(by, subject, deed, detail);
  }

  private EventSummary step(String detail) {
    return deed("", detail);
  }

  private String node(@Nullable NodeId node) {
    return attachments.stream()
        .filter(each -> each.node().equals(node))
        .map(each -> each.host().hostname())
        .findFirst()
        .orElseGet(() -> node == null ? "" : new DisplayNames(before).node(node));
  }

  private String tasks(List<TaskId> tasks) {
    return attachments.stream()
        .flatMap(each -> each.grants().stream())
        .filter(grant -> tasks.contains(grant.task()))
        .map(Grant::name)
        .collect(Collectors.joining(", "));
  }
}
