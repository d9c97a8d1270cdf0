package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks, for a planned deployment (draft), that some node still has each image that an undo
 * restores, or that a file pins by ID. Such images are in no registry, and may have been pruned.
 */
public record EarlierImages(Draft draft) {
  private Stream<Map.Entry<String, PinnedImage>> imagesByService() {
    return draft.changes().services().stream()
        .flatMap(
            step ->
                Optional.ofNullable(step.to()).stream() // the service's target version
                    .map(ServiceStep.Version::spec)
                    .filter(spec -> spec.replicas().orElse(1L) > 0)
                    .filter(
                        spec ->
                            draft.spec().undoes() != null // an undo
                                || DeclaredSpec.imageInFile(spec).equals(spec.image()))
                    .flatMap(spec -> PinnedImage.of(spec.image()).stream())
                    .map(image -> Map.entry(step.name(), image)));
  }

  /** Returns the names under which nodes may have the images. */
  public List<String> imageNames() {
    return imagesByService()
        .flatMap(it -> Stream.of(it.getValue().tag(), it.getValue().name()))
        .distinct()
        .toList();
  }

  public List<NodeId> nodesToSearch() {
    return draft.view().nodes().entrySet().stream()
        .filter(node -> !node.getValue().value().isDown())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns a refusal for each image that no node has; none unless all nodes have responded. */
  public List<String> refusals(ImageFacts facts) {
    return imagesByService()
        .filter(_ -> facts.imagesByNode().keySet().containsAll(nodesToSearch()))
        .filter(
            it ->
                facts.imagesByNode().values().stream()
                    .flatMap(List::stream)
                    .noneMatch(found -> found.id().equals(it.getValue().id())))
        .map(
            it ->
                "%s: no node has the image %s; deploy its sources with --build"
                    .formatted(it.getKey(), it.getValue().tag()))
        .toList();
  }
}
