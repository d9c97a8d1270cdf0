package io.skep.orchestrator.deploy.draft;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.Mount;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.state.SwarmView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a service's mounts of type {@code image}. If the stack deploys a local build of that
 * name by its image ID (a pin), the mount gets the pin's tag, so that a new build replaces the
 * tasks.
 */
record MountedImages(SwarmView view, StackOptions options) {
  ServiceSpec pinMounts(ServiceSpec spec, @Nullable ServiceSpec current) {
    List<Mount> mounts = ExclusiveResources.mounts(spec.taskTemplate()).toList();
    return mounts.stream().noneMatch(Mount::isImage)
        ? spec
        : spec.withContainer(
            container ->
                container.withMounts(
                    mounts.stream()
                        .map(
                            mount ->
                                mount.isImage() ? mount.withSource(source(mount, current)) : mount)
                        .toList()));
  }

  private String source(Mount mount, @Nullable ServiceSpec current) {
    String declaredName = String.valueOf(mount.source());
    String name = ImageName.familiar(declaredName);
    List<String> currentSources =
        ExclusiveResources.mounts(current == null ? null : current.taskTemplate())
            .filter(other -> other.isImage() && Objects.equals(other.target(), mount.target()))
            .map(other -> String.valueOf(other.source()))
            .toList();
    Optional<PinnedImage> pin =
        options.pins().values().stream()
            .map(StackOptions.Pin::image)
            .filter(image -> image.isNamed(name))
            .min(Comparator.naturalOrder());
    if (pin.isPresent()) {
      // If the deployed build is already mounted by its plain name, the content is the same.
      return currentSources.contains(declaredName) && isDeployed(pin.get())
          ? declaredName
          : pin.get().tag();
    }
    // As with a service's own image, keep the pin unless a registry has a digest for the name.
    return currentSources.stream()
        .filter(
            tag ->
                PinnedImage.isTagOf(tag, name)
                    && !options.resolvedImages().containsKey(declaredName))
        .findFirst()
        .orElse(declaredName);
  }

  private boolean isDeployed(PinnedImage image) {
    return view.services().values().stream()
        .anyMatch(each -> each.value().spec().image().equals(image.reference()));
  }
}
