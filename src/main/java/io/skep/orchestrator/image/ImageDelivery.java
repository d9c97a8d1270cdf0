package io.skep.orchestrator.image;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.Placement;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Platform;
import io.skep.orchestrator.Eligibility;
import io.skep.state.BlockedNodes;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides, step by step, how an image that is in no registry is copied to the nodes that need it.
 * The caller runs each step and records the results. Only responses received during this delivery
 * are trusted, because anybody may have removed the image from a node. Not thread-safe.
 */
public final class ImageDelivery {
  private static final int MAX_QUERIES_PER_STEP = 64;
  private static final int MAX_TRANSFERS_PER_STEP = 16;
  private static final int MAX_TRANSFERS_PER_SENDER = 4;

  /**
   * The score of a failure that a node caused; a transient failure scores 1. The limits below give
   * a sender two attempts per receiver, because the second attempt reads the image in another way.
   */
  private static final int FAULT_SCORE = 3;

  private static final int MAX_ROUTE_SCORE = 2 * FAULT_SCORE;
  private static final int MAX_RECEIVER_SCORE = 3 * MAX_ROUTE_SCORE;

  private final PinnedImage image;
  private final Set<NodeId> targets;
  private final MinCopies minCopies;
  private final List<Placement> placements;
  private final Map<NodeId, Boolean> hasImageByNode = new TreeMap<>();

  /** The nodes that did not respond to a query, each mapped to whether a retry is worthwhile. */
  private final Map<NodeId, Boolean> unresponsive = new HashMap<>();

  private final Map<Route, Integer> failureScores = new HashMap<>();
  private final Map<NodeId, String> errors = new TreeMap<>();
  private boolean needsPause;
  private boolean hasPaused; // Makes retries alternate between a pause and a query.

  /** How many nodes must keep the image. */
  public enum MinCopies {
    ONE,
    TWO_IF_POSSIBLE,
    TWO
  }

  public record Route(NodeId from, NodeId to) {}

  public sealed interface Step {
    /** Tell these nodes to retain the image if they have it, and record each response. */
    record Query(List<NodeId> nodes) implements Step {}

    record Send(List<Route> routes) implements Step {}

    record Pause() implements Step {}

    /** The delivery is over. The error is empty if it succeeded. */
    record End(String error) implements Step {}
  }

  /** A second copy preferably goes to a node that meets one of the services' {@code placements}. */
  public ImageDelivery(
      PinnedImage image,
      Collection<NodeId> targets,
      MinCopies minCopies,
      List<Placement> placements) {
    this.image = image;
    this.targets = new TreeSet<>(targets);
    this.minCopies = minCopies;
    this.placements = placements;
  }

  public void recordResponse(NodeId node, boolean hasImage) {
    hasImageByNode.put(node, hasImage);
    unresponsive.remove(node);
  }

  public void recordNoResponse(NodeId node, String why, boolean isWorthRetrying) {
    unresponsive.put(node, isWorthRetrying);
    errors.put(node, why);
  }

  public void recordSuccess(Route route) {
    hasImageByNode.put(route.to(), true);
  }

  /** Records a failed transfer. A failure is transient if neither node is at fault. */
  public void recordFailure(Route route, String error, boolean isTransient) {
    failureScores.merge(route, isTransient ? 1 : FAULT_SCORE, Integer::sum);
    errors.put(route.to(), error);
    needsPause |= isTransient;
    if (isTransient) {
      // Either node may be gone, so both are queried again.
      hasImageByNode.remove(route.from());
      hasImageByNode.remove(route.to());
    }
  }

  /** Returns the next step: query the targets, find a sender, send, and ensure a second copy. */
  public Step next(SwarmView view) {
    if (needsPause) {
      needsPause = false;
      return new Step.Pause();
    }
    List<NodeId> liveNodes = rankedLiveNodes(view);
    List<NodeId> holders =
        liveNodes.stream().filter(node -> hasImageByNode.getOrDefault(node, false)).toList();
    List<NodeId> pendingTargets =
        liveNodes.stream()
            .filter(
                node ->
                    targets.contains(node) && !holders.contains(node) && !isUnavailable(view, node))
            .toList();
    List<NodeId> unknown =
        liveNodes.stream().filter(node -> !hasImageByNode.containsKey(node)).toList();
    List<NodeId> unqueried =
        unknown.stream().filter(node -> !unresponsive.containsKey(node)).toList();
    if (pendingTargets.stream().anyMatch(unqueried::contains)) {
      // A deployment's image is usually new, so also query responsive managers, as likely senders.
      return query(
          unqueried.stream()
              .filter(
                  node ->
                      pendingTargets.contains(node)
                          || (minCopies != MinCopies.ONE
                              && isManager(view, node)
                              && !node(view, node).isSilent())));
    }
    boolean needsSecondCopy =
        minCopies != MinCopies.ONE && holders.size() + pendingTargets.size() < 2;
    List<NodeId> withoutImage =
        pendingTargets.stream().filter(hasImageByNode::containsKey).toList();
    boolean needsSender =
        holders.isEmpty() || withoutImage.stream().anyMatch(to -> senders(holders, to).isEmpty());
    if ((needsSender || needsSecondCopy) && !unqueried.isEmpty()) {
      // Query the managers first, because images are built there.
      List<NodeId> managers = unqueried.stream().filter(node -> isManager(view, node)).toList();
      return query((managers.isEmpty() ? unqueried : managers).stream());
    }
    if (needsSender) {
      NodeId stuck =
          withoutImage.stream()
              .filter(to -> senders(holders, to).isEmpty())
              .findFirst()
              .orElse(null);
      return holders.isEmpty() || stuck == null
          ? retryQuery(unknown, () -> notFoundMessage(view, unknown))
          : new Step.End(undeliveredMessage(view, stuck));
    }
    List<NodeId> candidates =
        needsSecondCopy ? secondCopyCandidates(view, liveNodes, holders) : List.of();
    List<NodeId> receivers =
        Stream.concat(
                withoutImage.stream(),
                candidates.stream()
                    .filter(to -> hasImageByNode.containsKey(to) && !senders(holders, to).isEmpty())
                    .limit(1))
            .toList();
    if (!receivers.isEmpty()) {
      return send(holders, receivers);
    }
    if (!pendingTargets.isEmpty()) {
      return retryQuery(pendingTargets, () -> undeliveredMessage(view, pendingTargets.getFirst()));
    }
    return candidates.isEmpty() || minCopies != MinCopies.TWO
        ? new Step.End("")
        : retryQuery(
            candidates.stream().filter(unknown::contains).toList(),
            () ->
                "no second copy can be kept: %s%s; --allow-pending deploys without one"
                    .formatted(
                        unavailablePrefix(view), undeliveredMessage(view, candidates.getFirst())));
  }

  /** Whether to skip a node that failed to respond and is not ready or has no engine. */
  private boolean isUnavailable(SwarmView view, NodeId id) {
    Node node = node(view, id);
    return (!node.isReady() || node.condition(NodeCondition.Type.ENGINE_UNAVAILABLE).isPresent())
        && !unresponsive.getOrDefault(id, true);
  }

  private static Step query(Stream<NodeId> nodes) {
    return new Step.Query(nodes.limit(MAX_QUERIES_PER_STEP).toList());
  }

  /** Pauses, then queries the nodes again. Ends with the error if none is worth a retry. */
  private Step retryQuery(List<NodeId> unresponsiveNodes, Supplier<String> error) {
    List<NodeId> retryable =
        unresponsiveNodes.stream().filter(node -> unresponsive.getOrDefault(node, true)).toList();
    if (retryable.isEmpty()) {
      return new Step.End(error.get());
    }
    hasPaused = !hasPaused;
    return hasPaused ? new Step.Pause() : query(retryable.stream());
  }

  /** Returns the holders that may still send to a receiver, the lowest failure score first. */
  private List<NodeId> senders(List<NodeId> holders, NodeId to) {
    ToIntFunction<NodeId> score = from -> failureScores.getOrDefault(new Route(from, to), 0);
    return holders.stream().mapToInt(score).sum() >= MAX_RECEIVER_SCORE
        ? List.of()
        : holders.stream()
            .filter(from -> score.applyAsInt(from) < MAX_ROUTE_SCORE)
            .sorted(Comparator.comparingInt(score))
            .toList();
  }

  private Step send(List<NodeId> holders, List<NodeId> receivers) {
    Map<NodeId, Integer> load = new HashMap<>();
    List<Route> routes = new ArrayList<>();
    for (NodeId to : receivers.stream().limit(MAX_TRANSFERS_PER_STEP).toList()) {
      senders(holders, to).stream()
          .filter(from -> load.getOrDefault(from, 0) < MAX_TRANSFERS_PER_SENDER)
          .min(
              Comparator.comparing(
                      (NodeId from) -> failureScores.getOrDefault(new Route(from, to), 0))
                  .thenComparing(from -> load.getOrDefault(from, 0)))
          .ifPresent(
              from -> {
                load.merge(from, 1, Integer::sum);
                routes.add(new Route(from, to));
              });
    }
    return new Step.Send(routes);
  }

  /** Returns the live nodes: first those that may run the image, then managers, then by ID. */
  private List<NodeId> rankedLiveNodes(SwarmView view) {
    return view.nodes().keySet().stream()
        .filter(id -> !node(view, id).isDown() && !node(view, id).isLeaving())
        .sorted(
            Comparator.comparing((NodeId id) -> !mayRun(id, node(view, id)))
                .thenComparing(id -> !isManager(view, id))
                .thenComparing(id -> id))
        .toList();
  }

  private boolean mayRun(NodeId id, Node node) {
    return node.isActive()
        && (placements.isEmpty()
            || placements.stream().anyMatch(it -> Eligibility.meetsConstraints(id, node, it)));
  }

  /** Returns the healthy nodes that could keep a second copy: those with the holder's platform. */
  private List<NodeId> secondCopyCandidates(
      SwarmView view, List<NodeId> liveNodes, List<NodeId> holders) {
    return liveNodes.stream()
        .filter(id -> !holders.contains(id) && !isUnavailable(view, id))
        // False: ignore problems that affect only networks.
        .filter(id -> BlockedNodes.preventingStart(node(view, id), false).findAny().isEmpty())
        .filter(id -> platform(view, id).equals(platform(view, holders.getFirst())))
        .toList();
  }

  private static Optional<Platform> platform(SwarmView view, NodeId id) {
    return Optional.ofNullable(node(view, id).description()).map(NodeDescription::platform);
  }

  private String notFoundMessage(SwarmView view, List<NodeId> unresponsiveNodes) {
    String unreachable =
        view.nodes().keySet().stream()
            .filter(id -> unresponsiveNodes.contains(id) || node(view, id).isDown())
            .map(id -> name(view, id))
            .sorted()
            .limit(8)
            .collect(Collectors.joining(", "));
    return "no node has the image "
        + image.tag()
        + (unreachable.isEmpty()
            ? ""
            : ", except perhaps " + unreachable + ", which cannot be asked");
  }

  /** Returns a message prefix that names an unavailable target node; empty if there is none. */
  private String unavailablePrefix(SwarmView view) {
    return targets.stream()
        .filter(
            id -> view.node(id).isPresent() && (node(view, id).isDown() || isUnavailable(view, id)))
        .findFirst()
        .map(id -> name(view, id) + " is away, and ")
        .orElse("");
  }

  private String undeliveredMessage(SwarmView view, NodeId to) {
    return "the image %s cannot be sent to %s (%s)"
        .formatted(image.tag(), name(view, to), errors.get(to));
  }

  private static String name(SwarmView view, NodeId id) {
    return Optional.ofNullable(node(view, id).description())
        .map(NodeDescription::hostname)
        .orElse(id.value());
  }

  private static boolean isManager(SwarmView view, NodeId id) {
    return NodeRole.MANAGER.is(node(view, id).spec().role());
  }

  private static Node node(SwarmView view, NodeId id) {
    return view.node(id).orElseThrow().value();
  }
}
