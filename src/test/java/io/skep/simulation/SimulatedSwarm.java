package io.skep.simulation;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.entity.CommandResult;
import io.skep.entity.node.NodeCommand;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.ClockShift;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A swarm with hosts, a network and a leader, driven by one clock and one seed. */
final class SimulatedSwarm {
  /** Probabilities of faults between a leader and the log. */
  static final class Troubles {
    /** The probability that the leader fails right after an event was stored. */
    double deathAtEvent;

    /** The probability that a command is not stored. */
    double notStored;

    /** The probability that a command is stored, but its response is lost. */
    double answerLost;
  }

  private final Timeline time;
  private final WallClock clock;

  /** Those of three managers, which lead in turn. */
  private final List<SwarmClock> swarmClocks = new ArrayList<>();

  private final LiveView live = new LiveView();
  private final InMemoryCommands log = new InMemoryCommands(live);
  private final Set<Class<?>> given = new HashSet<>();
  private final Commands users = CommandTypes.noting(log, given::add);
  private final Chance chance;
  private final IdSource ids;
  private final Trace trace;
  private final Laws laws;
  private final Wire.Weather weather = new Wire.Weather();
  private final Troubles troubles = new Troubles();
  private final Map<NodeId, SimulatedNode> nodes = new LinkedHashMap<>();
  private final List<DryRunSwarm.Listener> listeners = new ArrayList<>();
  private Consumer<SimulatedLeader> equipment = any -> {};
  private @Nullable SimulatedStorage storage;
  private @Nullable SimulatedLeader leader;
  private SwarmView seen = SwarmView.empty();
  private long term;
  private boolean hasManagers = true;

  /**
   * Creates a swarm.
   *
   * @param random makes all decisions
   * @param kept how many steps to keep for reports
   */
  SimulatedSwarm(RandomGenerator random, int kept) {
    this(random, kept, VirtualClock.START);
  }

  /** The same, from another time on. */
  SimulatedSwarm(RandomGenerator random, int kept, Instant start) {
    this.time = new Timeline(start);
    this.clock = new WallClock(time);
    this.laws = new Laws(new DelayLaws(time, clock));
    for (int days = 0; days < 3; days++) {
      Duration uptime = Duration.ofDays(days);
      swarmClocks.add(
          new SwarmClock(
              clock,
              () -> time.elapsed().plus(uptime).toNanos(),
              OptionalLong.of(start.minus(uptime).toEpochMilli()),
              _ -> {}));
    }
    log.stampBy(meta -> swarmClock().stamp(meta));
    this.trace = new Trace(time, kept);
    this.chance = new Chance(random);
    this.ids = new IdSource(random);
    live.addListener(this::watch);
    elect();
  }

  private void watch(SwarmView view, List<LoggedEvent> events) {
    SwarmView before = ClockShift.shiftTo(seen, view.clockOffset());
    seen = view;
    for (LoggedEvent event : events) {
      trace.event(event);
      laws.event(before, view, event);
      listeners.forEach(listener -> listener.onEvent(before, view, event));
    }
  }

  private void elect() {
    if (!hasManagers) {
      return;
    }
    SwarmClock.Reading reading = swarmClock().read(live.current()).orElseThrow();
    swarmClocks.forEach(each -> each.beginRequest().accept(reading));
    swarmClock().becomeFollower();
    term++;
    swarmClock().becomeLeader(live.current());
    trace.word("a leader takes office, term " + term);
    leader =
        new SimulatedLeader(
            live,
            commandsOfTerm(term),
            time,
            swarmClock(),
            chance,
            ids,
            term,
            laws,
            weather,
            this::unreachable);
    equipment.accept(leader);
    nodes.values().forEach(node -> node.follow(leader));
  }

  /** Returns the clock of the present leader, or of the last one. */
  private SwarmClock swarmClock() {
    return swarmClocks.get((int) (term % swarmClocks.size()));
  }

  /** Tells the listener of each event from now on. */
  void listen(DryRunSwarm.Listener listener) {
    listeners.add(listener);
  }

  /** Gives the present leader more to do, and each later one. */
  void equipLeaders(Consumer<SimulatedLeader> more) {
    equipment = equipment.andThen(more);
    more.accept(leader);
  }

  /** Gives all hosts that join from now on the driver of this storage. */
  void equipHosts(SimulatedStorage shared) {
    storage = shared;
  }

  private Set<NodeId> unreachable() {
    Set<NodeId> all = new LinkedHashSet<>();
    nodes.values().stream().filter(n -> !n.isReachable()).forEach(n -> all.add(n.id()));
    return all;
  }

  /** Returns the commands for one term; they are refused once it is over. */
  private Commands commandsOfTerm(long mine) {
    return GatedCommands.of(
        log,
        new GatedCommands.Gate() {
          private int size;

          @Override
          public @Nullable CommandResult before() {
            size = log.size();
            if (mine != term || leader == null) {
              return new CommandResult.Unavailable("not the leader");
            }
            return chance.in(troubles.notStored)
                ? new CommandResult.Unavailable("no quorum")
                : null;
          }

          @Override
          public CommandResult after(CommandResult commandResult) {
            if (log.size() > size && chance.in(troubles.deathAtEvent)) {
              killLeader();
            }
            return chance.in(troubles.answerLost)
                ? new CommandResult.Unavailable("answer lost")
                : commandResult;
          }
        });
  }

  /** Stops the leader; another one is elected after a while. */
  void killLeader() {
    SimulatedLeader now = leader;
    if (now == null) {
      return;
    }
    trace.word("the leader ends");
    now.die();
    leader = null;
    nodes.values().forEach(node -> node.follow(null));
    time.after(chance.millis(chance.any(1, 20, 2000)), this::elect);
  }

  /** Lets this time pass without managers, which must be longer than an election takes. */
  void loseManagers(Duration time) {
    hasManagers = false;
    killLeader();
    run(time);
  }

  /** Goes on with a new manager, which the log already has. */
  void resume(NodeId manager, NodeDescription description) {
    nodes.put(manager, new SimulatedNode(manager, description, time, chance, weather));
    hasManagers = true;
    elect();
  }

  /** Adds a host. */
  SimulatedNode join(NodeSpec spec, NodeDescription given) {
    NodeDescription plain = given.release() == null ? given.withRelease(Release.CURRENT) : given;
    NodeId id = new NodeId(ids.next());
    NodeDescription description = storage == null ? plain : storage.describe(id, plain);
    users.node(id, new NodeCommand.JoinNode(spec, description, Specs.status(true), null), user());
    SimulatedNode node = new SimulatedNode(id, description, time, chance, weather);
    if (storage != null) {
      storage.connect(node);
    }
    node.follow(leader);
    nodes.put(id, node);
    return node;
  }

  /** Returns the metadata for a user's command. */
  Meta user() {
    return user("a test");
  }

  /** Returns the metadata for the command of a user's request with this name. */
  Meta user(String request) {
    return new Meta(clock.instant(), Principal.user("root", 0), Cause.command(ids.next(), request));
  }

  void run(Duration duration) {
    time.runUntil(time.instant().plus(duration));
  }

  String newId() {
    return ids.next();
  }

  Timeline time() {
    return time;
  }

  WallClock clock() {
    return clock;
  }

  /** Returns the commands for users. */
  Commands users() {
    return users;
  }

  /** Returns the types of the commands that were accepted through {@link #users}. */
  Set<Class<?>> given() {
    return given;
  }

  Chance chance() {
    return chance;
  }

  Trace trace() {
    return trace;
  }

  Wire.Weather weather() {
    return weather;
  }

  Troubles troubles() {
    return troubles;
  }

  /** Returns the log, with direct access like that of API clients. */
  InMemoryCommands log() {
    return log;
  }

  SwarmView view() {
    return live.current();
  }

  LiveView live() {
    return live;
  }

  @Nullable SimulatedLeader leader() {
    return leader;
  }

  /** Returns the hosts in the swarm. */
  List<SimulatedNode> nodes() {
    return new ArrayList<>(nodes.values().stream().filter(node -> !node.isGone()).toList());
  }
}
