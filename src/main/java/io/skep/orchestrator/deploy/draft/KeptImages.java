package io.skep.orchestrator.deploy.draft;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.orchestrator.deploy.Holdings;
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
 * @param takesOver whether the new services replace the containers of a Compose project
 * @param updates whether the user asked for the latest image of each tag
 */
public record KeptImages(boolean isCompose, boolean takesOver, boolean updates) {
  /** For stack files, whose services follow their tags. */
  public static final KeptImages NONE = new KeptImages(false, false, false);

  private static final String NOTE =
      ": the image is kept while the file names the same tag; to update it, deploy with"
          + " --resolve-image always";

  /** Whether a warning of a draft only says that a service keeps its image. */
  public static boolean isNote(String warning) {
    return warning.endsWith(NOTE);
  }

  /**
   * Completes a spec like {@link DeclaredSpec#completed}, and applies the pull policy. Until all
   * nodes are upgraded, the swarm may not support passing that policy to them.
   */
  ServiceSpec completed(
      ServiceSpec declared,
      @Nullable ServiceSpec present,
      StackOptions options,
      boolean hasOptions,
      Consumer<String> warning) {
    PullPolicy policy = policy(declared, present);
    if (!isCompose && policy == PullPolicy.ALWAYS) {
      return DeclaredSpec.completed(declared, present, options, options.keepDigests());
    }
    boolean keeps = keeps(policy);
    ServiceSpec spec =
        DeclaredSpec.completed(declared, present, options, keeps || options.keepDigests());
    if (policy == PullPolicy.ALWAYS) {
      return with(spec, null);
    }
    if (PinnedImage.of(spec.image()).isPresent()) {
      return with(spec, hasOptions ? policy.word() : null);
    }
    String named = ImageName.familiar(DeclaredSpec.image(declared));
    boolean stays = present != null && spec.image().equals(present.image());
    boolean isPinned = stays && spec.image().contains("@");
    if (!hasOptions && keeps && !isPinned && !named.contains("@")) {
      warning.accept(
          declared.name()
              + ": the registry's image takes the place of the node's, as the upgrade is not"
              + " finished; finish it first, or name the image by its digest");
    } else if (keeps && policy != PullPolicy.NEVER && !named.contains("@")) {
      warning.accept(declared.name() + NOTE);
    }
    // A digest already fixes the image, so do not add the label, which would replace tasks.
    if (!hasOptions || (isPinned && policy != PullPolicy.NEVER && policyOf(present).isEmpty())) {
      return with(spec, null);
    }
    return with(keeps && !stays ? spec.withImage(named) : spec, policy.word());
  }

  /** Whether a service with this policy keeps its image when its tag moves in the registry. */
  boolean keeps(PullPolicy policy) {
    return policy == PullPolicy.NEVER || (policy != PullPolicy.ALWAYS && !updates);
  }

  PullPolicy policy(ServiceSpec declared, @Nullable ServiceSpec present) {
    Optional<PullPolicy> asked = policyOf(declared).filter(_ -> isCompose);
    if (asked.isPresent() || declared.label(ImageTracking.LABEL).isPresent()) {
      return asked.orElse(PullPolicy.ALWAYS);
    }
    if (present == null ? takesOver : policyOf(present).orElse(null) == PullPolicy.TAKEN_OVER) {
      return PullPolicy.TAKEN_OVER;
    }
    return isCompose && hasData(declared) ? PullPolicy.MISSING : PullPolicy.ALWAYS;
  }

  private static Optional<PullPolicy> policyOf(@Nullable ServiceSpec spec) {
    return PullPolicy.of(spec == null ? null : spec.taskTemplate());
  }

  private static boolean hasData(ServiceSpec spec) {
    String shared =
        ContainerOption.of(spec.taskTemplate()).getOrDefault(ContainerOption.VOLUMES_FROM, "");
    return Stream.of(shared.split(",", -1)).anyMatch(it -> !it.matches("|.*:ro"))
        || Holdings.mounts(spec.taskTemplate())
            .filter(mount -> !mount.readOnly() && !mount.namesSocket())
            .filter(mount -> !"tmpfs".equals(mount.type()))
            .map(mount -> Objects.requireNonNullElse(mount.source(), ""))
            .anyMatch(source -> !source.startsWith("/") || !LocalVolumes.isOfEachHost(source));
  }

  private static ServiceSpec with(ServiceSpec spec, @Nullable String policy) {
    return spec.withContainer(it -> it.withLabel(ContainerOption.PULL.label(), policy));
  }
}
