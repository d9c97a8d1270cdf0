package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.container.ImageName;
import io.skep.orchestrator.deploy.draft.LocalBuilds.Build;
import io.skep.orchestrator.deploy.draft.RegistryVerdict.Kind;
import io.skep.orchestrator.deploy.draft.StackImages.Reach;
import io.skep.orchestrator.deploy.draft.StackOptions.Pin;
import java.util.List;
import java.util.Optional;

/**
 * Decides how one service gets its image. A "pinned" image is named by its ID, and copied between
 * nodes without a registry. The first matching case applies:
 *
 * <ol>
 *   <li>An image that was built for the stack is pinned, whatever a registry has.
 *   <li>An image that nodes can pull is left to {@link KeptImages} and {@link DeclaredSpec}.
 *   <li>If the registry rejects the login, the deployment is refused.
 *   <li>If the service has a digest for the same name, it keeps that digest.
 *   <li>An image that nodes have is pinned, unless the service keeps what it already runs.
 *   <li>Any other image is used by name, and refused if tasks are known to be unable to get it.
 * </ol>
 */
final class ImageChoice {
  private final ServiceImage image;
  private final String name;

  ImageChoice(ServiceImage image) {
    this.image = image;
    this.name = image.name;
  }

  /**
   * Returns the pin, or empty if the image is not pinned, and adds refusals and warnings. An image
   * that nodes cannot get is refused only if the deployment changes the service.
   */
  Optional<Pin> decide(Remarks remarks, boolean changes) {
    if (image.isBuilt()) {
      return built(remarks);
    }
    RegistryVerdict registry = image.registry();
    String reason =
        image.shunsRegistry()
            ? name + " is not pulled"
            : registry.reason(name, !image.login().isEmpty());
    if (!image.shunsRegistry() && registry.kind() == Kind.HAS_IT && !image.shutOut().isEmpty()) {
      remarks.refuseIf(
          changes && !image.hasName() && !image.tasksNodes().isEmpty(),
          image.service(),
          "only some nodes can pull %s: its registry refuses %s; run docker login, and deploy with --with-registry-auth"
              .formatted(name, image.nodes.names(image.shutOut())));
      return Optional.empty();
    }
    if (!image.shunsRegistry() && registry.kind() == Kind.HAS_IT) {
      image
          .heardByClient()
          .ifPresent(
              heard ->
                  remarks.refuseIf(
                      image.hasDigest()
                          && (image.updates()
                              || (image.isRefusedToClient()
                                  && !image.login().isEmpty()
                                  && !image.keeps())),
                      image.service(),
                      "nodes can pull its image, but "
                          + heard.reason(name, !image.login().isEmpty())
                          + (image.hasDigest() || image.pin().isPresent()
                              ? "; so it keeps its image"
                              : "; so they may run different versions")
                          + heard.remedy()));
      return Optional.empty();
    }
    // Docker Hub rejects even a valid login for an image that was built but never pushed.
    boolean isOnlyLocal =
        image.pin().isPresent()
            || (ImageName.registry(name).isEmpty()
                && !image.hasDigest()
                && image.local().isPresent());
    if (!image.shunsRegistry()
        && registry.kind() == Kind.LOGIN
        && !image.login().isEmpty()
        && !isOnlyLocal) {
      remarks.refuse(image.service(), reason + "; run docker login with one that works");
      return Optional.empty();
    }
    if (image.hasDigest()) {
      if (!image.shunsRegistry()) {
        remarks.refuseIf(
            image.updates(),
            image.service(),
            reason + ", so it keeps its image" + registry.remedy() + orBuild());
      }
      return Optional.empty();
    }
    Build build = image.local().orElse(null);
    if (build != null && !image.staysByName(build)) {
      return Optional.of(pinned(build, remarks, reason));
    }
    if (image.pin().isEmpty()) {
      byName(remarks, changes, registry, reason, build != null && image.runs(build));
    }
    return image.pin();
  }

  private String orBuild() {
    return image.stack.hints().buildable().contains(image.written)
        ? "; the service has build, so --build makes the image"
        : "";
  }

  private String right() {
    return "use:image:name=" + ImageName.repository(name);
  }

  private Optional<Pin> built(Remarks remarks) {
    if (!image.mayPin()) {
      remarks.refuse(
          image.service(),
          image.reach == Reach.PIN
              ? Feature.IMAGE_SENDING.refusal().message()
              : "a built image needs the right " + right());
      return Optional.empty();
    }
    Optional<Pin> pin = image.local().map(build -> pinned(build, remarks, ""));
    String builder = image.stack.hints().builder();
    if (pin.isEmpty() && !builder.isEmpty()) {
      remarks.refuse(
          image.service(),
          "the manager that has built %s does not have it, or does not answer".formatted(name));
    } else if (pin.isEmpty() && image.pin().isEmpty()) {
      remarks.refuse(
          image.service(),
          "the service has build, but no manager has its image %s; deploy with --build"
              .formatted(name));
    }
    return pin.or(image::pin);
  }

  private Pin pinned(Build build, Remarks remarks, String reason) {
    Pin before = image.pin().orElse(null);
    String host = image.nodes.name(build.node());
    boolean isFresh = image.isBuilt() && !image.stack.hints().builder().isEmpty();
    if (before != null && before.image().id().equals(build.image().id())) {
      return before;
    }
    if (before != null && !isFresh && image.builds().isEarlier(build, before.image())) {
      remarks.warn(
          image.service(),
          "it keeps its image, as %s on %s is older; to deploy that, tag it again there"
              .formatted(name, host));
      return before;
    }
    if (before != null
        && !image.isBuilt()
        && image.keeps()
        && !image.updates()
        && build.image().pulled()) {
      remarks.warn(
          image.service(),
          "it keeps its image, although %s has pulled another %s; to update it, deploy with --resolve-image always"
              .formatted(host, name));
      return before;
    }
    List<Deployment> earlier = before == null || isFresh ? List.of() : image.deploymentsOf(build);
    if (before != null && earlier.stream().anyMatch(each -> hasReleased(each, build))) {
      remarks.warn(
          image.service(),
          "it keeps its image, as %s on %s was rolled back; to deploy that, build or tag it again there"
              .formatted(name, host));
      return before;
    }
    List<String> misfits = image.builds().misfits(build);
    if (!misfits.isEmpty()) {
      remarks.refuse(
          image.service(),
          "the image %s is built for %s (expected: %s, as its nodes are)"
              .formatted(name, build.image().platform().words(), String.join(" or ", misfits)));
    }
    if (before != null && !earlier.isEmpty()) {
      remarks.warn(
          image.service(),
          "its image changes, because the name %s on %s points to a build that was rolled back or replaced. To keep the running image, first run 'docker tag %s %s' there; to release newer code, build again"
              .formatted(name, host, before.image().tag(), name));
    }
    if (!isFresh && image.builds().hasRival(build)) {
      remarks.warn(
          image.service(),
          "the managers have different images %s; that of %s is the newest".formatted(name, host));
    }
    if ((!ImageName.registry(name).isEmpty() || build.image().pulled()) && !image.shunsRegistry()) {
      remarks.warn(
          image.service(),
          "%s, so the image is that of %s, pinned by its ID".formatted(reason, host));
    } else if (!isFresh) { // The user knows the source of a fresh build.
      remarks.note(
          image.service(), "the image is %s of %s, pinned by its ID".formatted(name, host));
    }
    return new Pin(
        new PinnedImage(name, build.image().id()),
        List.of(build.image().platform().asConstraint()));
  }

  /**
   * Whether the deployment succeeded, and the image has not been built or tagged again since the
   * service stopped using it. Failed deployments do not count, because people then fix the files
   * and want the same build.
   */
  private boolean hasReleased(Deployment deployment, Build build) {
    return deployment.state() == DeploymentState.SUCCEEDED
        && build.image().chosen() < image.leftAfter(deployment).toEpochMilli();
  }

  /**
   * Checks an image that is used by name. An unreachable registry may be back soon, so it causes a
   * refusal only if a running task would stop for an image that its node lacks.
   */
  private void byName(
      Remarks remarks,
      boolean changes,
      RegistryVerdict registry,
      String reason,
      boolean isSettled) {
    boolean isFinal = image.shunsRegistry() || registry.refuses();
    boolean isKnown = isFinal || registry.kind() == Kind.UNREACHABLE;
    boolean isNowhere = image.builds().isNowhere();
    List<NodeId> lacking = image.builds().lacking(image.builds().eligible());
    List<NodeId> endangered =
        image.moves() && lacking.containsAll(image.builds().eligible())
            ? lacking
            : image.hasName() ? List.of() : image.builds().lacking(image.tasksNodes());
    String advice =
        (image.shunsRegistry() ? "" : registry.remedy())
            + orBuild()
            + (image.reach == Reach.ASK && PinnedImage.isName(name)
                ? "; an image of a manager needs the right " + right()
                : "");
    String missing =
        isNowhere ? "no node has it" : "it is missing on " + image.nodes.names(lacking);
    if (changes
        && image.declared.replicas().orElse(1L) > 0
        && ((isFinal
                && isNowhere
                && image.tasks.stream().noneMatch(task -> image.hasName() && task.isRunning()))
            || (isKnown && !endangered.isEmpty()))) {
      remarks.refuse(image.service(), reason + ", and " + missing + advice);
    } else if (!lacking.isEmpty() && (isKnown || image.heardByClient().isPresent())) {
      remarks.warn(image.service(), reason + ", and " + missing + advice);
    } else if (!isSettled
        && !image.shunsRegistry()
        && !name.contains("@")
        && image.heardByClient().isPresent()) {
      remarks.warn(image.service(), reason + ", so nodes may run different versions" + advice);
    }
  }
}
