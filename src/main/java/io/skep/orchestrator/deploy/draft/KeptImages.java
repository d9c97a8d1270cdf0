package io.skep.orchestrator.deploy.draft;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.orchestrator.deploy.ExclusiveResources;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which services of a Compose file keep their image while the file names the same tag.
 * Compose does not pull a newer image unless asked, and one may migrate data irreversibly.
 *
 * @param isCompose false for stack files, whose services follow their tags unless taken over
 * @param takesOver whether the new services replace the containers of a Compose project; they then
 *     get the policy {@code TAKEN_OVER}, which pulls only a missing image
 * @param wantsLatest whether the user asked for the latest image of each tag
 */
public record KeptImages(boolean isCompose, boolean takesOver, boolean wantsLatest) {
  /** For stack files, whose services follow their tags. */
  public static final KeptImages NONE = new KeptImages(false, false, false);

  private static final String KEPT_NOTE =
      ": the image is kept while the file names the same tag; to update it, deploy with"
          + " --resolve-image always";

  /** Whether a deployment plan's warning only says that a service keeps its image. */
  public static boolean isImageKeptWarning(String warning) {
    return warning.endsWith(KEPT_NOTE);
  }

  /**
   * Adds the image's digest and platforms to a spec from the files, and sets the pull policy label.
   * {@code supportsPolicy} is false until all nodes are upgraded to a release that knows the label.
   */
  ServiceSpec complete(
      ServiceSpec declared,
      @Nullable ServiceSpec current,
      StackOptions options,
      boolean supportsPolicy,
      Consumer<String> warning) {
    PullPolicy policy = policy(declared, current);
    if (!isCompose && policy == PullPolicy.ALWAYS) {
      return DeclaredSpec.complete(declared, current, options, options.keepDigests());
    }
    boolean keepsImage = keepsImage(policy);
    ServiceSpec spec =
        DeclaredSpec.complete(declared, current, options, keepsImage || options.keepDigests());
    if (policy == PullPolicy.ALWAYS) {
      return withPullPolicy(spec, null);
    }
    if (PinnedImage.of(spec.image()).isPresent()) { // named by its ID, and in no registry
      return withPullPolicy(spec, supportsPolicy ? policy.labelValue() : null);
    }
    String imageName = ImageName.familiar(DeclaredSpec.imageInFile(declared));
    boolean isUnchanged = current != null && spec.image().equals(current.image());
    boolean hasSameDigest = isUnchanged && spec.image().contains("@");
    if (!supportsPolicy && keepsImage && !hasSameDigest && !imageName.contains("@")) {
      warning.accept(
          declared.name()
              + ": the registry's image takes the place of the node's, as the upgrade is not"
              + " finished; finish it first, or name the image by its digest");
    } else if (keepsImage && policy != PullPolicy.NEVER && !imageName.contains("@")) {
      warning.accept(declared.name() + KEPT_NOTE);
    }
    // A digest already fixes the image, so do not add the label, which would replace tasks.
    if (!supportsPolicy
        || (hasSameDigest && policy != PullPolicy.NEVER && policyOf(current).isEmpty())) {
      return withPullPolicy(spec, null);
    }
    return withPullPolicy(
        keepsImage && !isUnchanged ? spec.withImage(imageName) : spec, policy.labelValue());
  }

  /** Whether a service with this policy keeps its image when its tag moves in the registry. */
  boolean keepsImage(PullPolicy policy) {
    return policy == PullPolicy.NEVER || (policy != PullPolicy.ALWAYS && !wantsLatest);
  }

  /** An explicit policy wins, then the label that has Skep follow the tag, then a takeover. */
  PullPolicy policy(ServiceSpec declared, @Nullable ServiceSpec current) {
    Optional<PullPolicy> declaredPolicy = policyOf(declared).filter(_ -> isCompose);
    if (declaredPolicy.isPresent() || declared.label(ImageTracking.LABEL).isPresent()) {
      return declaredPolicy.orElse(PullPolicy.ALWAYS);
    }
    if (current == null ? takesOver : policyOf(current).orElse(null) == PullPolicy.TAKEN_OVER) {
      return PullPolicy.TAKEN_OVER;
    }
    return isCompose && hasWritableData(declared) ? PullPolicy.MISSING : PullPolicy.ALWAYS;
  }

  private static Optional<PullPolicy> policyOf(@Nullable ServiceSpec spec) {
    return PullPolicy.of(spec == null ? null : spec.taskTemplate());
  }

  private static boolean hasWritableData(ServiceSpec spec) {
    String volumesFrom =
        ContainerOption.of(spec.taskTemplate()).getOrDefault(ContainerOption.VOLUMES_FROM, "");
    return Stream.of(volumesFrom.split(",", -1)).anyMatch(it -> !it.matches("|.*:ro"))
        || ExclusiveResources.mounts(spec.taskTemplate())
            .filter(mount -> !mount.readOnly() && !mount.hasSocketSource())
            .filter(mount -> !"tmpfs".equals(mount.type()))
            .map(mount -> Objects.requireNonNullElse(mount.source(), ""))
            .anyMatch(source -> !source.startsWith("/") || !LocalVolumes.isSystemPath(source));
  }

  private static ServiceSpec withPullPolicy(ServiceSpec spec, @Nullable String policy) {
    return spec.withContainer(it -> it.withLabel(ContainerOption.PULL.label(), policy));
  }
}
