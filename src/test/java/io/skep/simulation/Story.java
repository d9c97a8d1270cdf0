package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulation for one seed: random users and faults at first, then a quiet time in which the
 * swarm must reach its desired state. The frequency of faults is random too.
 */
final class Story {
  private static final Duration LONGEST_MONITOR = Duration.ofSeconds(10);
  private static final int MOST_SERVICES = 6;
  private static final int ACTS = 14;
  private static final Instant MONDAY = Instant.parse("2026-01-05T00:00:00Z");

  private final SimulatedSwarm swarm;
  private final Chance chance;
  private final RandomSpecs random;
  private final Map<ServiceId, Specs> services = new LinkedHashMap<>();
  private final Hosts hosts;
  private final boolean dark;
  private final boolean eventful;
  private final List<Restore> restores = new ArrayList<>();
  private @Nullable Sickness sickness;
  private int names;

  Story(RandomGenerator random, int kept) {
    this(new SimulatedSwarm(random, kept), false);
  }

  private Story(SimulatedSwarm swarm, boolean eventful) {
    this.swarm = swarm;
    this.eventful = eventful;
    this.chance = swarm.chance();
    this.random = new RandomSpecs(chance);
    this.hosts = new Hosts(swarm);
    this.dark = chance.below(4) > 0;
  }

  /**
   * Runs the simulation; throws {@link LawBroken}. Returns a checksum of all steps, to compare two
   * runs.
   */
  long run() {
    try {
      trouble();
      boolean epilogue = chance.half();
      makePeace(epilogue);
      if (sickness != null) {
        sickness.watchAndHeal();
      }
      Convergence.await(swarm, services.keySet());
      if (epilogue) {
        // An update that waits for room may still monitor a task, and would rightly pause if a
        // drain stopped it.
        swarm.run(LONGEST_MONITOR);
        // In peace, a change of a node alone has to move its tasks: no service is updated any more.
        hosts.drain();
        hosts.relabel();
        Convergence.await(swarm, services.keySet());
      }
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

  /**
   * Returns a story with what makes its past hard to tell: services take the names of removed ones,
   * the swarm is restored from backups, and a week ends.
   */
  static Story withEventfulPast(RandomGenerator random) {
    Instant start = MONDAY.minusSeconds(random.nextInt(120));
    return new Story(new SimulatedSwarm(random, 0, start), true);
  }

  List<Restore> restores() {
    return List.copyOf(restores);
  }

  LiveView live() {
    return swarm.live();
  }

  boolean isDark() {
    return dark;
  }

  /** Returns all events so far. */
  List<LoggedEvent> log() {
    return swarm.log().log();
  }

  String lastSteps() {
    return swarm.trace().toString();
  }

  /** Returns a story in which hosts also fall sick. */
  static Story withSickHosts(RandomGenerator random, int kept) {
    Story story = new Story(random, kept);
    story.sickness = new Sickness(story.swarm);
    new Administrator(story.swarm).initialize(Release.CURRENT.format());
    return story;
  }

  private void trouble() {
    if (eventful) {
      new Administrator(swarm).initialize(Release.CURRENT.format());
      hosts.joinManager();
    }
    int count = chance.below(10) == 0 ? 10 + chance.below(10) : 1 + chance.below(5);
    for (int i = 0; i < count; i++) {
      hosts.join();
    }
    if (dark) {
      hosts.darken();
    }
    int acts = 10 + chance.below(50);
    for (int i = 0; i < acts; i++) {
      if (eventful && chance.below(30) == 0) {
        restores.add(hosts.restore());
      } else if (sickness != null && chance.below(5) == 0) {
        sickness.strike();
      } else {
        act();
      }
      swarm.run(chance.millis(chance.any(10, 500, 3000, 12_000)));
    }
  }

  private void act() {
    int act = chance.below(dark ? ACTS + Hosts.FAULTS : ACTS);
    switch (act) {
      case 0, 1, 2 -> create();
      case 3, 4 -> change(this::scaled);
      case 5 -> change(Specs::forced);
      case 6, 7 -> change(specs -> specs.image(random.image(RandomSpecs.isJob(specs.mode()))));
      case 8 -> change(this::otherwise);
      case 9 -> removeOne();
      case 10 -> anyService(this::rollBack);
      case 11 -> hosts.changeAvailability();
      case 12 -> hosts.relabel();
      case 13 -> hosts.join();
      default -> hosts.fail(act - ACTS);
    }
  }

  private void anyService(Consumer<ServiceId> action) {
    List<ServiceId> ids = List.copyOf(services.keySet());
    if (!ids.isEmpty()) {
      action.accept(chance.oneOf(ids));
    }
  }

  private void create() {
    if (services.size() < MOST_SERVICES) {
      ServiceId id = new ServiceId(swarm.newId());
      Specs specs = random.service(nextName());
      services.put(id, specs);
      swarm.log().service(id, new ServiceCommand.CreateService(spec(specs)), swarm.user());
    }
  }

  private String nextName() {
    for (int number = 0; eventful && number < names; number++) {
      if (swarm.view().serviceNamed("s" + number).isEmpty()) {
        return "s" + number;
      }
    }
    return "s" + names++;
  }

  /** Returns the spec, in some cases with a volume or a deadline for updates. */
  private static ServiceSpec spec(Specs specs) {
    ServiceSpec withData = specs.mounting(Specs.volume("data"));
    ServiceSpec plain =
        switch (specs.name()) {
          case "s1" -> withData.withLabel(DataPolicy.LABEL, "20s");
          case "s3" -> withData.withLabel(DataPolicy.LABEL, "never");
          case "s5" -> withData;
          case "s6" -> withData.withLabel(DataPolicy.LABEL, "freely");
          default -> specs.build();
        };
    return specs.name().endsWith("2")
        ? new ServiceSpec(
            plain.name(),
            Map.of(UpdateDeadline.LABEL, "20s"),
            plain.taskTemplate(),
            plain.mode(),
            plain.updateConfig(),
            plain.rollbackConfig(),
            plain.networks(),
            plain.endpointSpec())
        : plain;
  }

  private Specs scaled(Specs specs) {
    return specs.mode().replicated() == null
        ? specs.forced()
        : specs.mode(new ServiceMode(new Replicated((long) chance.below(7)), null, null, null));
  }

  /** Returns the service with other random options. */
  private Specs otherwise(Specs specs) {
    boolean job = RandomSpecs.isJob(specs.mode());
    return switch (chance.below(3)) {
      case 0 -> specs.placement(random.placement(specs.mode()));
      case 1 -> job ? specs.forced() : specs.update(random.update(false));
      default -> {
        var policy = random.restart(job);
        yield specs.restart(
            policy.condition(),
            Duration.ofNanos(policy.delay()),
            policy.maxAttempts(),
            Duration.ofNanos(policy.window()));
      }
    };
  }

  private void change(UnaryOperator<Specs> how) {
    anyService(id -> change(id, how));
  }

  private void change(ServiceId id, UnaryOperator<Specs> how) {
    Specs next = how.apply(services.get(id));
    Service service = swarm.view().service(id).map(Versioned::value).orElseThrow();
    services.put(id, next);
    var command = new ServiceCommand.UpdateService(spec(next), service.revision());
    CommandResult commandResult =
        swarm.log().service(id, command, swarm.user()).toCompletableFuture().join();
    Laws.hold(
        "a user's update is taken", commandResult instanceof CommandResult.Done, commandResult);
  }

  private void rollBack(ServiceId id) {
    Service service = swarm.view().service(id).map(Versioned::value).orElseThrow();
    UpdateStatus status =
        new UpdateStatus(
            "rollback_started", swarm.clock().instant(), null, "manually requested rollback");
    swarm
        .log()
        .service(id, new ServiceCommand.RollBackService(service.revision(), status), swarm.user());
  }

  private void removeOne() {
    anyService(
        id -> {
          services.remove(id);
          swarm.log().service(id, new ServiceCommand.RemoveService(), swarm.user());
        });
  }

  private void makePeace(boolean epilogue) {
    hosts.makePeace();
    // The tasks of a dead host are replaced only if the restart policy allows it.
    boolean dead = swarm.nodes().stream().anyMatch(SimulatedNode::isOff);
    for (ServiceId id : List.copyOf(services.keySet())) {
      boolean job = RandomSpecs.isJob(services.get(id).mode());
      change(
          id,
          specs -> {
            Specs good = specs.image(job ? Images.GOOD_JOB : Images.GOOD).forced();
            return dead || epilogue
                ? good.restart("any", Duration.ofSeconds(1), 0, Duration.ZERO)
                : good;
          });
    }
  }

  SimulatedSwarm swarm() {
    return swarm;
  }
}
