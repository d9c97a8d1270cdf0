package io.skep.raft.group;

import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import io.skep.raft.MembershipChange;
import io.skep.raft.MembershipException;
import io.skep.raft.MembershipException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the Ratis group's state to subscribers, and runs membership changes one at a time. */
public final class RaftManagers implements Managers, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftManagers.class);

  /** A manager counts as unreachable after this many election timeouts without a response. */
  private static final int UNREACHABLE_TIMEOUTS = 3;

  private static final long MIN_UNREACHABLE_MILLIS = 1_800;

  /** If a poll is this late, the process was suspended and may have missed an election. */
  private static final long SUSPENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

  private static final long STEP_DOWN_TIMEOUT_MILLIS = 1_000;
  private static final long OFFER_TIMEOUT_MILLIS = 1_500;

  private final String self;

  /** Returns this manager's handle on the Raft group; null while its Raft server is stopped. */
  private final Supplier<@Nullable ManagerGroup> localGroup;

  private final PeerActivity peerActivity;
  private final CompletableFuture<Void> removedFromGroup = new CompletableFuture<>();
  private final List<Runnable> subscribers = new CopyOnWriteArrayList<>();
  private final PeerReachability peerReachability = new PeerReachability();
  private final ExecutorService notifyExecutor = singleThread("skep-managers");
  private final ExecutorService changeExecutor = singleThread("skep-managers-change");
  private @Nullable GroupSnapshot lastSnapshot;
  private long lastPollNanos = System.nanoTime();

  /**
   * The term in which this manager is the leader and the only member, else 0. It stays valid when a
   * full disk stops the Raft server, because no other leader can exist.
   */
  private volatile long soleLeaderTerm;

  private final Duration pollInterval;

  public RaftManagers(
      String self, Duration electionTimeout, Supplier<@Nullable ManagerGroup> localGroup) {
    this.self = self;
    this.localGroup = localGroup;
    long timeout = electionTimeout.toMillis();
    this.peerActivity =
        new PeerActivity(self, Math.max(MIN_UNREACHABLE_MILLIS, timeout * UNREACHABLE_TIMEOUTS));
    this.pollInterval = Duration.ofMillis(Math.clamp(timeout, 250, 1_500));
  }

  /** How often {@link #poll} should be called: about once per election timeout. */
  public Duration pollInterval() {
    return pollInterval;
  }

  @Override
  public String selfId() {
    return self;
  }

  @Override
  public List<Manager> members() {
    return queryOrDefault(List.of(), peerActivity::allMembers);
  }

  @Override
  public Optional<String> leader() {
    return queryOrDefault(
        Optional.empty(),
        group -> Optional.ofNullable(group.info().getLeaderId()).map(Object::toString));
  }

  @Override
  public boolean hasQuorum() {
    return queryOrDefault(false, peerActivity::hasQuorum);
  }

  @Override
  public CompletionStage<Long> confirmLeadership() {
    var group = localGroup.get();
    return group == null || !group.isAlive()
        ? CompletableFuture.completedStage(soleLeaderTerm)
        : group.confirmLeadership();
  }

  @Override
  public CompletionStage<Void> add(String id, String address) {
    var add = new MembershipChange.Add(id, address);
    if (leader().filter(self::equals).isEmpty()) {
      return change(add); // fails with an error that names the leader
    }
    // Check before queueing: changes run one at a time, so a new manager behind a firewall would
    // block all others.
    return ReachabilityCheck.probe(address).thenCompose(opened -> change(add));
  }

  /** Connects to a member at another address, until the group commits a new address for it. */
  @Override
  public void redirect(String id, String address) {
    var group = localGroup.get();
    if (group != null) {
      group.redirect(id, address);
      poll();
    }
  }

  @Override
  public CompletionStage<Void> remove(String id) {
    return change(new MembershipChange.Remove(id));
  }

  @Override
  public CompletionStage<Void> transferLeadership(String id) {
    return change(new MembershipChange.Transfer(id));
  }

  private CompletionStage<Void> change(MembershipChange change) {
    var done = new CompletableFuture<Void>();
    enqueue(new MembershipChanger(self, localGroup, this::successors), change, done);
    return done;
  }

  private void enqueue(
      MembershipChanger changer, MembershipChange change, CompletableFuture<Void> done) {
    try {
      changeExecutor.execute(() -> runChange(changer, change, done));
    } catch (RejectedExecutionException closed) {
      done.completeExceptionally(closedError());
    }
  }

  private void runChange(
      MembershipChanger changer, MembershipChange change, CompletableFuture<Void> done) {
    try {
      // False if a new manager does not respond yet: retry after the other queued changes.
      if (changer.apply(change)) {
        done.complete(null);
      } else {
        enqueue(changer, change, done);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      done.completeExceptionally(closedError());
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
    }
  }

  private MembershipException closedError() {
    return new MembershipException(Reason.CLOSED, "the journal of " + self + " is closed");
  }

  @Override
  public CompletionStage<Void> removed() {
    return removedFromGroup.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> handOver() {
    if (leader().filter(self::equals).isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    return successors().stream()
        .findFirst()
        .map(this::handOverTo)
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /** Offers the leadership to each other manager once, until one takes it. Does not block. */
  public void offerLeadership() {
    var group = localGroup.get();
    if (group == null) {
      return;
    }
    CompletableFuture<?> offer = CompletableFuture.completedFuture(null);
    for (var other : successors()) {
      offer =
          offer
              .handle((_, _) -> group.isLeaderReady())
              .thenComposeAsync(
                  leads ->
                      leads
                          ? group.transferLeadership(other.id(), OFFER_TIMEOUT_MILLIS)
                          : CompletableFuture.completedFuture(null));
    }
  }

  @Override
  public List<Manager> successors() {
    return peerReachability.mostStableFirst(
        queryOrDefault(List.of(), peerActivity::responsiveMembers));
  }

  private CompletionStage<Void> handOverTo(Manager other) {
    LOG.info("{} hands leadership to {}", self, other.id());
    return transferLeadership(other.id())
        .exceptionally(
            error -> {
              LOG.warn("{} could not transfer leadership to {}", self, other.id(), error);
              return null;
            });
  }

  public void onRemoved() {
    removedFromGroup.complete(null);
  }

  @Override
  public Leadership.Subscription subscribe(Runnable changed) {
    subscribers.add(changed);
    runOnNotifier(() -> notifySubscriber(changed));
    return () -> subscribers.remove(changed);
  }

  /**
   * Checks whether the leader, the members or the quorum have changed, and notifies the subscribers
   * if so. Also notifies them after a long gap between two calls: the process was suspended, and
   * changes may have been made and reverted in between. Can be called often.
   */
  public void poll() {
    runOnNotifier(
        () -> {
          maintainPeers();
          long time = System.nanoTime();
          boolean wasSuspended = time - lastPollNanos > pollInterval.toNanos() + SUSPENSION_NANOS;
          lastPollNanos = time;
          var snapshot = new GroupSnapshot(leader(), members(), hasQuorum());
          peerReachability.recordReachable(snapshot.members(), time);
          updateSoleLeaderTerm(snapshot);
          if (!snapshot.hasQuorum()) {
            stepDown(snapshot);
          }
          if (!snapshot.equals(lastSnapshot)) {
            lastSnapshot = snapshot;
            LOG.info("managers: {}", snapshot);
          } else if (!wasSuspended) {
            return;
          }
          subscribers.forEach(RaftManagers::notifySubscriber);
        });
  }

  private void updateSoleLeaderTerm(GroupSnapshot snapshot) {
    var group = localGroup.get();
    if (group != null && group.isAlive()) {
      boolean alone = snapshot.members().size() == 1 && group.isLeaderReady();
      soleLeaderTerm = alone ? group.termIfRunning() : 0;
    }
  }

  /**
   * Makes a leader without a majority step down. Ratis checks for a majority only when it is idle:
   * with continuous writes such a leader would never step down.
   */
  private void stepDown(GroupSnapshot snapshot) {
    var group = localGroup.get();
    if (group != null
        && snapshot.leader().filter(self::equals).isPresent()
        && group.isLeaderReady()) {
      LOG.info("{} has lost its majority and steps down", self);
      var _ = group.transferLeadership(null, STEP_DOWN_TIMEOUT_MILLIS);
    }
  }

  private void maintainPeers() {
    var group = localGroup.get();
    if (group != null) {
      group.keepConnected();
      group.checkAppenders(); // stops replicating to removed or unresponsive new members
      group.updateAddresses();
    }
  }

  private static void notifySubscriber(Runnable subscriber) {
    try {
      subscriber.run();
    } catch (RuntimeException e) {
      LOG.error("a subscriber to the managers failed; the others are still notified", e);
    }
  }

  private void runOnNotifier(Runnable task) {
    try {
      notifyExecutor.execute(task);
    } catch (RejectedExecutionException closed) {
      LOG.debug("a change of the managers was not reported: closed", closed);
    }
  }

  @Override
  public void close() {
    changeExecutor.shutdownNow();
    notifyExecutor.shutdown();
  }

  private <T> T queryOrDefault(T fallback, GroupQuery<T> query) {
    var group = localGroup.get();
    if (group == null) {
      return fallback;
    }
    try {
      return query.of(group);
    } catch (IOException notStarted) {
      return fallback;
    }
  }

  private interface GroupQuery<T> {
    T of(ManagerGroup group) throws IOException;
  }

  private static ExecutorService singleThread(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
  }
}
