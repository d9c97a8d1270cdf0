package io.skep.daemon.manager;

import io.skep.api.control.LocalManager;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.command.Commands;
import io.skep.diagnosis.health.Elections;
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
  private static final Duration SETTLED = Duration.ofSeconds(30);

  private static final Duration HAND_OVER = Duration.ofSeconds(2);
  private static final Duration ACTORS_STOP = Duration.ofSeconds(2);
  private static final long MOST_UNREAD = 1_000;

  private final String swarm;
  private final SwarmJournal journal;
  private final Managers managers;
  private final LiveView view;
  private final ViewFeed events;
  private final LeaderCommands commands = new LeaderCommands();
  private final EventLog.Subscription feed;
  private final ActorRef<Leader.Message> leader;
  private final Leadership.Subscription leadership;
  private final Elections elections = new Elections(Instant.now());
  private final AtomicBoolean handsOver = new AtomicBoolean();
  private volatile @Nullable RunningDuties duties;

  /**
   * Starts to read the log, and to lead whenever this manager is elected.
   *
   * @param swarm the name of the swarm in log messages
   * @param archive provides the initial view
   * @param follower receives all events after the initial view, in order, before the live view does
   * @param factory creates the dependencies of the leader's actors
   */
  public ManagerSystem(
      ActorSystem<Void> actors,
      String swarm,
      SwarmJournal journal,
      ViewArchive archive,
      Consumer<List<LoggedEvent>> follower,
      Function<LiveView, TermActors.Dependencies> factory) {
    this.swarm = swarm;
    this.journal = journal;
    this.managers = journal.managers();
    this.view = new LiveView(archive);
    this.events = new ViewFeed(journal.log(), follower, view, elections);
    this.feed = journal.log().subscribe(view.current().index(), events);
    this.leader =
        actors.systemActorOf(
            Leader.create(
                term ->
                    TermActors.create(
                        factory.apply(view), view, term, commands, running -> duties = running),
                commands,
                this::written),
            "leader",
            Props.empty());
    this.leadership = journal.leadership().subscribe(new Announcer());
  }

  /** The status of the leader's control loops; empty unless this manager is the leader. */
  public List<DutyStatus> duties() {
    RunningDuties now = duties;
    return now == null ? List.of() : now.status();
  }

  /** Why this manager's view has stopped following the log; empty if it has not. */
  public Optional<String> stuck() {
    return events.failure();
  }

  /**
   * Whether the view is recent enough to tell nodes, including this one, who the managers are.
   * Nodes would forget and reject any manager that is missing from a stale list.
   */
  boolean knowsTheManagers() {
    return leads() || unreadEvents() <= MOST_UNREAD;
  }

  /** The number of events in this manager's log that the view has not applied yet. */
  private long unreadEvents() {
    return length() - Math.max(view.current().index(), journal.log().archived());
  }

  /** The terms that have begun since this manager started. */
  public Elections elections() {
    return elections;
  }

  /** Completes when this manager's writes have finished and the view has all committed events. */
  private CompletionStage<?> written() {
    return journal
        .settled()
        .toCompletableFuture()
        .copy()
        .orTimeout(SETTLED.toMillis(), TimeUnit.MILLISECONDS)
        .handle((settled, late) -> heard(late))
        .thenCompose(settled -> view.reached(journal.log().lastIndex()));
  }

  private static @Nullable Void heard(@Nullable Throwable late) {
    if (late != null) {
      LOG.warn("writes of an earlier term still have no result after {}", SETTLED);
    }
    return null;
  }

  private final class Announcer implements LeadershipListener {
    private final LaggingLeader lagging = new LaggingLeader();

    @Override
    public void ready(long term) {
      LOG.info("leads {} in term {}", swarm, term);
      leader.tell(new Leader.Lead(term));
      long unread = unreadEvents();
      lagging.elected(unread, managers.successors()).ifPresent(other -> passOn(other, unread));
    }

    private void passOn(String other, long unread) {
      LOG.info("has {} events left to read, and hands leadership to {}", unread, other);
      var _ =
          managers
              .transferLeadership(other)
              .exceptionally(
                  failure -> {
                    LOG.info("{} has not taken the leadership: {}", other, failure.getMessage());
                    return null;
                  });
    }

    @Override
    public void lost(long term) {
      LOG.info("leads {} no longer, since term {} ended for it", swarm, term);
      leader.tell(new Leader.StepDown(term));
    }
  }

  @Override
  public boolean leads() {
    return commands.hasLeader();
  }

  /** Whether this manager is the leader, or knows the leader and has applied its whole log. */
  public boolean isSettled() {
    boolean follows = managers.leader().filter(id -> !id.equals(managers.self())).isPresent();
    return leads()
        || (follows && knowsItsSwarm() && view.current().index() >= journal.log().lastIndex());
  }

  /** Completes when this manager becomes the leader for the first time. */
  CompletionStage<Void> led() {
    return commands.led();
  }

  /** Blocks until this manager leads; throws {@link StartupException} on timeout or fatal error. */
  public void awaitLed(Duration limit) {
    CompletableFuture<Void> led = led().toCompletableFuture();
    long deadline = System.nanoTime() + limit.toNanos();
    while (!led.isDone()) {
      Optional<JournalUnavailableException> why = journal.unavailable();
      if (System.nanoTime() > deadline
          || why.filter(JournalUnavailableException::isForGood).isPresent()) {
        throw new StartupException(
            why.map(Throwable::getMessage).orElse("nobody leads the swarm after " + limit));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Waits for a stage; throws {@link StartupException} if it fails or times out. */
  public static void await(CompletionStage<?> stage, Duration limit) {
    try {
      stage.toCompletableFuture().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new StartupException("the swarm did not start: " + e.getCause(), e);
    }
  }

  /** Whether the view includes the swarm object, without which most requests cannot be answered. */
  public boolean knowsItsSwarm() {
    return view.current().cluster() != null;
  }

  /** Why the swarm's data is not available yet; empty if it is. */
  public Optional<String> unread() {
    return knowsItsSwarm()
        ? Optional.empty()
        : Optional.of(
            LocalNodeStatus.UNREAD_WORDS
                + stuck().or(this::trouble).map(why -> ": " + why).orElse(""));
  }

  @Override
  public Optional<String> trouble() {
    return journal.databaseTrouble().or(this::stoppedByDisk);
  }

  /** Returns the error if a full disk has stopped the Raft member, which then knows no members. */
  private Optional<String> stoppedByDisk() {
    return journal
        .unavailable()
        .filter(
            why ->
                why.reason() == JournalUnavailableException.Reason.DISK_FULL
                    && managers.members().isEmpty())
        .map(Throwable::getMessage);
  }

  @Override
  public boolean writes() {
    return journal.unavailable().isEmpty();
  }

  @Override
  public long length() {
    return journal.log().lastIndex();
  }

  @Override
  public CompletionStage<OptionalLong> lengthIfLeading() {
    return journal.lengthIfLeading();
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
  public Managers managers() {
    return managers;
  }

  /**
   * Transfers leadership to another manager, if one responds, and blocks until that succeeds or
   * fails. Only the first call has an effect. Called early in shutdown, so that clients need not
   * wait for an election.
   */
  public void handOver() {
    if (handsOver.getAndSet(true)) {
      return;
    }
    var _ =
        managers
            .handOver()
            .toCompletableFuture()
            .copy()
            .completeOnTimeout(null, HAND_OVER.toMillis(), TimeUnit.MILLISECONDS)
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
    leader.tell(new Leader.End(ended));
    ended.completeOnTimeout(null, ACTORS_STOP.toMillis(), TimeUnit.MILLISECONDS).join();
    feed.close();
    view.end();
  }
}
