package io.skep.simulation;

import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.image.PinnedImage;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.Effort;
import io.skep.orchestrator.ImageWait;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.image.ImageDeliveries;
import io.skep.orchestrator.image.ImageDelivery;
import io.skep.orchestrator.image.ImageDelivery.Step;
import io.skep.orchestrator.image.ImageDelivery.Way;
import io.skep.orchestrator.image.ImageNeed;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The pinned images on the hosts, and the leader's duty that sends them: a step of each delivery
 * every 100 ms. A new leader knows nothing of the deliveries before it.
 */
final class SimulatedImages {
  private static final Duration TICK = Duration.ofMillis(100);

  final Set<NodeId> sickSenders = new HashSet<>();
  final Set<NodeId> fullDisks = new HashSet<>();
  final List<Way> sent = new ArrayList<>();

  /** How likely a transfer is to break on its way. */
  double breaks;

  private final SimulatedSwarm swarm;
  private final Map<PinnedImage, Set<NodeId>> holders = new HashMap<>();

  SimulatedImages(SimulatedSwarm swarm) {
    this.swarm = swarm;
    swarm.equipLeaders(leader -> tick(leader, new LinkedHashMap<>()));
  }

  Set<NodeId> holders(PinnedImage image) {
    return holders.computeIfAbsent(image, _ -> new TreeSet<>());
  }

  private void tick(SimulatedLeader leader, Map<ImageNeed, ImageDelivery> underWay) {
    swarm
        .time()
        .after(
            TICK,
            () -> {
              SwarmView view = swarm.view();
              List<ImageNeed> needs =
                  Stream.concat(
                          ImageNeed.all(view),
                          view.services().keySet().stream()
                              .flatMap(id -> ImageNeed.releases(view, id)))
                      .sorted(Comparator.comparing(ImageNeed::toString))
                      .toList();
              underWay.keySet().retainAll(needs);
              for (ImageNeed need : needs) {
                if (leader.isAlive() && need.cause(swarm.view()).isPresent()) {
                  ImageDelivery delivery =
                      underWay.computeIfAbsent(
                          need,
                          _ ->
                              ImageDeliveries.of(
                                  need, swarm.view(), swarm.clock().instant(), Effort.FULL));
                  if (!step(leader, need, delivery)) {
                    underWay.remove(need);
                  }
                }
              }
              if (leader.isAlive()) {
                tick(leader, underWay);
              }
            });
  }

  /** Returns whether the delivery goes on. */
  private boolean step(SimulatedLeader leader, ImageNeed need, ImageDelivery delivery) {
    Set<NodeId> have = holders(need.image());
    switch (delivery.next(swarm.view())) {
      case Step.Pause _ -> {}
      case Step.Ask(List<NodeId> nodes) ->
          nodes.forEach(
              node -> {
                if (isUp(node)) {
                  delivery.answered(node, have.contains(node));
                } else {
                  delivery.silent(node, "it does not answer");
                }
              });
      case Step.Send(List<Way> ways) -> ways.forEach(way -> send(delivery, way, have));
      case Step.End(String error) -> {
        conclude(leader, need, error);
        return false;
      }
    }
    return true;
  }

  private void send(ImageDelivery delivery, Way way, Set<NodeId> have) {
    if (!isUp(way.from()) || !isUp(way.to()) || swarm.chance().in(breaks)) {
      delivery.failed(way, "the connection broke", true);
    } else if (sickSenders.contains(way.from()) || !have.contains(way.from())) {
      delivery.failed(way, "input/output error", false);
    } else if (fullDisks.contains(way.to())) {
      delivery.failed(way, "no space left", false);
    } else {
      have.add(way.to());
      sent.add(way);
      delivery.sent(way);
    }
  }

  private void conclude(SimulatedLeader leader, ImageNeed need, String error) {
    SwarmView view = swarm.view();
    Instant now = swarm.clock().instant();
    Meta meta =
        new Meta(
            now, Principal.system("image-sender"), Cause.event(need.cause(view).orElseThrow()));
    if (need instanceof ImageNeed.OfDeployment it) {
      var _ = leader.commands().deployment(it.id(), it.ended(error), meta);
    } else if (need instanceof ImageNeed.OfUpdate it) {
      ImageWait wait = it.in(view).orElseThrow();
      PlannedCommand.ToService order =
          error.isEmpty() ? wait.over() : wait.failed(error, now, Limits.DEFAULT);
      var _ = leader.commands().service(order.id(), order.command(), meta);
    }
  }

  private boolean isUp(NodeId id) {
    return swarm.nodes().stream()
        .anyMatch(node -> node.id().equals(id) && !node.isOff() && node.isReachable());
  }
}
