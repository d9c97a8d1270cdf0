package io.skep.leader;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeEvent;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.Reachability;
import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import io.skep.raft.Managers.Manager;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft group and the node objects consistent; runs on the leader. It removes demoted and
 * removed nodes from the group, one at a time, and records which manager is the leader and which
 * are reachable. Stateless except for the operation in progress.
 */
public final class RoleManager extends AbstractBehavior<RoleManager.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(RoleManager.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The interval while all is consistent; only a safeguard, because changes trigger a check. */
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(15);

  sealed interface Message {}

  private record Check() implements Message {}

  private record CheckDone() implements Message {}

  private final Managers managers;
  private final LiveView live;
  private final Commands commands;
  private final InstantSource clock;
  private final IdSource ids;
  private final Leadership.Subscription subscription;
  private final ViewListener listener;

  /** The last check's results. To ignore short outages, two checks must agree on a change. */
  private Map<NodeId, ManagerStatus> previousStatuses = Map.of();

  private boolean busy;

  /** Whether the last check found a mismatch, or something may have changed since it began. */
  private boolean recheckSoon;

  private RoleManager(
      ActorContext<Message> context,
      Managers managers,
      LiveView live,
      Commands commands,
      InstantSource clock,
      IdSource ids) {
    super(context);
    this.managers = managers;
    this.live = live;
    this.commands = commands;
    this.clock = clock;
    this.ids = ids;
    var self = context.getSelf();
    this.subscription = managers.subscribe(() -> self.tell(new Check()));
    this.listener =
        (view, events) -> {
          if (events.stream().anyMatch(event -> event.recorded().event() instanceof NodeEvent)) {
            self.tell(new Check());
          }
        };
    live.addListener(listener);
  }

  public static Behavior<Message> create(
      Managers managers, LiveView live, Commands commands, InstantSource clock, IdSource ids) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startSingleTimer(new Check(), CHECK_INTERVAL);
                  return new RoleManager(context, managers, live, commands, clock, ids);
                }));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Check.class, check -> check())
        .onMessage(CheckDone.class, done -> done())
        .onSignal(PostStop.class, signal -> stopped())
        .onSignal(PreRestart.class, signal -> stopped())
        .build();
  }

  private Behavior<Message> stopped() {
    subscription.close();
    live.removeListener(listener);
    return this;
  }

  private Behavior<Message> done() {
    busy = false;
    return Behaviors.withTimers(
        timers -> {
          timers.startSingleTimer(new Check(), recheckSoon ? CHECK_INTERVAL : IDLE_CHECK_INTERVAL);
          return this;
        });
  }

  private Behavior<Message> check() {
    if (busy) {
      recheckSoon = true;
      return this;
    }
    List<Manager> members = managers.members();
    Optional<Manager> obsolete = members.stream().filter(each -> !shouldBeMember(each)).findFirst();
    recheckSoon = obsolete.isPresent();
    CompletionStage<?> work =
        obsolete.isPresent() ? remove(obsolete.get()) : recordStatuses(members);
    busy = true;
    getContext().pipeToSelf(work, (result, failure) -> new CheckDone());
    return this;
  }

  /**
   * Whether a member should stay in the group. One without a node object was removed from the swarm
   * and must not keep its vote. The exception is the first manager, before any node object exists.
   */
  private boolean shouldBeMember(Manager member) {
    SwarmView view = live.current();
    return view.node(new NodeId(member.id()))
        .map(node -> NodeRole.MANAGER.is(node.value().spec().role()))
        .orElseGet(() -> view.nodes().isEmpty());
  }

  /** Removes the member and clears its status, which would be stale after a new promotion. */
  private CompletionStage<?> remove(Manager member) {
    var log = LOG;
    log.info("removing manager {} from the Raft group", member.id());
    return managers
        .remove(member.id())
        .whenComplete(
            (removed, failure) -> {
              if (failure != null) {
                log.warn("could not remove manager {}: {}", member.id(), failure.getMessage());
              }
            })
        .thenCompose(_ -> setStatus(new NodeId(member.id()), null));
  }

  private CompletionStage<?> recordStatuses(List<Manager> members) {
    Map<NodeId, Manager> byNode = new HashMap<>();
    members.forEach(member -> byNode.put(new NodeId(member.id()), member));
    Map<NodeId, ManagerStatus> statuses = new HashMap<>();
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    for (Map.Entry<NodeId, ManagerStatus> node : live.managers().entrySet()) {
      ManagerStatus before = node.getValue();
      ManagerStatus after = status(before, byNode.get(node.getKey()));
      if (after != null) {
        statuses.put(node.getKey(), after);
      }
      recheckSoon |= !Objects.equals(before, after);
      if (!Objects.equals(before, after) && isConfirmed(node.getKey(), before, after)) {
        all = CompletableFuture.allOf(all, setStatus(node.getKey(), after).toCompletableFuture());
      }
    }
    previousStatuses = statuses;
    return all;
  }

  /** Returns the new status; null for a non-member or a manager with no recorded status yet. */
  private static @Nullable ManagerStatus status(
      @Nullable ManagerStatus before, @Nullable Manager member) {
    if (before == null || member == null) {
      return null;
    }
    Reachability after = member.isLeader() ? Reachability.REACHABLE : member.reachability();
    return new ManagerStatus(
        member.isLeader(),
        after == Reachability.UNKNOWN ? before.reachability() : after.toString(),
        before.address());
  }

  private boolean isConfirmed(
      NodeId id, @Nullable ManagerStatus before, @Nullable ManagerStatus after) {
    boolean isLeader = after != null && after.leader();
    boolean wasLeader = before != null && before.leader();
    return after == null || isLeader != wasLeader || after.equals(previousStatuses.get(id));
  }

  private CompletionStage<CommandResult> setStatus(NodeId id, @Nullable ManagerStatus after) {
    Meta meta =
        new Meta(
            clock.instant(),
            Principal.system("role-manager"),
            Cause.command(ids.next(), after == null ? "left the group" : "seen in the group"));
    return commands.node(id, new SetManagerStatus(after), meta);
  }
}
