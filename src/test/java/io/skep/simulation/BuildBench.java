package io.skep.simulation;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Platform;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.draft.ImageFacts;
import io.skep.orchestrator.deploy.draft.ImageHints;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.orchestrator.deploy.draft.StackImages.ImageAccess;
import io.skep.orchestrator.deploy.draft.StackOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A {@link StackBench} with the managers m1 and m2, on whose hosts images are built. */
final class BuildBench {
  static final PinnedImage ONE = Images.BUILDS.get(0);
  static final PinnedImage TWO = Images.BUILDS.get(1);
  static final PinnedImage THREE = Images.BUILDS.get(2);
  static final String DENIED =
      "errors:\ndenied: requested access to the resource is denied\nunauthorized: authentication required\n";

  final StackBench stacks;
  final SimulatedSwarm swarm;
  final SimulatedImages images;
  final Map<String, String> refusals = new HashMap<>(Map.of("shop", DENIED));
  final Map<String, String> logins = new HashMap<>();
  final Set<String> built = new HashSet<>();
  final Set<String> buildable = new HashSet<>();
  final Map<NodeId, List<FoundImage>> found = new HashMap<>();
  final List<StackImages.Lookup> lookups = new ArrayList<>();

  /** What the registry tells the nodes; null for what it has told the client. */
  @Nullable String toNodes;

  /** What it tells single nodes instead. */
  final Map<NodeId, String> toNode = new HashMap<>();

  String builder = "";
  KeptImages kept = KeptImages.NONE;
  ImageAccess reach = ImageAccess.PIN;
  boolean resolves = true;
  boolean keepsDigests;

  BuildBench(RandomGenerator random) {
    this(random, Release.CURRENT.format());
  }

  BuildBench(RandomGenerator random, int format) {
    stacks = new StackBench(random);
    swarm = stacks.swarm;
    var _ = swarm.users().cluster(Administrator.initialization("swarm", format), swarm.user());
    images = new SimulatedImages(swarm);
    for (String name : List.of("m1", "m2")) {
      swarm.join(
          Specs.node("drain", Map.of()).withRole(NodeRole.MANAGER), Specs.description(name, 4));
    }
    swarm.run(Duration.ofSeconds(3));
    swarm.view().nodes().keySet().forEach(node -> found.put(node, new ArrayList<>()));
    stacks.images = this::surveyed;
  }

  private StackImages surveyed(StackSpec stack) {
    StackImages known =
        new StackImages(
            swarm.view(),
            stack,
            new StackOptions(true, stacks.resolved, keepsDigests, logins, false, kept),
            new ImageHints(built, builder, "", buildable, refusals, resolves),
            _ -> reach,
            new ImageFacts(found, Map.of()));
    Map<String, List<ImageFacts.RegistryResponse>> heard = new HashMap<>();
    lookups.clear();
    lookups.addAll(known.lookups());
    if (toNodes != null) {
      lookups.forEach(
          lookup ->
              heard.put(
                  lookup.service(),
                  lookup.nodes().stream()
                      .map(
                          node ->
                              new ImageFacts.RegistryResponse(
                                  node, toNode.getOrDefault(node, toNodes)))
                      .toList()));
    }
    return known.withFacts(new ImageFacts(found, heard));
  }

  /** Builds an image on a host, a moment after all that has happened. */
  void build(String host, PinnedImage image) {
    swarm.run(Duration.ofSeconds(1));
    long now = swarm.clock().instant().toEpochMilli();
    put(
        host,
        new FoundImage(
            image.name(),
            image.id(),
            new Platform("x86_64", "linux"),
            now,
            now,
            false,
            false,
            List.of()));
    images.holders(image).add(stacks.node(host));
  }

  void put(String host, FoundImage image) {
    List<FoundImage> there = found.computeIfAbsent(stacks.node(host), _ -> new ArrayList<>());
    there.removeIf(other -> other.name().equals(image.name()));
    there.add(image);
  }

  /** Returns the tasks of the service {@code web} that run, and should go on. */
  List<Task> running() {
    return swarm.view().tasksOf(stacks.id("web")).stream()
        .sorted()
        .map(id -> swarm.view().task(id).orElseThrow().value())
        .filter(Task::isRunning)
        .filter(Task::isWanted)
        .toList();
  }

  String image() {
    return stacks.service("web").spec().image();
  }
}
