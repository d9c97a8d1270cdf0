package io.skep.agent.network;

import io.skep.agent.engine.PacketSizes;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the last probes of sizes have found on the ways from this node.
 *
 * @param words the loss and its remedy; empty if all packets have passed
 * @param at when, by {@link System#nanoTime}
 */
record LargePackets(String words, long at) {
  static final LargePackets PASS = new LargePackets("", 0);

  /** The leader repeats the probes sooner, as long as the swarm needs them. */
  private static final Duration VALID = Duration.ofMinutes(3);

  private static final int MOST_NAMED = 10;

  /** A way without any answer says nothing of sizes; {@code skep net check} names those. */
  static LargePackets of(
      OpenPaths probes,
      Map<String, AgentAnswer.Path> paths,
      Collection<OverlayNetwork> networks,
      long nanos) {
    List<String> names = new ArrayList<>();
    int smallest = probes.mtu();
    for (Peer node : probes.nodes()) {
      AgentAnswer.Path path = paths.get(node.id());
      if (path != null && path.largest() > 0 && path.largest() < probes.mtu()) {
        names.add(node.name());
        smallest = Math.min(smallest, path.largest());
      }
    }
    if (names.isEmpty()) {
      return PASS;
    }
    PacketSizes sizes = PacketSizes.of(probes.nodes());
    int largest = smallest + sizes.overhead();
    return new LargePackets(
        "Packets of more than %d bytes are lost on the way to %s, so large transfers hang: %s."
            .formatted(
                largest,
                names.stream().sorted().limit(MOST_NAMED).collect(Collectors.joining(", ")),
                sizes.remedy(networks, largest)),
        nanos);
  }

  Optional<String> loss(long nanos) {
    return words.isEmpty() || nanos - at > VALID.toNanos() ? Optional.empty() : Optional.of(words);
  }
}
