package io.skep.daemon.swarm;

import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.ManagerPromotion.Ready;
import io.skep.api.control.ManagerPromotion.Taken;
import io.skep.ca.Credentials;
import io.skep.daemon.settings.Settings;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AdvertiseAddress;
import io.skep.node.JournalPlace;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.transport.CertificatePolicy;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ControlSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a new manager to the Raft group: fetches the shared keys, then asks the leader to add this
 * manager. The methods block.
 */
final class RaftGroupJoin {
  private static final Logger LOG = LoggerFactory.getLogger(RaftGroupJoin.class);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  private final ControlClient client;
  private final LeaderRequests requests;

  /** The client must have a manager's credentials. */
  RaftGroupJoin(ControlClient client) {
    this.client = client;
    this.requests = new LeaderRequests(client);
  }

  /**
   * Fetches and stores the keys shared by all managers. Only the leader sends them, so this method
   * waits for a leader, and throws {@link ControlException} if there is none in time.
   */
  static void fetchKeys(
      ActorSystem<?> system,
      Settings settings,
      Credentials own,
      NodeKeys nodeKeys,
      List<String> managers)
      throws InterruptedException, IOException {
    ControlSettings large = settings.control().withMaxBody(NodeKeys.Shared.MOST_BYTES);
    ControlClient client = ControlClient.of(system, own, peer -> true, large);
    NodeKeys.Shared shared = new RaftGroupJoin(client).keys(managers);
    JournalPlace.requireSame(shared.at(), settings.all());
    nodeKeys.share(shared);
  }

  private NodeKeys.Shared keys(List<String> managers) throws InterruptedException {
    long deadline = System.nanoTime() + LeaderRequests.ASKING.toNanos();
    while (true) {
      try {
        return requests.first(
            requests.leadersFirst(managers),
            to -> client.get(to, ManagerPromotion.KEYS, NodeKeys.Shared.class),
            LeaderRequests.ASKING);
      } catch (ControlException notNow) {
        if (System.nanoTime() > deadline) {
          throw notNow;
        }
        Thread.sleep(FIRST_PAUSE);
      }
    }
  }

  /** Asks the leader to add this manager; throws {@link ControlException} if that fails. */
  void enter(SwarmState state, List<String> managers) throws InterruptedException {
    Ready ready =
        new Ready(
            new AdvertiseAddress.HostPort(state.advertiseAddress(), state.raftPort()).toString(),
            state.advertised(),
            Release.CURRENT.format());
    Taken taken =
        requests.first(
            requests.leadersFirst(managers),
            to -> client.post(to, ManagerPromotion.READY, ready, Taken.class),
            LeaderRequests.ASKING);
    LOG.info("added to the Raft group: {}", taken.member());
  }

  /**
   * Retries {@link #enter} in the background until it succeeds.
   *
   * @param unfit why this manager may not join the group yet; empty if it may
   * @return the thread that runs the attempts; interrupt it to stop
   */
  Thread enterInTime(
      Supplier<SwarmState> state,
      Supplier<Optional<String>> unfit,
      Consumer<ControlException> refused,
      Runnable taken) {
    return Thread.ofVirtual()
        .name("group-entry")
        .start(
            () -> {
              Duration pause = FIRST_PAUSE;
              while (!Thread.currentThread().isInterrupted()) {
                try {
                  awaitFit(unfit);
                  enter(state.get(), state.get().managers());
                  taken.run();
                  return;
                } catch (ControlException notYet) {
                  LOG.info("not added to the Raft group, will retry: {}", notYet.getMessage());
                  refused.accept(notYet);
                  LockSupport.parkNanos(pause.toNanos());
                  pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : pause;
                } catch (InterruptedException closing) {
                  return;
                }
              }
            });
  }

  /**
   * Polls the managers in the background until they assign this node the given role.
   *
   * @return the polling thread; interrupt it to stop
   */
  Thread awaitRole(Supplier<SwarmState> state, NodeRole role, Runnable wanted) {
    return Thread.ofVirtual()
        .name("group-exit")
        .start(
            () -> {
              while (!Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(LONGEST_PAUSE.toNanos());
                try {
                  if (role.is(policy(state.get().managers()).role())) {
                    wanted.run();
                    return;
                  }
                } catch (ControlException notKnown) {
                  LOG.info(
                      "no manager returned this node's role, will retry: {}",
                      notKnown.getMessage());
                } catch (InterruptedException closing) {
                  return;
                }
              }
            });
  }

  private CertificatePolicy policy(List<String> managers) throws InterruptedException {
    return requests.first(
        managers,
        to -> client.get(to, "/control/v1/certificate", CertificatePolicy.class),
        LeaderRequests.ASKING);
  }

  private static void awaitFit(Supplier<Optional<String>> unfit) throws InterruptedException {
    Optional<String> said = Optional.empty();
    for (var why = unfit.get(); why.isPresent(); why = unfit.get()) {
      if (!why.equals(said)) {
        LOG.info("not ready to join the Raft group: {}", why.get());
        said = why;
      }
      LockSupport.parkNanos(FIRST_PAUSE.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException("closing");
      }
    }
  }
}
