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

/**
 * Implements {@link Managers} with Ratis: reports the state of the Raft group to subscribers, and
 * runs membership changes one at a time.
 */
public final class RaftManagers implements Managers, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftManagers.class);

  /** A manager counts as unreachable after this many election timeouts without a response. */
  private static final int SILENT_TIMEOUTS = 3;

  private static final long LEAST_SILENT_MILLIS = 1_800;

  /** If a poll is this late, the process was suspended and may have missed an election. */
  private static final long STOOD_STILL = TimeUnit.MILLISECONDS.toNanos(750);

  private static final long STEP_DOWN_MILLIS = 1_000;
  private static final long OFFER_MILLIS = 1_500;

  private final String self;

  /** Returns the local Raft member, which may be restarted; null while it is stopped. */
  private final Supplier<@Nullable ManagerGroup> running;

  private final PeerActivity peerActivity;
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final List<Runnable> subscribers = new CopyOnWriteArrayList<>();
  private final PeerReachability peerReachability = new PeerReachability();
  private final ExecutorService signals = one("skep-managers");
  private final ExecutorService changes = one("skep-managers-change");
  private @Nullable GroupSnapshot last;
  private long lookedAt = System.nanoTime();

  /**
   * The term in which this manager is the leader and the only member, else 0. It stays valid when a
   * full disk stops the Raft member, because no other leader can exist.
   */
  private volatile long ledAlone;

  private final Duration lookInterval;

  public RaftManagers(
      String self, Duration electionTimeout, Supplier<@Nullable ManagerGroup> running) {
    this.self = self;
    this.running = running;
    long timeout = electionTimeout.toMillis();
    this.peerActivity =
        new PeerActivity(self, Math.max(LEAST_SILENT_MILLIS, timeout * SILENT_TIMEOUTS));
    this.lookInterval = Duration.ofMillis(Math.clamp(timeout, 250, 1_500));
  }

  /** How often {@link #look} should be called: about once per election timeout. */
  public Duration lookInterval() {
    return lookInterval;
  }

  @Override
  public String self() {
    return self;
  }

  @Override
  public List<Manager> members() {
    return reading(List.of(), peerActivity::members);
  }

  @Override
  public Optional<String> leader() {
    return reading(
        Optional.empty(),
        group -> Optional.ofNullable(group.info().getLeaderId()).map(Object::toString));
  }

  @Override
  public boolean hasQuorum() {
    return reading(false, peerActivity::hasQuorum);
  }

  @Override
  public CompletionStage<Long> confirm() {
    var group = running.get();
    return group == null || !group.isAlive()
        ? CompletableFuture.completedStage(ledAlone)
        : group.confirm();
  }

  @Override
  public CompletionStage<Void> add(String id, String address) {
    var add = new MembershipChange.Add(id, address);
    if (leader().filter(self::equals).isEmpty()) {
      return change(add); // fails, and names the leader
    }
    // Check before queueing: changes run one at a time, so a new manager behind a firewall would
    // block all others.
    return ReachabilityCheck.ring(address).thenCompose(opened -> change(add));
  }

  @Override
  public void redirect(String id, String address) {
    var group = running.get();
    if (group != null) {
      group.redirect(id, address);
      look();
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
    inTurn(new MembershipChanger(self, running, this::successors), change, done);
    return done;
  }

  private void inTurn(
      MembershipChanger work, MembershipChange change, CompletableFuture<Void> done) {
    try {
      changes.execute(() -> make(work, change, done));
    } catch (RejectedExecutionException closed) {
      done.completeExceptionally(closed());
    }
  }

  private void make(MembershipChanger work, MembershipChange change, CompletableFuture<Void> done) {
    try {
      if (work.make(change)) {
        done.complete(null);
      } else {
        inTurn(work, change, done);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      done.completeExceptionally(closed());
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
    }
  }

  private MembershipException closed() {
    return new MembershipException(Reason.CLOSED, "the journal of " + self + " is closed");
  }

  @Override
  public CompletionStage<Void> removed() {
    return removed.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> handOver() {
    if (leader().filter(self::equals).isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    return successors().stream()
        .findFirst()
        .map(this::handOver)
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /** Offers the leadership to each other manager once, until one takes it. Does not block. */
  public void offerLeadership() {
    var group = running.get();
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
                          ? group.transfer(other.id(), OFFER_MILLIS)
                          : CompletableFuture.completedFuture(null));
    }
  }

  @Override
  public List<Manager> successors() {
    return peerReachability.longestFirst(reading(List.of(), peerActivity::answering));
  }

  private CompletionStage<Void> handOver(Manager other) {
    LOG.info("{} hands leadership to {}", self, other.id());
    return transferLeadership(other.id())
        .exceptionally(
            error -> {
              LOG.warn("{} could not transfer leadership to {}", self, other.id(), error);
              return null;
            });
  }

  /** Called when the group has removed this member. */
  public void toldRemoved() {
    removed.complete(null);
  }

  @Override
  public Leadership.Subscription subscribe(Runnable changed) {
    subscribers.add(changed);
    signal(() -> tell(changed));
    return () -> subscribers.remove(changed);
  }

  /**
   * Checks whether the leader, the members or the quorum have changed, and notifies the subscribers
   * if so. Also notifies them after a long gap between two calls: the process was suspended, and
   * changes may have been made and reverted in between. Can be called often.
   */
  public void look() {
    signal(
        () -> {
          followMembers();
          long time = System.nanoTime();
          boolean stoodStill = time - lookedAt > lookInterval.toNanos() + STOOD_STILL;
          lookedAt = time;
          var now = new GroupSnapshot(leader(), members(), hasQuorum());
          peerReachability.note(now.members(), time);
          noteAlone(now);
          if (!now.hasQuorum()) {
            giveUp(now);
          }
          if (!now.equals(last)) {
            last = now;
            LOG.info("managers: {}", now);
          } else if (!stoodStill) {
            return;
          }
          subscribers.forEach(RaftManagers::tell);
        });
  }

  private void noteAlone(GroupSnapshot seen) {
    var group = running.get();
    if (group != null && group.isAlive()) {
      boolean alone = seen.members().size() == 1 && group.isLeaderReady();
      ledAlone = alone ? group.newestTerm() : 0;
    }
  }

  /**
   * Makes a leader without a majority step down. Ratis checks for a majority only when it is idle:
   * with continuous writes such a leader would never step down.
   */
  private void giveUp(GroupSnapshot seen) {
    var group = running.get();
    if (group != null && seen.leader().filter(self::equals).isPresent() && group.isLeaderReady()) {
      LOG.info("{} has lost its majority and steps down", self);
      var _ = group.transfer(null, STEP_DOWN_MILLIS);
    }
  }

  private void followMembers() {
    var group = running.get();
    if (group != null) {
      group.keepAcquainted();
      group.checkSenders();
      group.followAddresses();
    }
  }

  private static void tell(Runnable subscriber) {
    try {
      subscriber.run();
    } catch (RuntimeException e) {
      LOG.error("a subscriber to the managers failed; the others are still notified", e);
    }
  }

  private void signal(Runnable signal) {
    try {
      signals.execute(signal);
    } catch (RejectedExecutionException closed) {
      LOG.debug("a change of the managers was not reported: closed", closed);
    }
  }

  @Override
  public void close() {
    changes.shutdownNow();
    signals.shutdown();
  }

  private <T> T reading(T otherwise, Reading<T> reading) {
    var group = running.get();
    if (group == null) {
      return otherwise;
    }
    try {
      return reading.of(group);
    } catch (IOException notStarted) {
      return otherwise;
    }
  }

  private interface Reading<T> {
    T of(ManagerGroup group) throws IOException;
  }

  private static ExecutorService one(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
  }
}
