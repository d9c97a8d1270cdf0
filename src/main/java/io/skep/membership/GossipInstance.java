package io.skep.membership;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of this node's Pekko Cluster (gossip) actor system, which may be restarted. */
final class GossipInstance {
  private static final Logger LOG = LoggerFactory.getLogger(GossipInstance.class);

  /** How long to wait for the leave message, which is sent to one member immediately. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(200);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(4);

  @FunctionalInterface
  interface Starter {
    ActorSystem<Object> start(MembershipWatcher.Listener listener);
  }

  private final ActorSystem<Object> actors;
  private final Cluster cluster;
  private volatile MembershipView view = MembershipView.EMPTY;

  GossipInstance(Starter starter, Consumer<MembershipView> listener) {
    this.actors =
        starter.start(
            (members, unreachable) -> {
              MembershipView seen = new MembershipView(members, unreachable);
              view = seen;
              listener.accept(seen);
            });
    this.cluster = Cluster.get(actors);
  }

  MembershipView view() {
    return view;
  }

  GossipAddress address() {
    Address self = cluster.selfAddress();
    String host = self.getHost().orElseThrow();
    return GossipAddress.parse(host + ":" + self.getPort().orElseThrow());
  }

  boolean isAt(Address address) {
    return cluster.selfAddress().equals(address);
  }

  boolean hasJoined() {
    return view.hasActiveMember(cluster.selfUniqueAddress());
  }

  boolean hasStopped() {
    return cluster.isTerminated() || actors.whenTerminated().isCompleted();
  }

  void join(Address address) {
    cluster.join(address);
  }

  void joinSelf() {
    cluster.join(cluster.selfAddress());
  }

  void down(Address address) {
    if (!isAt(address)) {
      LOG.info("gossip: removing {}", address);
      cluster.down(address);
    }
  }

  /** Tells another member that this one leaves the cluster, and stops. */
  void leave() {
    if (hasJoined() && !hasStopped() && view.members().size() > 1) {
      cluster.leave(cluster.selfAddress());
      awaitTermination(LEAVE_TIMEOUT);
    }
    stop();
  }

  /** Stops without notifying the other nodes. */
  void stop() {
    actors.terminate();
    if (!awaitTermination(STOP_TIMEOUT)) {
      LOG.warn("gossip: the actor system did not stop within {} ms", STOP_TIMEOUT.toMillis());
    }
  }

  private boolean awaitTermination(Duration timeout) {
    try {
      actors
          .getWhenTerminated()
          .toCompletableFuture()
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      LOG.warn("gossip: the actor system failed while stopping", e);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
