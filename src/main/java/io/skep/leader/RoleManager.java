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

  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The interval while nothing differs; only a safeguard, because changes trigger a check. */
  private static final Duration CALM = Duration.ofSeconds(15);

  sealed interface Message {}

  private record Look() implements Message {}

  private record Done() implements Message {}

  private final Managers managers;
  private final LiveView live;
  private final Commands commands;
  private final InstantSource clock;
  private final IdSource ids;
  private final Leadership.Subscription subscription;
  private final ViewListener listener;

  /**
   * The statuses found by the previous check. A change of reachability is recorded only if two
   * checks agree, to ignore short interruptions.
   */
  private Map<NodeId, ManagerStatus> lastLook = Map.of();

  private boolean busy;

  /** Whether something has differed, or may have changed, since the last check began. */
  private boolean unsettled;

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
    this.subscription = managers.subscribe(() -> self.tell(new Look()));
    this.listener =
        (view, events) -> {
          if (events.stream().anyMatch(event -> event.recorded().event() instanceof NodeEvent)) {
            self.tell(new Look());
          }
        };
    live.listen(listener);
  }

  public static Behavior<Message> create(
      Managers managers, LiveView live, Commands commands, InstantSource clock, IdSource ids) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startSingleTimer(new Look(), PERIOD);
                  return new RoleManager(context, managers, live, commands, clock, ids);
                }));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Look.class, look -> look())
        .onMessage(Done.class, done -> done())
        .onSignal(PostStop.class, signal -> stopped())
        .onSignal(PreRestart.class, signal -> stopped())
        .build();
  }

  private Behavior<Message> stopped() {
    subscription.close();
    live.unlisten(listener);
    return this;
  }

  private Behavior<Message> done() {
    busy = false;
    return Behaviors.withTimers(
        timers -> {
          timers.startSingleTimer(new Look(), unsettled ? PERIOD : CALM);
          return this;
        });
  }

  private Behavior<Message> look() {
    if (busy) {
      unsettled = true;
      return this;
    }
    List<Manager> members = managers.members();
    Optional<Manager> surplus = members.stream().filter(each -> !isWanted(each)).findFirst();
    unsettled = surplus.isPresent();
    CompletionStage<?> work = surplus.isPresent() ? remove(surplus.get()) : note(members);
    busy = true;
    getContext().pipeToSelf(work, (result, failure) -> new Done());
    return this;
  }

  /**
   * Whether a member should stay in the group. A member that is not in the view was removed from
   * the swarm and must not keep its vote. The exception is the first manager, before the swarm has
   * any node objects.
   */
  private boolean isWanted(Manager member) {
    SwarmView view = live.current();
    return view.node(new NodeId(member.id()))
        .map(node -> NodeRole.MANAGER.is(node.value().spec().role()))
        .orElseGet(() -> view.nodes().isEmpty());
  }

  /** Removes the member and clears its status, which a quick re-promotion would show as stale. */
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
        .thenCompose(_ -> set(new NodeId(member.id()), null));
  }

  private CompletionStage<?> note(List<Manager> members) {
    Map<NodeId, Manager> byNode = new HashMap<>();
    members.forEach(member -> byNode.put(new NodeId(member.id()), member));
    Map<NodeId, ManagerStatus> look = new HashMap<>();
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    for (Map.Entry<NodeId, ManagerStatus> node : live.managers().entrySet()) {
      ManagerStatus before = node.getValue();
      ManagerStatus now = status(before, byNode.get(node.getKey()));
      if (now != null) {
        look.put(node.getKey(), now);
      }
      unsettled |= !Objects.equals(before, now);
      if (!Objects.equals(before, now) && isSure(node.getKey(), before, now)) {
        all = CompletableFuture.allOf(all, set(node.getKey(), now).toCompletableFuture());
      }
    }
    lastLook = look;
    return all;
  }

  /** Returns the new status; null for a non-member or a manager with no recorded status yet. */
  private static @Nullable ManagerStatus status(
      @Nullable ManagerStatus before, @Nullable Manager member) {
    if (before == null || member == null) {
      return null;
    }
    Reachability now = member.leads() ? Reachability.REACHABLE : member.reachability();
    return new ManagerStatus(
        member.leads(),
        now == Reachability.UNKNOWN ? before.reachability() : now.toString(),
        before.address());
  }

  private boolean isSure(NodeId id, @Nullable ManagerStatus before, @Nullable ManagerStatus now) {
    boolean leads = now != null && now.leader();
    boolean led = before != null && before.leader();
    return now == null || leads != led || now.equals(lastLook.get(id));
  }

  private CompletionStage<CommandResult> set(NodeId id, @Nullable ManagerStatus now) {
    Meta meta =
        new Meta(
            clock.instant(),
            Principal.system("role-manager"),
            Cause.command(ids.next(), now == null ? "left the group" : "seen in the group"));
    return commands.node(id, new SetManagerStatus(now), meta);
  }
}
