package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.SwarmView;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps images that are pinned by their IDs out of a swarm with an earlier format. Earlier releases
 * let anybody store such a name, so none of theirs may pass into the format in which it is sent.
 */
final class PinnedImageRules {
  private PinnedImageRules() {}

  static Optional<Rejection> against(SwarmView view, @Nullable Service before, ServiceSpec spec) {
    return PinnedImage.of(spec.image())
        .filter(_ -> !view.allows(Feature.IMAGE_SENDING))
        .filter(_ -> before == null || !before.spec().image().equals(spec.image()))
        .map(_ -> Feature.IMAGE_SENDING.refusal());
  }

  /** Refuses to finish an upgrade by which services would get images of other nodes. */
  static Optional<Rejection> againstFormat(SwarmView view, int format) {
    if (view.allows(Feature.IMAGE_SENDING) || !Feature.IMAGE_SENDING.isIn(format)) {
      return Optional.empty();
    }
    return view.services().entrySet().stream()
        .filter(
            each ->
                DeviceRules.mayStart(view, each.getKey(), each.getValue().value())
                    .anyMatch(task -> PinnedImage.in(task).isPresent()))
        .map(each -> each.getValue().value().name())
        .sorted()
        .findFirst()
        .map(
            name ->
                new SpecFault(
                    true,
                    Rejection.Code.FAILED_PRECONDITION,
                    ("service %s names an image that is pinned by its ID (expected: another image"
                            + " in its spec, its previous spec and its tasks)")
                        .formatted(name)));
  }
}
