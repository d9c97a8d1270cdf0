package io.skep.daemon.swarm;

import io.skep.api.control.AddressChangeRoute.Moved;
import io.skep.api.control.ManagerSearchRoute;
import io.skep.api.control.ManagerSearchRoute.Found;
import io.skep.model.NodeId;
import io.skep.node.ManagerHints;
import io.skep.node.SwarmState;
import io.skep.raft.Managers;
import io.skep.transport.ControlClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the other managers while this one has no leader, in case their addresses have changed. Each
 * request ({@link Moved}) announces this manager's addresses. The response ({@link Found}) has the
 * responder's Raft and control addresses, and those that others have announced to it. So it is
 * enough that one manager is known to all.
 */
final class ManagerSearch {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  /** The maximum number of addresses to try that were learned from other managers. */
  private static final int MAX_LEARNED_ADDRESSES = 32;

  private final ControlClient client;
  private final Managers raftGroup;
  private final ManagerHints hints;
  private List<String> learnedAddresses = List.of();

  ManagerSearch(ControlClient client, Managers raftGroup, ManagerHints hints) {
    this.client = client;
    this.raftGroup = raftGroup;
    this.hints = hints;
  }

  /** Queries the given addresses, and redirects Raft to the managers that respond. Blocks. */
  void run(SwarmState self, List<String> known) {
    List<Found> found =
        Stream.concat(known.stream(), learnedAddresses.stream())
            .distinct()
            .filter(address -> !address.equals(self.controlAddress()))
            .map(address -> query(address, self))
            .toList()
            .stream()
            .flatMap(response -> response.join().stream())
            .toList();
    learnedAddresses =
        found.stream()
            .flatMap(it -> it.others().stream())
            .distinct()
            .limit(MAX_LEARNED_ADDRESSES)
            .toList();
    for (Found manager : choose(raftGroup.members(), self.nodeId(), found)) {
      // Remember the manager's control address, and point Raft at its Raft address.
      hints.announce(new NodeId(manager.node()), manager.control());
      raftGroup.redirect(manager.node(), manager.raft());
    }
  }

  /**
   * Picks one response per other member. The address known to the Raft group wins, because a second
   * host with the same identity is a clone.
   */
  static List<Found> choose(List<Managers.Manager> members, NodeId self, List<Found> responses) {
    return members.stream()
        .filter(member -> !member.id().equals(self.value()))
        .flatMap(
            member ->
                responses.stream()
                    .filter(response -> response.node().equals(member.id()))
                    .min(
                        Comparator.comparing(response -> !response.raft().equals(member.address())))
                    .stream())
        .toList();
  }

  private CompletableFuture<List<Found>> query(String address, SwarmState self) {
    return client
        .post(
            ControlClient.address(address),
            ManagerSearchRoute.SEARCH_PATH,
            Moved.to(self),
            Found.class)
        .toCompletableFuture()
        .thenApply(List::of)
        .completeOnTimeout(List.of(), RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unanswered -> List.of());
  }
}
