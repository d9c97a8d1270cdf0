package io.skep.membership;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;

/** Tracks the seed node through which this node joins the gossip cluster. Not thread-safe. */
final class SeedNode {
  private final GossipSettings settings;
  private final Map<UniqueAddress, Long> unreachableSince = new HashMap<>();
  private boolean self;
  private @Nullable Address leader;
  private @Nullable Long astraySince;

  SeedNode(GossipSettings settings) {
    this.settings = settings;
  }

  void beSelf(GossipInstance run) {
    self = true;
    leader = null;
    again(run);
  }

  void follow(GossipAddress address, GossipInstance run) {
    Address next = address.in(GossipSystem.NAME);
    if (run.isAt(next)) {
      beSelf(run);
      return;
    }
    self = false;
    leader = next;
    if (!run.hasJoined()) {
      again(run);
    }
  }

  void lose() {
    self = false;
    leader = null;
    astraySince = null;
  }

  /** Joins the seed, or forms a new cluster if this node is the seed. */
  void again(GossipInstance run) {
    astraySince = null;
    Address to = leader;
    if (self && !run.hasJoined()) {
      run.joinSelf();
    } else if (to != null) {
      run.join(to);
    }
  }

  /** Whether the seed has not been a reachable member for too long. */
  boolean isAstray(GossipInstance run) {
    Address to = leader;
    if (to == null || !run.hasJoined() || run.view().reaches(to)) {
      astraySince = null;
      return false;
    }
    long now = System.nanoTime();
    Long since = astraySince;
    if (since == null) {
      astraySince = now;
      return false;
    }
    return now - since > settings.patience().toNanos();
  }

  /**
   * On the seed: removes members whose node has joined again at another address, and those that
   * have been unreachable for too long.
   */
  void tidy(GossipInstance run) {
    MembershipView view = run.view();
    unreachableSince.keySet().retainAll(view.unreachable());
    long now = System.nanoTime();
    view.unreachable().forEach(each -> unreachableSince.putIfAbsent(each, now));
    if (self) {
      view.leftBehind().forEach(run::down);
      long forget = settings.forget().toNanos();
      long patience = settings.patience().toNanos();
      unreachableSince.forEach(
          (each, since) -> {
            if (now - since > forget || (now - since > patience && view.holdsUpRemoval(each))) {
              run.down(each.address());
            }
          });
    }
  }
}
