package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.container.ImageName;
import io.skep.orchestrator.deploy.draft.LocalBuilds.Build;
import io.skep.orchestrator.deploy.draft.RegistryVerdict.Kind;
import io.skep.orchestrator.deploy.draft.StackImages.ImageAccess;
import io.skep.orchestrator.deploy.draft.StackOptions.Pin;
import java.util.List;
import java.util.Optional;

/**
 * Decides how one service gets its image. A "pinned" image is named by its ID, and copied between
 * nodes without a registry, which needs {@link ImageAccess#PIN}. A {@link Build} is an image on a
 * node, a "verdict" is a registry's answer to a pull, and the "hints" come from the deploying
 * client. A service {@code keepsImage} if its pull policy ignores a moved tag; the user {@code
 * wantsLatest} if all tags are to be resolved again. The first match applies:
 *
 * <ol>
 *   <li>An image that was built for the stack is pinned, whatever a registry has.
 *   <li>An image that nodes can pull is left to {@link KeptImages} and {@link DeclaredSpec}.
 *   <li>If the registry rejects the credentials, the deployment is refused.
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
  Optional<Pin> decide(DraftFindings findings, boolean serviceChanges) {
    if (image.isBuilt()) {
      return pinBuilt(findings);
    }
    RegistryVerdict registry = image.registryVerdict();
    String reason =
        image.skipsRegistry()
            ? name + " is not pulled"
            : registry.reason(name, !image.registryAuth().isEmpty());
    if (!image.skipsRegistry()
        && registry.kind() == Kind.AVAILABLE
        && !image.refusedNodes().isEmpty()) {
      findings.refuseOrWarn(
          serviceChanges && !image.isNameUnchanged() && !image.taskNodes().isEmpty(),
          image.service(),
          "only some nodes can pull %s: its registry refuses %s; run docker login, and deploy with --with-registry-auth"
              .formatted(name, image.nodes.names(image.refusedNodes())));
      return Optional.empty();
    }
    if (!image.skipsRegistry() && registry.kind() == Kind.AVAILABLE) {
      image
          .clientVerdict()
          .ifPresent(
              clientVerdict ->
                  findings.refuseOrWarn(
                      image.hasDigest()
                          && (image.wantsLatest()
                              || (image.isClientUnauthorized()
                                  && !image.registryAuth().isEmpty()
                                  && !image.keepsImage())),
                      image.service(),
                      "nodes can pull its image, but "
                          + clientVerdict.reason(name, !image.registryAuth().isEmpty())
                          + (image.hasDigest() || image.currentPin().isPresent()
                              ? "; so it keeps its image"
                              : "; so they may run different versions")
                          + clientVerdict.remedy()));
      return Optional.empty();
    }
    // Docker Hub rejects even valid credentials for an image that was built but never pushed.
    boolean isOnlyLocal =
        image.currentPin().isPresent()
            || (ImageName.registry(name).isEmpty()
                && !image.hasDigest()
                && image.localBuild().isPresent());
    if (!image.skipsRegistry()
        && registry.kind() == Kind.UNAUTHORIZED
        && !image.registryAuth().isEmpty()
        && !isOnlyLocal) {
      findings.refuse(image.service(), reason + "; run docker login with one that works");
      return Optional.empty();
    }
    if (image.hasDigest()) {
      if (!image.skipsRegistry()) {
        findings.refuseOrWarn(
            image.wantsLatest(),
            image.service(),
            reason + ", so it keeps its image" + registry.remedy() + buildHint());
      }
      return Optional.empty();
    }
    Build build = image.localBuild().orElse(null);
    if (build != null && !image.staysUnpinned(build)) {
      return Optional.of(choosePin(build, findings, reason));
    }
    if (image.currentPin().isEmpty()) {
      checkUnpinned(
          findings, serviceChanges, registry, reason, build != null && image.allTasksRun(build));
    }
    return image.currentPin();
  }

  private String buildHint() {
    return image.stack.hints().buildable().contains(image.declaredName)
        ? "; the service has build, so --build makes the image"
        : "";
  }

  private String pinPermission() {
    return "use:image:name=" + ImageName.repository(name);
  }

  private Optional<Pin> pinBuilt(DraftFindings findings) {
    if (!image.mayPin()) {
      findings.refuse(
          image.service(),
          image.access == ImageAccess.PIN
              ? Feature.IMAGE_SENDING.unsupportedRejection().message()
              : "a built image needs the right " + pinPermission());
      return Optional.empty();
    }
    Optional<Pin> pin = image.localBuild().map(build -> choosePin(build, findings, ""));
    String builder = image.stack.hints().builderNode();
    if (pin.isEmpty() && !builder.isEmpty()) {
      findings.refuse(
          image.service(),
          "the manager that has built %s does not have it, or does not answer".formatted(name));
    } else if (pin.isEmpty() && image.currentPin().isEmpty()) {
      findings.refuse(
          image.service(),
          "the service has build, but no manager has its image %s; deploy with --build"
              .formatted(name));
    }
    return pin.or(image::currentPin);
  }

  /** Pins the build; the current pin stays if the build is older, only pulled or rolled back. */
  private Pin choosePin(Build build, DraftFindings findings, String reason) {
    Pin currentPin = image.currentPin().orElse(null);
    String host = image.nodes.name(build.node());
    boolean isFreshBuild = image.isBuilt() && !image.stack.hints().builderNode().isEmpty();
    if (currentPin != null && currentPin.image().id().equals(build.image().id())) {
      return currentPin;
    }
    if (currentPin != null && !isFreshBuild && image.builds().predates(build, currentPin.image())) {
      findings.warn(
          image.service(),
          "it keeps its image, as %s on %s is older; to deploy that, tag it again there"
              .formatted(name, host));
      return currentPin;
    }
    if (currentPin != null
        && !image.isBuilt()
        && image.keepsImage()
        && !image.wantsLatest()
        && build.image().pulled()) {
      findings.warn(
          image.service(),
          "it keeps its image, although %s has pulled another %s; to update it, deploy with --resolve-image always"
              .formatted(host, name));
      return currentPin;
    }
    List<Deployment> priorUses =
        currentPin == null || isFreshBuild ? List.of() : image.deploymentsThatSent(build);
    if (currentPin != null && priorUses.stream().anyMatch(each -> wasRolledBack(each, build))) {
      findings.warn(
          image.service(),
          "it keeps its image, as %s on %s was rolled back; to deploy that, build or tag it again there"
              .formatted(name, host));
      return currentPin;
    }
    List<String> neededPlatforms = image.builds().unsupportedPlatforms(build);
    if (!neededPlatforms.isEmpty()) {
      findings.refuse(
          image.service(),
          "the image %s is built for %s (expected: %s, as its nodes are)"
              .formatted(
                  name, build.image().platform().format(), String.join(" or ", neededPlatforms)));
    }
    if (currentPin != null && !priorUses.isEmpty()) {
      findings.warn(
          image.service(),
          "its image changes, because the name %s on %s points to a build that was rolled back or replaced. To keep the running image, first run 'docker tag %s %s' there; to release newer code, build again"
              .formatted(name, host, currentPin.image().tag(), name));
    }
    if (!isFreshBuild && image.builds().hasCompetingBuild(build)) {
      findings.warn(
          image.service(),
          "the managers have different images %s; that of %s is the newest".formatted(name, host));
    }
    if ((!ImageName.registry(name).isEmpty() || build.image().pulled()) && !image.skipsRegistry()) {
      findings.warn(
          image.service(),
          "%s, so the image is that of %s, pinned by its ID".formatted(reason, host));
    } else if (!isFreshBuild) { // The user knows the source of a fresh build.
      findings.note(
          image.service(), "the image is %s of %s, pinned by its ID".formatted(name, host));
    }
    return new Pin(
        new PinnedImage(name, build.image().id()),
        List.of(build.image().platform().asConstraint()));
  }

  /**
   * Whether the build was rolled back: its deployment succeeded, and it has not been built or
   * tagged again since the service stopped using it. Failed deployments do not count, because
   * people then fix the files and want the same build.
   */
  private boolean wasRolledBack(Deployment deployment, Build build) {
    return deployment.state() == DeploymentState.SUCCEEDED
        && build.image().builtOrTaggedAt() < image.replacedAt(deployment).toEpochMilli();
  }

  /**
   * Checks an image that is used by name. An unreachable registry may be back soon, so it causes a
   * refusal only if a running task would stop for an image that its node lacks.
   */
  private void checkUnpinned(
      DraftFindings findings,
      boolean serviceChanges,
      RegistryVerdict registry,
      String reason,
      boolean alreadyRuns) {
    boolean neverPulls = image.skipsRegistry() || registry.refuses();
    boolean cannotPull = neverPulls || registry.kind() == Kind.UNREACHABLE;
    boolean isNowhere = image.builds().isOnNoNode();
    List<NodeId> lacking = image.builds().nodesWithout(image.builds().eligibleNodes());
    List<NodeId> nodesAtRisk =
        image.excludesTaskNode() && lacking.containsAll(image.builds().eligibleNodes())
            ? lacking
            : image.isNameUnchanged() ? List.of() : image.builds().nodesWithout(image.taskNodes());
    String advice =
        (image.skipsRegistry() ? "" : registry.remedy())
            + buildHint()
            + (image.access == ImageAccess.QUERY && PinnedImage.isPinnableName(name)
                ? "; an image of a manager needs the right " + pinPermission()
                : "");
    String missing =
        isNowhere ? "no node has it" : "it is missing on " + image.nodes.names(lacking);
    if (serviceChanges
        && image.declared.replicas().orElse(1L) > 0
        && ((neverPulls
                && isNowhere
                && image.tasks.stream()
                    .noneMatch(task -> image.isNameUnchanged() && task.isRunning()))
            || (cannotPull && !nodesAtRisk.isEmpty()))) {
      findings.refuse(image.service(), reason + ", and " + missing + advice);
    } else if (!lacking.isEmpty() && (cannotPull || image.clientVerdict().isPresent())) {
      findings.warn(image.service(), reason + ", and " + missing + advice);
    } else if (!alreadyRuns
        && !image.skipsRegistry()
        && !name.contains("@")
        && image.clientVerdict().isPresent()) {
      findings.warn(image.service(), reason + ", so nodes may run different versions" + advice);
    }
  }
}
