package io.skep.membership;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;

/** Tracks the seed node through which this node joins the Pekko gossip cluster. Not thread-safe. */
final class SeedNode {
  private final GossipSettings settings;
  private final Map<UniqueAddress, Long> unreachableSince = new HashMap<>();
  private boolean isSeed;
  private @Nullable Address seed;
  private @Nullable Long seedMissingSinceNanos;

  SeedNode(GossipSettings settings) {
    this.settings = settings;
  }

  void becomeSeed(GossipInstance instance) {
    isSeed = true;
    seed = null;
    join(instance);
  }

  void useSeed(GossipAddress address, GossipInstance instance) {
    Address next = address.toPekkoAddress(GossipSystem.NAME);
    if (instance.isAt(next)) {
      becomeSeed(instance);
      return;
    }
    isSeed = false;
    seed = next;
    if (!instance.hasJoined()) {
      join(instance);
    }
  }

  void forgetSeed() {
    isSeed = false;
    seed = null;
    seedMissingSinceNanos = null;
  }

  /** Joins the seed, or forms a new cluster if this node is the seed. */
  void join(GossipInstance instance) {
    seedMissingSinceNanos = null;
    Address target = seed;
    if (isSeed && !instance.hasJoined()) {
      instance.joinSelf();
    } else if (target != null) {
      instance.join(target);
    }
  }

  /** Whether the seed has not been a reachable member for too long. */
  boolean hasLostSeed(GossipInstance instance) {
    Address target = seed;
    if (target == null || !instance.hasJoined() || instance.view().hasReachableMemberAt(target)) {
      seedMissingSinceNanos = null;
      return false;
    }
    long now = System.nanoTime();
    Long since = seedMissingSinceNanos;
    if (since == null) {
      seedMissingSinceNanos = now;
      return false;
    }
    return now - since > settings.seedTimeout().toNanos();
  }

  /** On the seed: removes members that rejoined at another address or stayed unreachable. */
  void removeStaleMembers(GossipInstance instance) {
    MembershipView view = instance.view();
    unreachableSince.keySet().retainAll(view.unreachable());
    long now = System.nanoTime();
    view.unreachable().forEach(each -> unreachableSince.putIfAbsent(each, now));
    if (isSeed) {
      view.supersededAddresses().forEach(instance::down);
      long removeAfterNanos = settings.removeAfter().toNanos();
      long seedTimeoutNanos = settings.seedTimeout().toNanos();
      unreachableSince.forEach(
          (each, since) -> {
            if (now - since > removeAfterNanos
                // The seed timeout applies if the member keeps Pekko from removing another.
                || (now - since > seedTimeoutNanos && view.blocksRemoval(each))) {
              instance.down(each.address());
            }
          });
    }
  }
}
