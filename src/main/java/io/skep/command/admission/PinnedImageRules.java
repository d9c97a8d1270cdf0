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
 * Refuses images that are pinned by ID, which nodes send to each other, while the swarm's storage
 * format is too old for that feature. Earlier releases let anybody store such an image name, so the
 * upgrade to a format with the feature is refused while any service could start a task with one.
 */
final class PinnedImageRules {
  private PinnedImageRules() {}

  static Optional<Rejection> check(SwarmView view, @Nullable Service before, ServiceSpec spec) {
    return PinnedImage.of(spec.image())
        .filter(_ -> !view.supports(Feature.IMAGE_SENDING))
        .filter(_ -> before == null || !before.spec().image().equals(spec.image()))
        .map(_ -> Feature.IMAGE_SENDING.unsupportedRejection());
  }

  /** Refuses to finish an upgrade by which services would gain access to other nodes' images. */
  static Optional<Rejection> checkUpgrade(SwarmView view, int format) {
    if (view.supports(Feature.IMAGE_SENDING) || !Feature.IMAGE_SENDING.existsInFormat(format)) {
      return Optional.empty();
    }
    return view.services().entrySet().stream()
        .filter(
            each ->
                DeviceRules.startableSpecs(view, each.getKey(), each.getValue().value())
                    .anyMatch(task -> PinnedImage.ofTask(task).isPresent()))
        .map(each -> each.getValue().value().name())
        .sorted()
        .findFirst()
        .map(
            name ->
                SpecFault.ofManager(
                    Rejection.Code.FAILED_PRECONDITION,
                    ("service %s names an image that is pinned by its ID (expected: another image"
                            + " in its spec, its previous spec and its tasks)")
                        .formatted(name)));
  }
}
