package io.skep.api.forwarding;

import io.skep.api.gate.LeaderClient;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.entity.node.ManagerStatus;
import io.skep.leader.LeaderCommands;
import io.skep.model.NodeId;
import io.skep.raft.Managers;
import io.skep.state.LiveView;
import io.skep.transport.ControlClient;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Routes API requests to the leader: this manager, or another one through its control port (the
 * port for requests between nodes). The journal is the replicated event log, and the view is this
 * manager's copy of the swarm state. A read first waits until the view has the leader's last event.
 */
public final class LeaderRoute implements LeaderClient, AutoCloseable {
  private static final int UNAVAILABLE = 503;

  /** The longer wait on a sole manager, whose journal may open slowly while the host boots. */
  private static final Duration SOLE_MANAGER_TIMEOUT = Duration.ofSeconds(30);

  static final String NO_LEADER =
      "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too"
          + " few managers are online. Make sure more than half of the managers are online.";

  private static final String MAY_STILL_EXECUTE = " The request may still be executed.";

  private final Managers managers;
  private final LiveView view;
  private final LeaderCommands commands; // accepts commands only on the leader
  private final ForwardedRequest leaderRequests; // sends requests to the leader
  private final ReadIndexWait readIndexWait;
  private final Journal journal;
  private final Duration leaderTimeout;
  private final LeaderWaitBudget leaderWait; // runs out after too long without a leader
  private final LeaderForwarder forwarder;
  private final LinearizableReads linearizableReads;
  private final InFlightRequests openRequests = new InFlightRequests();
  private final InFlightRequests openWrites = new InFlightRequests();

  /** {@code history} is searched for the result of a request whose leader has failed. */
  public LeaderRoute(
      Managers managers,
      LiveView view,
      LeaderCommands commands,
      ForwardedRequest leaderRequests,
      SwarmHistory history,
      ReadIndexWait readIndexWait,
      Journal journal,
      Duration leaderTimeout) {
    this.managers = managers;
    this.view = view;
    this.commands = commands;
    this.leaderRequests = leaderRequests;
    this.readIndexWait = readIndexWait;
    this.journal = journal;
    this.leaderTimeout = leaderTimeout;
    this.leaderWait =
        new LeaderWaitBudget(this::hasOrExpectsLeader, leaderTimeout, System::nanoTime);
    ReadIndexQuery readIndexQuery =
        new ReadIndexQuery(this::leader, leaderRequests::queryLastIndex);
    this.linearizableReads =
        new LinearizableReads(
            journal::lastIndexIfLeader,
            readIndexQuery,
            readIndexWait,
            this::forwardRead,
            new ReadWaitPolicy());
    this.forwarder =
        new LeaderForwarder(
            managers,
            view,
            commands,
            leaderRequests,
            this::address,
            history,
            journal,
            this::deadline,
            leaderWait);
    var _ = managers.subscribe(this::onManagersChanged);
    var _ = managers.subscribe(readIndexQuery::abortInFlight);
  }

  /**
   * Fails open writes when there has been no leader for too long. A leader that lost its majority
   * may otherwise leave them without a result for a long time.
   */
  private void onManagersChanged() {
    leaderWait.refresh();
    if (!hasOrExpectsLeader()) {
      CompletableFuture.delayedExecutor(leaderTimeout.toMillis() + 1, TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                if (leaderWait.isExhausted()) {
                  openWrites.failAll(new ApiException(UNAVAILABLE, NO_LEADER + MAY_STILL_EXECUTE));
                }
              });
    }
  }

  private boolean hasOrExpectsLeader() {
    return managers.hasQuorum() || isSoleManager();
  }

  /**
   * Whether this manager is the only one, and so will become the leader once it has started. A
   * manager that was removed from the group may also see a single member, but not itself.
   */
  private boolean isSoleManager() {
    List<Managers.Manager> members = managers.members();
    return members.size() == 1 && members.getFirst().id().equals(managers.selfId());
  }

  /** When a new request stops waiting for a leader, as a {@link System#nanoTime()} value. */
  private long deadline() {
    return System.nanoTime() + (isSoleManager() ? SOLE_MANAGER_TIMEOUT : leaderTimeout).toNanos();
  }

  public interface Journal {
    /** Why no write through this manager can succeed right now; empty if writes may be possible. */
    Optional<String> writeProblem();

    boolean canWrite();

    /** The index of the last event that this manager has. */
    long lastIndex();

    /** The last event's index if this manager is confirmed to be the leader; otherwise empty. */
    CompletionStage<OptionalLong> lastIndexIfLeader();
  }

  /** Applies the same time limits to reads as to writes. */
  private final class ReadWaitPolicy implements LinearizableReads.WaitPolicy {
    @Override
    public long deadline() {
      return LeaderRoute.this.deadline();
    }

    @Override
    public boolean shouldFailEarly() {
      return leaderWait.isExhausted() || journal.writeProblem().isPresent();
    }

    @Override
    public ApiException noLeaderError() {
      return new ApiException(UNAVAILABLE, journal.writeProblem().orElse(NO_LEADER));
    }
  }

  @Override
  public CompletionStage<ApiResponse> runOnLeader(ApiRequest request, Handler localHandler) {
    return openRequests.track(openWrites.track(forwarder.execute(request, localHandler)));
  }

  @Override
  public CompletionStage<ApiResponse> read(ApiRequest request, Handler localHandler) {
    return openRequests.track(linearizableReads.answer(request, localHandler));
  }

  @Override
  public CompletionStage<Void> upToDate() {
    return openRequests.track(linearizableReads.upToDate());
  }

  /** Fails all open requests and all later ones. */
  @Override
  public void close() {
    openRequests.close();
  }

  /** Waits until the view has all events acknowledged before this call; false on timeout. */
  public boolean isUpToDate(Duration timeout) {
    return upToDate()
        .handle((ignored, refusal) -> refusal == null)
        .toCompletableFuture()
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private CompletionStage<ForwardedRequest.Outcome> forwardRead(ApiRequest request) {
    return leader()
        .map(address -> leaderRequests.send(address, request, Map.of()))
        .orElseGet(() -> CompletableFuture.completedFuture(new ForwardedRequest.NotExecuted()));
  }

  /** The control address of the leader, if it is another manager and its address is known. */
  public Optional<InetSocketAddress> leader() {
    return managers.leader().filter(id -> !id.equals(managers.selfId())).flatMap(this::address);
  }

  private Optional<InetSocketAddress> address(String id) {
    return view.current()
        .node(new NodeId(id))
        .map(entry -> entry.value().managerStatus())
        .map(ManagerStatus::address)
        .map(ControlClient::address);
  }

  @Override
  public Optional<String> staleReason() {
    String asOf = "; as of event " + view.current().index();
    if (!managers.hasQuorum()) {
      return Optional.of("no leader is known" + asOf);
    }
    if (journal.writeProblem().isPresent()) {
      return Optional.of("the journal takes no writes" + asOf);
    }
    return readIndexWait.isBehind() && !commands.acceptsCommands()
        ? Optional.of("this manager has not caught up" + asOf)
        : Optional.empty();
  }
}
