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
import io.skep.state.SickNodes;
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
  private static final int MOST_ASKED = 64;
  private static final int MOST_SENT = 16;
  private static final int MOST_PER_SENDER = 4;

  /**
   * The score of a failure that a node caused; a transient failure scores 1. A sender gets two such
   * attempts per receiver, because its second attempt reads the image in another way.
   */
  private static final int FAULT = 3;

  private static final int MOST_OF_A_PAIR = 2 * FAULT;
  private static final int MOST_OF_A_RECEIVER = 3 * MOST_OF_A_PAIR;

  private final PinnedImage image;
  private final Set<NodeId> targets;
  private final Copies copies;
  private final List<Placement> placements;
  private final Map<NodeId, Boolean> has = new TreeMap<>();

  /** The nodes that did not respond to a query, each mapped to whether a retry is worthwhile. */
  private final Map<NodeId, Boolean> silences = new HashMap<>();

  private final Map<Way, Integer> failures = new HashMap<>();
  private final Map<NodeId, String> errors = new TreeMap<>();
  private boolean isDisturbed;
  private boolean hasPaused;

  /** How many nodes must keep the image. */
  public enum Copies {
    ONE,
    TWO_IF_POSSIBLE,
    TWO
  }

  public record Way(NodeId from, NodeId to) {}

  /** The next action for the caller. */
  public sealed interface Step {
    /** Tell these nodes to retain the image if they have it, and record each response. */
    record Ask(List<NodeId> nodes) implements Step {}

    /** Run these transfers, and record the result of each. */
    record Send(List<Way> ways) implements Step {}

    /** Wait briefly before the next step. */
    record Pause() implements Step {}

    /** The delivery is over. The error is empty if it succeeded. */
    record End(String error) implements Step {}
  }

  /**
   * Starts a delivery.
   *
   * @param placements the placement rules of the services that use the image; a second copy
   *     preferably goes to a node that meets them
   */
  public ImageDelivery(
      PinnedImage image, Collection<NodeId> targets, Copies copies, List<Placement> placements) {
    this.image = image;
    this.targets = new TreeSet<>(targets);
    this.copies = copies;
    this.placements = placements;
  }

  public void answered(NodeId node, boolean hasImage) {
    has.put(node, hasImage);
    silences.remove(node);
  }

  public void silent(NodeId node, String why, boolean isWorthRetrying) {
    silences.put(node, isWorthRetrying);
    errors.put(node, why);
  }

  public void sent(Way way) {
    has.put(way.to(), true);
  }

  /** Records a failed transfer. A failure is transient if neither node is at fault. */
  public void failed(Way way, String error, boolean passing) {
    failures.merge(way, passing ? 1 : FAULT, Integer::sum);
    errors.put(way.to(), error);
    isDisturbed |= passing;
    if (passing) {
      // Either node may be gone, so both are queried again.
      has.remove(way.from());
      has.remove(way.to());
    }
  }

  /** Returns the next step. Nodes that are down neither send nor receive the image. */
  public Step next(SwarmView view) {
    if (isDisturbed) {
      isDisturbed = false;
      return new Step.Pause();
    }
    List<NodeId> up = ranked(view);
    List<NodeId> holders = up.stream().filter(node -> has.getOrDefault(node, false)).toList();
    List<NodeId> open =
        up.stream()
            .filter(
                node -> targets.contains(node) && !holders.contains(node) && !isAway(view, node))
            .toList();
    List<NodeId> unknown = up.stream().filter(node -> !has.containsKey(node)).toList();
    List<NodeId> fresh = unknown.stream().filter(node -> !silences.containsKey(node)).toList();
    if (open.stream().anyMatch(fresh::contains)) {
      // A deployment's image is usually new, so managers are queried too, as likely senders.
      return ask(
          fresh.stream()
              .filter(
                  node ->
                      open.contains(node)
                          || (copies != Copies.ONE
                              && isManager(view, node)
                              && !node(view, node).isSilent())));
    }
    boolean needsSpare = copies != Copies.ONE && holders.size() + open.size() < 2;
    List<NodeId> lacking = open.stream().filter(has::containsKey).toList();
    boolean needsSender =
        holders.isEmpty() || lacking.stream().anyMatch(to -> senders(holders, to).isEmpty());
    if ((needsSender || needsSpare) && !fresh.isEmpty()) {
      // Query the managers first, because images are built there.
      List<NodeId> managers = fresh.stream().filter(node -> isManager(view, node)).toList();
      return ask((managers.isEmpty() ? fresh : managers).stream());
    }
    if (needsSender) {
      NodeId stuck =
          lacking.stream().filter(to -> senders(holders, to).isEmpty()).findFirst().orElse(null);
      return holders.isEmpty() || stuck == null
          ? askAgain(unknown, () -> nowhere(view, unknown))
          : new Step.End(undelivered(view, stuck));
    }
    List<NodeId> candidates = needsSpare ? spares(view, up, holders) : List.of();
    List<NodeId> receivers =
        Stream.concat(
                lacking.stream(),
                candidates.stream()
                    .filter(to -> has.containsKey(to) && !senders(holders, to).isEmpty())
                    .limit(1))
            .toList();
    if (!receivers.isEmpty()) {
      return send(holders, receivers);
    }
    if (!open.isEmpty()) {
      return askAgain(open, () -> undelivered(view, open.getFirst()));
    }
    return candidates.isEmpty() || copies != Copies.TWO
        ? new Step.End("")
        : askAgain(
            candidates.stream().filter(unknown::contains).toList(),
            () ->
                "no second copy can be kept: %s%s; --allow-pending deploys without one"
                    .formatted(absent(view), undelivered(view, candidates.getFirst())));
  }

  /** Whether to skip a node that failed to respond and is not ready or has no engine. */
  private boolean isAway(SwarmView view, NodeId id) {
    Node node = node(view, id);
    return (!node.isReady() || node.condition(NodeCondition.Type.ENGINE_UNAVAILABLE).isPresent())
        && !silences.getOrDefault(id, true);
  }

  private static Step ask(Stream<NodeId> nodes) {
    return new Step.Ask(nodes.limit(MOST_ASKED).toList());
  }

  /** Pauses, then queries the nodes again. Ends with the error if none is worth a retry. */
  private Step askAgain(List<NodeId> silent, Supplier<String> error) {
    List<NodeId> left = silent.stream().filter(node -> silences.getOrDefault(node, true)).toList();
    if (left.isEmpty()) {
      return new Step.End(error.get());
    }
    hasPaused = !hasPaused;
    return hasPaused ? new Step.Pause() : ask(left.stream());
  }

  /** Returns the holders that may still send to a receiver, the lowest failure score first. */
  private List<NodeId> senders(List<NodeId> holders, NodeId to) {
    ToIntFunction<NodeId> failed = from -> failures.getOrDefault(new Way(from, to), 0);
    return holders.stream().mapToInt(failed).sum() >= MOST_OF_A_RECEIVER
        ? List.of()
        : holders.stream()
            .filter(from -> failed.applyAsInt(from) < MOST_OF_A_PAIR)
            .sorted(Comparator.comparingInt(failed))
            .toList();
  }

  private Step send(List<NodeId> holders, List<NodeId> receivers) {
    Map<NodeId, Integer> load = new HashMap<>();
    List<Way> ways = new ArrayList<>();
    for (NodeId to : receivers.stream().limit(MOST_SENT).toList()) {
      senders(holders, to).stream()
          .filter(from -> load.getOrDefault(from, 0) < MOST_PER_SENDER)
          .min(
              Comparator.comparing((NodeId from) -> failures.getOrDefault(new Way(from, to), 0))
                  .thenComparing(from -> load.getOrDefault(from, 0)))
          .ifPresent(
              from -> {
                load.merge(from, 1, Integer::sum);
                ways.add(new Way(from, to));
              });
    }
    return new Step.Send(ways);
  }

  /** Returns the live nodes: first those that may run the image, then managers, then by ID. */
  private List<NodeId> ranked(SwarmView view) {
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
            || placements.stream().anyMatch(it -> Eligibility.meets(id, node, it)));
  }

  /** Returns the healthy nodes that could hold a second copy: those with the holder's platform. */
  private List<NodeId> spares(SwarmView view, List<NodeId> up, List<NodeId> holders) {
    return up.stream()
        .filter(id -> !holders.contains(id) && !isAway(view, id))
        .filter(id -> SickNodes.hindering(node(view, id), false).findAny().isEmpty())
        .filter(id -> platform(view, id).equals(platform(view, holders.getFirst())))
        .toList();
  }

  private static Optional<Platform> platform(SwarmView view, NodeId id) {
    return Optional.ofNullable(node(view, id).description()).map(NodeDescription::platform);
  }

  private String nowhere(SwarmView view, List<NodeId> silent) {
    String away =
        view.nodes().keySet().stream()
            .filter(id -> silent.contains(id) || node(view, id).isDown())
            .map(id -> name(view, id))
            .sorted()
            .limit(8)
            .collect(Collectors.joining(", "));
    return "no node has the image "
        + image.tag()
        + (away.isEmpty() ? "" : ", except perhaps " + away + ", which cannot be asked");
  }

  /** Returns a message prefix that names an unavailable target node; empty if there is none. */
  private String absent(SwarmView view) {
    return targets.stream()
        .filter(id -> view.node(id).isPresent() && (node(view, id).isDown() || isAway(view, id)))
        .findFirst()
        .map(id -> name(view, id) + " is away, and ")
        .orElse("");
  }

  private String undelivered(SwarmView view, NodeId to) {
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
