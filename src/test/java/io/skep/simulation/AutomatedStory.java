package io.skep.simulation;

import io.skep.entity.service.Service;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulation for one seed with automation: schedules, autoscaling, image tracking and
 * rebalancing meet every command of users, faults, new leaders and clocks that jump. In the quiet
 * time at its end, the swarm must reach its desired state.
 */
final class AutomatedStory {
  private static final int MOST_SERVICES = 4;
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Map<Situation, Long> reached = new EnumMap<>(Situation.class);
  private final SimulatedSwarm swarm;
  private final Chance chance;
  private final Hosts hosts;
  private final Administrator administrator;
  private final Surroundings surroundings;
  private final SimulatedAutomation automation;
  private final Deployments deployments;
  private final Operator operator;
  private final RunLaws runs;
  private final ChangeLaws changes = new ChangeLaws(this::reach);
  private final List<Runnable> acts = new ArrayList<>();
  private double otherClock;
  private int names;

  /** The service of the last act. Users tend to stay with it, which crosses their commands. */
  private @Nullable ServiceId recent;

  AutomatedStory(RandomGenerator random, int kept) {
    this.swarm = new SimulatedSwarm(random, kept);
    this.chance = swarm.chance();
    this.hosts = new Hosts(swarm);
    this.administrator = new Administrator(swarm);
    this.surroundings = new Surroundings(chance);
    this.automation = new SimulatedAutomation(swarm, surroundings, this::reach);
    this.deployments = new Deployments(swarm, surroundings, this::reach);
    this.operator = new Operator(swarm, deployments, this::reach);
    this.runs = new RunLaws(swarm, this::reach);
    swarm.listen(runs::event);
    swarm.listen(changes::event);
    swarm.listen(operator::event);
    swarm.equipLeaders(this::equip);
    swarm.time().after(SECOND, this::look);
  }

  private void reach(Situation situation) {
    reached.merge(situation, 1L, Long::sum);
  }

  private void equip(SimulatedLeader leader) {
    if (chance.in(otherClock)) {
      reach(Situation.NEW_LEADER_WITH_OTHER_CLOCK);
      shiftClock(chance.millis(chance.any(2000, 60_000)));
    }
    automation.start(leader);
  }

  private void look() {
    runs.look();
    swarm.view().services().forEach((id, entry) -> tempted(id, entry.value()));
    swarm.time().after(SECOND, this::look);
  }

  /** Counts the seconds in which the surroundings ask for what a law forbids. */
  private void tempted(ServiceId id, Service service) {
    ServiceSpec spec = service.spec();
    String offered = surroundings.resolve(spec.image().replaceFirst("@.*", ""));
    if (spec.label(ChangeLaws.TRACK).isPresent()
        && service.hasNoOpenUpdate()
        && changes.wasRolledBack(id, offered)) {
      reach(Situation.ROLLED_BACK_DIGEST_OFFERED);
    }
    long needed = (long) Math.ceil(surroundings.load(id));
    if (ChangeLaws.isAutoscaled(spec) && ChangeLaws.within(spec, needed) != needed) {
      reach(Situation.LOAD_BEYOND_LIMITS);
    }
  }

  /**
   * Runs the simulation; throws {@link LawBroken}. Returns a checksum of all steps, to compare two
   * runs.
   */
  long run() {
    try {
      begin(chance.below(4) == 0 ? 2 : Release.CURRENT.format());
      if (chance.below(4) > 0) {
        addTrouble();
      }
      act();
      makePeace();
      Convergence.await(swarm, swarm.view().services().keySet());
      Replay.check(swarm.log().log(), swarm.view(), chance.below(8) == 0);
      if (chance.below(4) == 0) {
        Replay.checkRetention(swarm.log().log(), chance);
      }
    } catch (LawBroken e) {
      throw e;
    } catch (RuntimeException e) {
      throw new IllegalStateException("the product failed: " + e, e);
    }
    return swarm.trace().sum();
  }

  /** Runs only users and automation, without faults and with a steady clock; returns the log. */
  List<LoggedEvent> runCalmly(int format) {
    begin(format);
    act();
    return swarm.log().log();
  }

  /** Returns how often each situation has occurred. */
  Map<Situation, Long> reached() {
    return reached;
  }

  /** Returns the types of the commands that users have given. */
  Set<Class<?>> given() {
    return swarm.given();
  }

  String lastSteps() {
    return swarm.trace().toString();
  }

  private void begin(int format) {
    administrator.initialize(format);
    for (int more = chance.below(3); more >= 0; more--) {
      hosts.join();
    }
    create();
    create();
    often(2, this::create);
    often(5, any(id -> deployments.deploy(id, deployments.file(id))));
    often(3, any(id -> deployments.deploy(id, changed(deployments.file(id)))));
    often(2, any(operator::scale));
    often(4, any(operator::rollBack));
    often(2, any(this::growAndRebalance));
    often(4, this::changeLoad);
    often(3, this::push);
    often(2, administrator::act);
    often(2, this::finishUpgrade);
    acts.addAll(
        List.of(
            any(operator::force),
            any(operator::changeImage),
            any(operator::relabel),
            any(operator::touch),
            any(operator::revert),
            any(operator::remove),
            operator::undo,
            hosts::changeAvailability,
            hosts::relabel));
  }

  private void addTrouble() {
    if (chance.half()) {
      hosts.darken();
      often(6, () -> hosts.fail(chance.below(Hosts.FAULTS)));
    }
    surroundings.failure = chance.any(0.0, 0.1);
    automation.failover = chance.any(0.0, 0.1, 0.3);
    // With a leader for each event, the clock would wander off further than any skew.
    otherClock = swarm.troubles().deathAtEvent > 0.01 ? 0 : chance.any(0.0, 0.5);
    often(2, swarm::killLeader);
    often(chance.any(0, 3, 5), this::changeClock);
  }

  private void often(int weight, Runnable act) {
    acts.addAll(Collections.nCopies(weight, act));
  }

  private Runnable any(Consumer<ServiceId> act) {
    return () -> {
      List<ServiceId> ids = swarm.view().services().keySet().stream().sorted().toList();
      if (!ids.isEmpty()) {
        recent =
            recent != null && ids.contains(recent) && chance.half() ? recent : chance.oneOf(ids);
        act.accept(recent);
      }
    };
  }

  private void act() {
    for (int left = 20 + chance.below(30); left > 0; left--) {
      chance.oneOf(acts).run();
      swarm.run(chance.millis(chance.any(10, 500, 5000, 15_000)));
    }
  }

  private void create() {
    if (swarm.view().services().size() < MOST_SERVICES) {
      deployments.create(StackFile.random("s" + names++, chance));
    }
  }

  private StackFile changed(StackFile file) {
    return switch (chance.below(3)) {
      case 0 -> file.withImage(chance);
      case 1 -> file.withReplicas(chance);
      default -> file.withLabels(chance);
    };
  }

  private void growAndRebalance(ServiceId id) {
    if (swarm.nodes().size() < 5) {
      hosts.join();
    }
    operator
        .rebalance(id)
        .forEach(
            moved -> {
              if (chance.below(3) == 0) {
                operator.rollBack(moved);
              }
            });
  }

  private void changeLoad() {
    for (ServiceId id : new TreeSet<>(swarm.view().services().keySet())) {
      surroundings.load(id, 0.3 + chance.below(6));
    }
  }

  private void push() {
    surroundings.push(
        chance.oneOf(Images.TRACKED),
        chance.oneOf(chance.below(4) == 0 ? Images.BAD_DIGESTS : Images.GOOD_DIGESTS));
  }

  private void finishUpgrade() {
    if (swarm.view().storageFormat() < Release.CURRENT.format()
        && (reached.containsKey(Situation.RUN_IN_OLD_FORMAT)
            || reached.containsKey(Situation.SCALED_UP))) {
      reach(Situation.UPGRADE_AFTER_AUTOMATION);
    }
    administrator.finishUpgrade();
    administrator.adoptDefaults(1 + chance.below(Release.CURRENT.format()));
  }

  private void changeClock() {
    switch (chance.below(6)) {
      case 0, 1 -> shiftClock(chance.millis(chance.any(5000, 120_000)));
      case 2 -> missetClock(Duration.ofHours(chance.any(-4, 1, 4, 24 * 400)));
      case 3 -> passNight(Timetable.SPRING.minusSeconds(3600), Timetable.SPRING);
      case 4 -> passNight(Timetable.AUTUMN.minusSeconds(1800), Timetable.AUTUMN.plusSeconds(1800));
      default ->
          approach(chance.any(Timetable.HOURLY, Timetable.NIGHTLY).after(swarm.clock().instant()));
    }
  }

  /** Sets the clock to a wrong time, and a little later puts it right. */
  private void missetClock(Duration by) {
    approach(swarm.clock().instant().plus(by));
    swarm.run(Duration.ofSeconds(10));
    approach(swarm.clock().instant().minus(by));
    swarm.run(Duration.ofSeconds(10));
  }

  /** Passes two times of a night in which daylight saving begins or ends. */
  private void passNight(Instant first, Instant second) {
    for (ServiceId id : new TreeSet<>(swarm.view().services().keySet())) {
      if (deployments.file(id).isJob()) {
        deployments.deploy(id, deployments.file(id).scheduled(Timetable.NIGHTLY));
      }
    }
    swarm.run(Duration.ofSeconds(10));
    approach(first);
    swarm.run(Duration.ofSeconds(20));
    approach(second);
    swarm.run(Duration.ofSeconds(10));
  }

  /** Sets the clock to just before a time, in most cases with a leader who reads it afresh. */
  private void approach(Instant time) {
    setClock(time.minusSeconds(3).minus(chance.millis(5000)));
    if (chance.below(4) > 0) {
      swarm.killLeader();
    }
  }

  private void shiftClock(Duration by) {
    setClock(swarm.clock().instant().plus(chance.half() ? by : by.negated()));
  }

  private void setClock(Instant time) {
    swarm.trace().word("the clock is set from " + swarm.clock().instant() + " to " + time);
    runs.clockIsSet();
    swarm.clock().set(time);
  }

  private void makePeace() {
    hosts.makePeace();
    automation.failover = 0;
    surroundings.failure = 0;
    otherClock = 0;
    swarm.run(Duration.ofSeconds(chance.any(15, 15, 75)));

    Images.TRACKED.forEach(tag -> surroundings.push(tag, Images.GOOD_DIGESTS.getFirst()));
    for (ServiceId id : new TreeSet<>(swarm.view().services().keySet())) {
      StackFile file = deployments.file(id);
      Map<String, String> labels = new TreeMap<>(file.labels());
      labels.computeIfPresent(Timetable.LABEL, (label, often) -> Timetable.NIGHTLY.text);
      Specs good =
          file.specs()
              .image(file.isJob() ? Images.GOOD_JOB : Images.GOOD)
              .restart("any", SECOND, 0, Duration.ZERO);
      Laws.hold(
          "a user's update is taken",
          deployments.deploy(id, new StackFile(good, labels, file.replicas())),
          file);
    }
  }

  List<LoggedEvent> log() {
    return swarm.log().log();
  }
}
