package io.skep.diagnosis.why;

import io.skep.access.Kind;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.model.VolumeId;
import io.skep.orchestrator.volume.VolumeWaits;
import java.util.List;

/** Suggests commands that fix a cluster volume, but none that could give it two writers. */
final class VolumeRemedies {
  private VolumeRemedies() {}

  static List<String> of(WhyContext context, VolumeId id) {
    Volume volume =
        context
            .view()
            .shared()
            .volumes()
            .get(id)
            .filter(
                it ->
                    context
                        .visibility()
                        .permissions()
                        .canSeeObject(Kind.CLUSTER_VOLUME, it.spec().labels()))
            .orElse(null);
    if (volume == null || VolumeWaits.problems(context.view(), id).isEmpty()) {
      return List.of();
    }
    if (volume.suspended()) { // after the swarm was restored from a backup
      return List.of(
          "docker volume inspect "
              + ShellWords.quoted(volume.name())
              + "  # resume it only when no node of the old swarm uses it");
    }
    return NodeRemedies.forFirstUnavailable(
            context, volume.attachments().stream().map(Attachment::node))
        .orElse(
            List.of("skep doctor  # checks the drivers, on the leader and on the volume's node"));
  }
}
