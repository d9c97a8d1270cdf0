package io.skep.orchestrator.deploy.draft;

import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Platform;
import io.skep.state.SwarmView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The images that nodes have locally under the name of one service's image, as their reports
 * ({@code facts}) show. A worker's image is never sent to a node that does not already have it,
 * because a worker must not be able to choose what the other nodes run. "Eligible" nodes may run
 * the service, and are not drained.
 */
record LocalBuilds(SwarmView view, ImageFacts facts, String name, Set<NodeId> eligibleNodes) {
  /** An image, and a node that has it. */
  record Build(NodeId node, FoundImage image) {}

  private Stream<Build> buildsOn(Stream<NodeId> nodes) {
    return nodes
        .sorted()
        .flatMap(node -> facts.find(node, name).map(it -> new Build(node, it)).stream());
  }

  Stream<NodeId> managers() {
    return view.nodes().entrySet().stream()
        .filter(each -> NodeRole.MANAGER.is(each.getValue().value().spec().role()))
        .map(Map.Entry::getKey);
  }

  /**
   * Returns the image to use: that of the manager which has just built it (if an ID is given), else
   * the one last built or tagged on a manager, else the one that all eligible nodes have.
   */
  Optional<Build> choose(String builderNodeId) {
    return buildsOn(
            managers()
                .filter(node -> builderNodeId.isEmpty() || node.value().equals(builderNodeId)))
        .max(Comparator.comparingLong(build -> build.image().builtOrTaggedAt()))
        .or(
            () ->
                buildsOn(eligibleNodes.stream())
                    .findFirst()
                    .filter(
                        first ->
                            builderNodeId.isEmpty()
                                && nodesWithout(eligibleNodes).isEmpty()
                                && !differsOnSomeNode(first)));
  }

  boolean differsOnSomeNode(Build build) {
    return buildsOn(eligibleNodes.stream())
        .anyMatch(other -> !other.image().id().equals(build.image().id()));
  }

  /** Whether the build suits its node, and a node of another platform has its own build too. */
  boolean hasOtherPlatform(Build build) {
    return suitsItsNode(build)
        && buildsOn(eligibleNodes.stream())
            .anyMatch(
                other ->
                    !other.image().platform().equals(build.image().platform())
                        && suitsItsNode(other));
  }

  private boolean suitsItsNode(Build build) {
    return platforms(Stream.of(build.node())).stream()
        .anyMatch(build.image().platform().asConstraint()::matches);
  }

  private List<Platform> platforms(Stream<NodeId> nodes) {
    return nodes
        .flatMap(node -> Stream.ofNullable(view.node(node).orElseThrow().value().description()))
        .flatMap(description -> Stream.ofNullable(description.platform()))
        .toList();
  }

  /** Whether another manager has an image of this name that it does not keep for a deployment. */
  boolean hasCompetingBuild(Build build) {
    return buildsOn(managers())
        .map(Build::image)
        .anyMatch(other -> !other.kept() && !other.id().equals(build.image().id()));
  }

  /** Returns those of the nodes that are known to have no image of this name. */
  List<NodeId> nodesWithout(Collection<NodeId> nodes) {
    return nodes.stream().filter(node -> facts.lacks(node, name)).distinct().toList();
  }

  /** Whether no eligible node has the image. False if a node is too old to report its images. */
  boolean isOnNoNode() {
    return !nodesWithout(eligibleNodes).isEmpty()
        && buildsOn(eligibleNodes.stream()).findAny().isEmpty()
        && eligibleNodes.stream()
            .filter(node -> !facts.imagesByNode().containsKey(node))
            .allMatch(
                node ->
                    view.node(node)
                        .orElseThrow()
                        .value()
                        .release()
                        .supports(Feature.IMAGE_SENDING));
  }

  /** Whether the task runs this build. Assumes so if the task's node has not responded. */
  boolean isRunBy(Task task, Build build) {
    NodeId node = task.nodeId();
    return node != null
        && task.isRunning()
        && (!facts.imagesByNode().containsKey(node)
            || facts
                .find(node, name)
                .filter(
                    it ->
                        it.id().equals(build.image().id())
                            && it.services().contains(task.serviceId().value()))
                .isPresent());
  }

  /**
   * Whether the build predates the pinned image (the deployed one, which the service names by ID),
   * and only seems newest because the manager that built the pinned image has lost it. While a
   * manager does not respond, the time at which nodes got the pinned image counts too, because a
   * cached or reproducible build has an earlier date.
   */
  boolean predates(Build build, PinnedImage pinned) {
    boolean isManagerSilent = managers().anyMatch(node -> !facts.imagesByNode().containsKey(node));
    return facts.imagesByNode().keySet().stream()
        .flatMap(node -> facts.find(node, pinned.tag()).stream())
        .mapToLong(
            image -> Math.max(image.created(), isManagerSilent ? image.builtOrTaggedAt() : 0))
        .min()
        .stream()
        .anyMatch(pinnedAt -> build.image().builtOrTaggedAt() < pinnedAt);
  }

  /** Returns the eligible nodes' platforms if the build suits none of them; otherwise empty. */
  List<String> unsupportedPlatforms(Build build) {
    List<Platform> all = platforms(eligibleNodes.stream());
    return all.stream().anyMatch(build.image().platform().asConstraint()::matches)
        ? List.of()
        : all.stream().map(Platform::format).distinct().sorted().toList();
  }
}
