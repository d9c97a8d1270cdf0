package io.skep.membership;

import io.skep.ca.Credentials;
import io.skep.daemon.settings.DefaultSettings;
import io.skep.model.NodeId;
import io.skep.testbed.Wait;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.apache.pekko.cluster.MemberStatus;

/** Many gossip members in this JVM, with the product's settings and real certificates. */
final class GossipFleet implements AutoCloseable {
  private static final Duration LOOK = Duration.ofMillis(5);

  private final TestPki pki;
  private final List<Gossip> members = new ArrayList<>();
  private final Map<Gossip, NodeId> names = new ConcurrentHashMap<>();
  private int made;

  GossipFleet(Path folder) {
    pki = new TestPki(folder, "fleet");
    Gossip seedNode = start();
    seedNode.becomeSeed();
    members.add(seedNode);
    awaitAll("the anchor to be Up", members, GossipFleet::isUp, name(seedNode));
  }

  /** Returns the running members, the seed first. */
  List<Gossip> members() {
    return List.copyOf(members);
  }

  NodeId name(Gossip member) {
    NodeId name = names.get(member);
    if (name == null) {
      throw new IllegalArgumentException("not a member of this fleet: " + member.address());
    }
    return name;
  }

  /** Starts a member that knows no others. */
  Gossip start() {
    // As long as the product's ids, since each full gossip message contains all of them.
    NodeId name = new NodeId("n%024d".formatted(made++));
    Credentials credentials = pki.worker(name.value());
    Gossip gossip =
        Gossip.start(
            new GossipAddress("127.0.0.1", 0),
            "127.0.0.1",
            name,
            credentials.context(peer -> true),
            DefaultSettings.gossip());
    names.put(gossip, name);
    return gossip;
  }

  /** Adds these members together; returns how long it took until all members show them as Up. */
  Joined join(List<Gossip> fresh) {
    GossipAddress seedNode = members.getFirst().address();
    long begin = System.nanoTime();
    fresh.forEach(each -> each.joinSeed(seedNode));
    members.addAll(fresh);
    NodeId[] who = fresh.stream().map(this::name).toArray(NodeId[]::new);
    awaitAll("all to be known", members, GossipFleet::isReachable, who);
    double known = seconds(begin);
    awaitAll("all to be Up", members, GossipFleet::isUp, who);
    return new Joined(known, seconds(begin));
  }

  /**
   * How long a join took, in seconds.
   *
   * @param known until every member shows the new ones as reachable, which is what the product
   *     needs
   * @param up until every member shows them as Up, which all members have to agree on before
   */
  record Joined(double known, double up) {}

  /** Stops a member without notice; returns how long the others took to detect it. */
  Died kill(Gossip victim) {
    NodeId name = name(victim);
    List<Gossip> others = new ArrayList<>(members);
    others.remove(victim);
    members.remove(victim);
    CountDownLatch first = new CountDownLatch(1);
    long[] firstAt = new long[1];
    others.forEach(
        each ->
            each.listen(
                nodes -> {
                  if (nodes.get(name) == Liveness.UNREACHABLE && first.getCount() > 0) {
                    firstAt[0] = System.nanoTime();
                    first.countDown();
                  }
                }));
    long begin = System.nanoTime();
    victim.kill();
    double ended = seconds(begin);
    awaitAll("its death to be known", others, GossipFleet::isUnreachable, name);
    Died died = new Died(ended, (firstAt[0] - begin) / 1e9, seconds(begin));
    others.getFirst().remove(name);
    awaitAll("it to be forgotten", others, (by, node) -> !by.nodes().containsKey(node), name);
    names.remove(victim);
    return died;
  }

  /**
   * How long the detection of a failure took, in seconds since the member was stopped.
   *
   * @param ended until the member's actors had ended; it may have been silent before
   * @param first until one other member found it unreachable
   * @param all until every other member did
   */
  record Died(double ended, double first, double all) {}

  private static boolean isReachable(Gossip by, NodeId node) {
    return by.nodes().get(node) == Liveness.REACHABLE;
  }

  private static boolean isUnreachable(Gossip by, NodeId node) {
    return by.nodes().get(node) == Liveness.UNREACHABLE;
  }

  private static boolean isUp(Gossip by, NodeId node) {
    String role = GossipSystem.role(node);
    return by.view().members().values().stream()
        .anyMatch(each -> each.hasRole(role) && each.status().equals(MemberStatus.up()));
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  /** Polls every few milliseconds, and skips members that have matched before. */
  private static void awaitAll(
      String what, List<Gossip> by, BiPredicate<Gossip, NodeId> seen, NodeId... nodes) {
    List<Gossip> open = new ArrayList<>(by);
    long end = System.nanoTime() + Wait.TIMEOUT.toNanos();
    while (true) {
      open.removeIf(each -> List.of(nodes).stream().allMatch(node -> seen.test(each, node)));
      if (open.isEmpty()) {
        return;
      }
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "waited %s for %s: %d of %d do not see it"
                .formatted(Wait.TIMEOUT, what, open.size(), by.size()));
      }
      pause(LOOK);
    }
  }

  /** Waits for a fixed time, during which traffic is measured. */
  static void pause(Duration span) {
    try {
      if (new CountDownLatch(1).await(span.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("nobody counts this latch down");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    Thread[] ends =
        members.stream().map(each -> Thread.startVirtualThread(each::kill)).toArray(Thread[]::new);
    for (Thread end : ends) {
      try {
        end.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }
}
