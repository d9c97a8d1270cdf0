package io.skep.daemon.manager;

import io.skep.api.control.LocalManager;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.command.Commands;
import io.skep.diagnosis.conditions.Elections;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.SwarmJournal;
import io.skep.leader.DutyStatus;
import io.skep.leader.LaggingLeader;
import io.skep.leader.Leader;
import io.skep.leader.LeaderCommands;
import io.skep.leader.RunningDuties;
import io.skep.leader.TermActors;
import io.skep.node.StartupException;
import io.skep.raft.Leadership;
import io.skep.raft.LeadershipListener;
import io.skep.raft.Managers;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.ViewArchive;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The core of a manager. Keeps the view (the swarm's state in memory) up to date from the journal,
 * and runs the leader's actors while this manager is the Raft leader.
 */
public final class ManagerSystem implements LocalManager, LeaderRoute.Journal, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerSystem.class);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** How long a new leader waits for the results of its own writes from earlier terms. */
  private static final Duration PENDING_WRITES_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration ACTORS_STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final long MAX_UNAPPLIED_EVENTS = 1_000;

  private final String swarmName;
  private final SwarmJournal journal;
  private final Managers managers;
  private final LiveView view;
  private final ViewFeed viewFeed;
  private final LeaderCommands commands = new LeaderCommands();
  private final EventLog.Subscription feedSubscription;
  private final ActorRef<Leader.Message> leader;
  private final Leadership.Subscription leadership;
  private final Elections elections = new Elections(Instant.now());
  private final AtomicBoolean handOverStarted = new AtomicBoolean();
  private volatile @Nullable RunningDuties duties;

  /**
   * Starts to read the log, and to lead whenever this manager is elected. The initial view comes
   * from {@code archive}. {@code eventListener} receives all later events, in order, before the
   * live view does. {@code swarmName} is for log messages.
   */
  public ManagerSystem(
      ActorSystem<Void> actors,
      String swarmName,
      SwarmJournal journal,
      ViewArchive archive,
      Consumer<List<LoggedEvent>> eventListener,
      Function<LiveView, TermActors.Dependencies> termDependencies) {
    this.swarmName = swarmName;
    this.journal = journal;
    this.managers = journal.managers();
    this.view = new LiveView(archive);
    this.viewFeed = new ViewFeed(journal.log(), eventListener, view, elections);
    this.feedSubscription = journal.log().subscribe(view.current().index(), viewFeed);
    this.leader =
        actors.systemActorOf(
            Leader.create(
                term ->
                    TermActors.create(
                        termDependencies.apply(view),
                        view,
                        term,
                        commands,
                        running -> duties = running),
                commands,
                this::whenWritesApplied),
            "leader",
            Props.empty());
    this.leadership = journal.leadership().subscribe(new LeadershipHandler());
  }

  /** The status of the leader's control loops ("duties"); empty unless this manager leads. */
  public List<DutyStatus> duties() {
    RunningDuties running = duties;
    return running == null ? List.of() : running.status();
  }

  /** Why this manager's view has stopped following the log; empty if it has not. */
  public Optional<String> viewFailure() {
    return viewFeed.failure();
  }

  /**
   * Whether the view is recent enough to tell nodes, including this one, who the managers are.
   * Nodes would forget and reject any manager that is missing from a stale list.
   */
  boolean hasCurrentManagerList() {
    return isActiveLeader() || unappliedEvents() <= MAX_UNAPPLIED_EVENTS;
  }

  private long unappliedEvents() {
    return lastIndex() - Math.max(view.current().index(), journal.log().lastArchivedIndex());
  }

  /** Counts the leader elections since this manager started, to detect frequent ones. */
  public Elections elections() {
    return elections;
  }

  /** Completes when this manager's writes have finished and the view has all committed events. */
  private CompletionStage<?> whenWritesApplied() {
    return journal
        .awaitPendingWrites()
        .toCompletableFuture()
        .copy()
        .orTimeout(PENDING_WRITES_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((settled, timeout) -> warnIfTimedOut(timeout))
        .thenCompose(settled -> view.whenReached(journal.log().lastIndex()));
  }

  private static @Nullable Void warnIfTimedOut(@Nullable Throwable timeout) {
    if (timeout != null) {
      LOG.warn("writes of an earlier term still have no result after {}", PENDING_WRITES_TIMEOUT);
    }
    return null;
  }

  private final class LeadershipHandler implements LeadershipListener {
    private final LaggingLeader lagging = new LaggingLeader(); // hands over if far behind the log

    @Override
    public void ready(long term) {
      LOG.info("leads {} in term {}", swarmName, term);
      leader.tell(new Leader.BecameLeader(term));
      long unapplied = unappliedEvents();
      lagging
          .chooseSuccessor(unapplied, managers.successors())
          .ifPresent(successor -> transferLeadership(successor, unapplied));
    }

    private void transferLeadership(String successor, long unapplied) {
      LOG.info("has {} events left to read, and hands leadership to {}", unapplied, successor);
      var _ =
          managers
              .transferLeadership(successor)
              .exceptionally(
                  failure -> {
                    LOG.info(
                        "{} has not taken the leadership: {}", successor, failure.getMessage());
                    return null;
                  });
    }

    @Override
    public void lost(long term) {
      LOG.info("leads {} no longer, since term {} ended for it", swarmName, term);
      leader.tell(new Leader.StepDown(term));
    }
  }

  @Override
  public boolean isActiveLeader() {
    return commands.acceptsCommands();
  }

  /** Whether this manager is the leader, or knows the leader and has applied its whole log. */
  public boolean isCaughtUp() {
    boolean follows = managers.leader().filter(id -> !id.equals(managers.selfId())).isPresent();
    return isActiveLeader()
        || (follows && hasLoadedSwarm() && view.current().index() >= journal.log().lastIndex());
  }

  CompletionStage<Void> whenFirstLeading() {
    return commands.firstLeadership();
  }

  /** Blocks until this manager leads; throws {@link StartupException} on timeout or fatal error. */
  public void awaitLeadership(Duration timeout) {
    CompletableFuture<Void> leading = whenFirstLeading().toCompletableFuture();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!leading.isDone()) {
      Optional<JournalUnavailableException> cause = journal.whyUnavailable();
      if (System.nanoTime() > deadline
          || cause.filter(JournalUnavailableException::isPermanent).isPresent()) {
        throw new StartupException(
            cause.map(Throwable::getMessage).orElse("nobody leads the swarm after " + timeout));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Waits for a stage; throws {@link StartupException} if it fails or times out. */
  public static void await(CompletionStage<?> stage, Duration timeout) {
    try {
      stage.toCompletableFuture().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new StartupException("the swarm did not start: " + e.getCause(), e);
    }
  }

  /** Whether the view includes the swarm object, without which most requests cannot be answered. */
  public boolean hasLoadedSwarm() {
    return view.current().cluster() != null;
  }

  public Optional<String> notLoadedReason() {
    return hasLoadedSwarm()
        ? Optional.empty()
        : Optional.of(
            LocalNodeStatus.LOG_UNREAD_ERROR
                + viewFailure().or(this::writeProblem).map(cause -> ": " + cause).orElse(""));
  }

  @Override
  public Optional<String> writeProblem() {
    return journal.databaseProblem().or(this::diskFullError);
  }

  /** Returns the error if a full disk has stopped the Raft member, which then knows no members. */
  private Optional<String> diskFullError() {
    return journal
        .whyUnavailable()
        .filter(
            cause ->
                cause.reason() == JournalUnavailableException.Reason.DISK_FULL
                    && managers.members().isEmpty())
        .map(Throwable::getMessage);
  }

  @Override
  public boolean canWrite() {
    return journal.whyUnavailable().isEmpty();
  }

  @Override
  public long lastIndex() {
    return journal.log().lastIndex();
  }

  @Override
  public CompletionStage<OptionalLong> lastIndexIfLeader() {
    return journal.lastIndexIfLeader();
  }

  @Override
  public LiveView view() {
    return view;
  }

  @Override
  public Commands commands() {
    return commands;
  }

  public LeaderCommands leaderCommands() {
    return commands;
  }

  public SwarmJournal journal() {
    return journal;
  }

  @Override
  public Managers raftGroup() {
    return managers;
  }

  /**
   * Transfers leadership to another manager, if one responds, and blocks until that succeeds or
   * fails. Only the first call has an effect. Called early in shutdown, so that clients need not
   * wait for an election.
   */
  public void handOver() {
    if (handOverStarted.getAndSet(true)) {
      return;
    }
    var _ =
        managers
            .handOver()
            .toCompletableFuture()
            .copy()
            .completeOnTimeout(null, HAND_OVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
  }

  /**
   * Stops the leader's actors, then the view. In the other order the actors would see an outdated
   * view and repeat their last decisions. The journal is closed with the actor system.
   */
  @Override
  public void close() {
    handOver();
    leadership.close();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    leader.tell(new Leader.Shutdown(ended));
    ended.completeOnTimeout(null, ACTORS_STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    feedSubscription.close();
    view.close();
  }
}
