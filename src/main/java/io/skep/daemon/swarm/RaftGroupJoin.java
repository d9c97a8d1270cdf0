package io.skep.daemon.swarm;

import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.ManagerPromotion.Ready;
import io.skep.api.control.ManagerPromotion.Taken;
import io.skep.ca.Credentials;
import io.skep.daemon.settings.Settings;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AdvertiseAddress;
import io.skep.node.JournalLocation;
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
 * Adds a new manager to the Raft group: fetches the encryption keys that all managers share, then
 * asks the leader to add this manager. The methods block.
 */
final class RaftGroupJoin {
  private static final Logger LOG = LoggerFactory.getLogger(RaftGroupJoin.class);
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(2);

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
      Credentials credentials,
      NodeKeys nodeKeys,
      List<String> managers)
      throws InterruptedException, IOException {
    ControlSettings withLargeBody = settings.control().withMaxBody(NodeKeys.Shared.MAX_BYTES);
    ControlClient client = ControlClient.of(system, credentials, peer -> true, withLargeBody);
    NodeKeys.Shared shared = new RaftGroupJoin(client).requestKeys(managers);
    JournalLocation.requireSame(shared.at(), settings.all()); // at: where the swarm's journal is
    nodeKeys.installShared(shared);
  }

  private NodeKeys.Shared requestKeys(List<String> managers) throws InterruptedException {
    long deadline = System.nanoTime() + LeaderRequests.REQUEST_TIMEOUT.toNanos();
    while (true) {
      try {
        return requests.firstResponse(
            requests.withLeaderFirst(managers),
            to -> client.get(to, ManagerPromotion.KEYS_PATH, NodeKeys.Shared.class),
            LeaderRequests.REQUEST_TIMEOUT);
      } catch (ControlException failure) {
        if (System.nanoTime() > deadline) {
          throw failure;
        }
        Thread.sleep(MIN_RETRY_DELAY);
      }
    }
  }

  /** Sends {@link Ready} to the leader, whose {@link Taken} means "added"; throws on failure. */
  void join(SwarmState state, List<String> managers) throws InterruptedException {
    Ready ready =
        new Ready(
            new AdvertiseAddress.HostPort(state.advertiseAddress(), state.raftPort()).toString(),
            state.controlAddress(),
            Release.CURRENT.format()); // the newest storage format that it can read
    Taken response =
        requests.firstResponse(
            requests.withLeaderFirst(managers),
            to -> client.post(to, ManagerPromotion.READY_PATH, ready, Taken.class),
            LeaderRequests.REQUEST_TIMEOUT);
    LOG.info("added to the Raft group: {}", response.member());
  }

  /**
   * Retries {@link #join} in the returned thread until it succeeds or is interrupted. Waits while
   * {@code blocker} returns a reason why this manager may not join the group yet.
   */
  Thread joinInBackground(
      Supplier<SwarmState> state,
      Supplier<Optional<String>> blocker,
      Consumer<ControlException> onRefused,
      Runnable onJoined) {
    return Thread.ofVirtual()
        .name("group-entry")
        .start(
            () -> {
              Duration delay = MIN_RETRY_DELAY;
              while (!Thread.currentThread().isInterrupted()) {
                try {
                  awaitUnblocked(blocker);
                  join(state.get(), state.get().managers());
                  onJoined.run();
                  return;
                } catch (ControlException failure) {
                  LOG.info("not added to the Raft group, will retry: {}", failure.getMessage());
                  onRefused.accept(failure);
                  LockSupport.parkNanos(delay.toNanos());
                  delay = delay.compareTo(MAX_RETRY_DELAY) < 0 ? delay.multipliedBy(2) : delay;
                } catch (InterruptedException closing) {
                  return;
                }
              }
            });
  }

  /** Polls in the returned thread until this node is assigned the role; interrupt it to stop. */
  Thread awaitRole(Supplier<SwarmState> state, NodeRole role, Runnable onAssigned) {
    return Thread.ofVirtual()
        .name("group-exit")
        .start(
            () -> {
              while (!Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(MAX_RETRY_DELAY.toNanos());
                try {
                  if (role.is(fetchCertificatePolicy(state.get().managers()).role())) {
                    onAssigned.run();
                    return;
                  }
                } catch (ControlException failure) {
                  LOG.info(
                      "no manager returned this node's role, will retry: {}", failure.getMessage());
                } catch (InterruptedException closing) {
                  return;
                }
              }
            });
  }

  private CertificatePolicy fetchCertificatePolicy(List<String> managers)
      throws InterruptedException {
    return requests.firstResponse(
        managers,
        to -> client.get(to, "/control/v1/certificate", CertificatePolicy.class),
        LeaderRequests.REQUEST_TIMEOUT);
  }

  private static void awaitUnblocked(Supplier<Optional<String>> blocker)
      throws InterruptedException {
    Optional<String> logged = Optional.empty();
    for (var reason = blocker.get(); reason.isPresent(); reason = blocker.get()) {
      if (!reason.equals(logged)) {
        LOG.info("not ready to join the Raft group: {}", reason.get());
        logged = reason;
      }
      LockSupport.parkNanos(MIN_RETRY_DELAY.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException("closing");
      }
    }
  }
}
