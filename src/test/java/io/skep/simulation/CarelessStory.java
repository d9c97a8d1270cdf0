package io.skep.simulation;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.state.LocalData;
import io.skep.state.LoggedEvent;
import io.skep.state.Versioned;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A careless operator gives ordinary commands at any moment, while hosts, disks and leaders fail.
 * {@link DataLedger} has the laws.
 */
public final class CarelessStory {
  /** What the operator does, or what happens. */
  enum Act {
    UPDATE,
    ROLL_BACK,
    SCALE_TO_0,
    SCALE_UP,
    REMOVE,
    DEPLOY,
    DRAIN,
    ACTIVATE,
    MOVE,
    CANCEL_MOVE,
    PRUNE_AT_SKEP,
    PRUNE_AT_ENGINE,
    COMPOSE_UP,
    COMPOSE_UP_AT_ENGINE,
    COMPOSE_DOWN,
    BOOT_WITHOUT_DISK,
    BOOT_WITH_DISK,
    REINSTALL,
    POWER_OFF,
    CUT_OFF,
    KILL_TASK,
    KILL_DAEMON,
    KILL_LEADER,
    START_EMPTY,
    RETURN,
    ACCEPT,
    REMOVE_OLD_COPIES,
    PEACE
  }

  /** One act, on the service and the host with these numbers, and the pause after it. */
  record Step(Act act, int service, int host, int pauseMillis) {
    @Override
    public String toString() {
      return "%s(%s, n%d) +%dms".formatted(act, KINDS.get(service).name(), host, pauseMillis);
    }
  }

  private record Kind(String name, int replicas, String volume, String label, String value) {}

  /** What can cost any service its rows, or give it a second writer. */
  private static final Set<Act> DESTRUCTIVE =
      Set.of(Act.PRUNE_AT_ENGINE, Act.COMPOSE_UP_AT_ENGINE, Act.BOOT_WITHOUT_DISK, Act.REINSTALL);

  /** What can make a slot whose policy is a duration leave its rows. */
  private static final Set<Act> ABSENCES = Set.of(Act.DRAIN, Act.POWER_OFF, Act.CUT_OFF);

  private static final int HOSTS = 3;
  private static final List<Kind> KINDS =
      List.of(
          new Kind("db", 1, "data", DataPolicy.LABEL, "never"),
          new Kind("shop_db", 1, "shop_data", ComposeService.FORMAT_LABEL, "compose"),
          new Kind("shard", 2, "shard-{{.Task.Slot}}", DataPolicy.LABEL, "20s"),
          new Kind("agent", 0, "state", DataPolicy.LABEL, "never"));

  private final SimulatedSwarm swarm;
  private final HostDisks disks;
  private final DataLedger ledger;
  private final List<HostDisk> hosts = new ArrayList<>();
  private final Map<String, Specs> specs = new HashMap<>();
  private final Set<String> wasRemoved = new HashSet<>();

  /** Whether the swarm is upgraded from 0.4.0 and keeps the defaults of that release. */
  private final boolean keepsDefaults;

  private CarelessStory(long seed) {
    keepsDefaults = seed % 12 == 8;
    swarm = new SimulatedSwarm(Seeds.generator(seed), Simulate.STEPS);
    disks = new HostDisks(swarm);
    ledger = new DataLedger(swarm, disks);
    new Administrator(swarm).initialize((seed % 4 == 0 ? Release.V0_4 : Release.CURRENT).format());
  }

  /** Draws the steps of a seed. A story keeps to few services and hosts, so that steps meet. */
  static List<Step> steps(long seed) {
    Chance chance = new Chance(Seeds.generator(seed));
    int favourite = chance.below(KINDS.size());
    return Stream.generate(
            () ->
                new Step(
                    chance.any(Act.values()),
                    chance.half() ? favourite : chance.below(KINDS.size()),
                    chance.below(HOSTS),
                    chance.any(0, 0, 100, 100, 1_500, 1_500, 3_000, 8_000, 25_000)))
        .limit(10 + chance.below(25))
        .toList();
  }

  /** Whether one of the first seeds breaks this law. */
  public static boolean breaks(String law, long seeds) {
    return LongStream.rangeClosed(1, seeds)
        .anyMatch(
            seed -> run(seed, steps(seed), _ -> {}).filter(it -> it.law().equals(law)).isPresent());
  }

  /** Tells a story, and returns the law that it breaks. */
  static Optional<Simulate.Broken> run(
      long seed, List<Step> steps, Consumer<List<LoggedEvent>> log) {
    CarelessStory story = new CarelessStory(seed);
    try {
      story.begin();
      steps.forEach(story::take);
      story.peace();
      Replay.check(story.swarm.log().log(), story.swarm.view(), seed % 16 == 0);
      log.accept(story.swarm.log().log());
      return Optional.empty();
    } catch (LawBroken e) {
      return Optional.of(new Simulate.Broken(seed, e, story.swarm.trace().toString()));
    }
  }

  /** Returns steps that break the same law, and of which none can be left out. */
  static List<Step> shrink(long seed, List<Step> steps, String law) {
    for (int i = steps.size() - 1; i >= 0; i--) {
      List<Step> fewer = new ArrayList<>(steps);
      fewer.remove(i);
      if (run(seed, fewer, _ -> {}).filter(it -> it.law().equals(law)).isPresent()) {
        return shrink(seed, fewer, law);
      }
    }
    return steps;
  }

  private HostDisk join(int number) {
    NodeSpec spec = Specs.node("active", Map.of());
    HostDisk disk =
        disks.add(
            swarm.join(
                number == 0 ? spec.withRole(NodeRole.MANAGER) : spec,
                Specs.description("n" + number, 8)));
    disk.node.install(VolumeDrivers.NONE, () -> ledger.writeIfStarted(disk));
    return disk;
  }

  private void begin() {
    IntStream.range(0, HOSTS).mapToObj(this::join).forEach(hosts::add);
    swarm.run(Duration.ofSeconds(3));
    for (Kind kind : KINDS) {
      UpdateConfig update =
          new UpdateConfig(1, 0, "continue", 0, 0, swarm.chance().any("start-first", "stop-first"));
      specs.put(
          kind.name(),
          (kind.replicas() == 0
                  ? Specs.global(kind.name())
                  : Specs.replicated(kind.name(), kind.replicas()))
              .image(Images.GOOD)
              .update(update)
              .restart("any", Duration.ZERO, 0, Duration.ZERO));
      deploy(kind, it -> it);
    }
    swarm.run(Duration.ofSeconds(5));
    finishUpgrade();
    swarm.weather().slowest = swarm.chance().any(5, 50, 500);
  }

  private void finishUpgrade() {
    Set<TaskId> tasks = swarm.view().tasks().keySet();
    if (!swarm.view().supports(Feature.VOLUME_RECORDS)) {
      new Administrator(swarm).finishUpgrade();
      if (keepsDefaults) {
        KINDS.forEach(it -> ledger.mayHarm(it.name()));
      } else {
        new Administrator(swarm).adoptDefaults(Release.CURRENT.format());
      }
      swarm.run(Duration.ofSeconds(3));
      Laws.hold(
          "an upgrade gives each volume its ID, and replaces no task",
          tasks.equals(swarm.view().tasks().keySet())
              && new LocalData(swarm.view())
                      .all().stream().filter(it -> !it.content().id().isEmpty()).count()
                  == tasks.size(),
          tasks);
    }
  }

  private void take(Step step) {
    swarm.trace().word("step: " + step);
    Kind kind = KINDS.get(step.service());
    HostDisk host = hosts.get(step.host());
    DataActs data = new DataActs(swarm, disks, ledger, hosts);
    EngineActs engine = new EngineActs(swarm, ledger, wasRemoved);
    switch (step.act()) {
      case UPDATE -> deploy(kind, Specs::forced);
      case ROLL_BACK ->
          swarm
              .view()
              .serviceNamed(kind.name())
              .ifPresent(
                  id ->
                      swarm
                          .users()
                          .service(
                              id,
                              new ServiceCommand.RollBackService(
                                  swarm.view().service(id).orElseThrow().value().revision(),
                                  new UpdateStatus(
                                      "rollback_started",
                                      swarm.clock().instant(),
                                      null,
                                      "manually requested rollback")),
                              swarm.user()));
      case SCALE_TO_0 -> deploy(kind, it -> kind.replicas() == 0 ? it : it.replicas(0));
      case SCALE_UP, DEPLOY ->
          deploy(kind, it -> kind.replicas() == 0 ? it : it.replicas(kind.replicas()));
      case REMOVE -> remove(kind);
      case DRAIN -> makeAvailable(host, "drain");
      case ACTIVATE -> makeAvailable(host, "active");
      case MOVE -> data.move(kind.name());
      case CANCEL_MOVE ->
          swarm.view().shared().moves().newestFirst().stream()
              .limit(1)
              .forEach(
                  id ->
                      swarm
                          .users()
                          .move(id, new MoveCommand.AbandonMove("cancelled"), swarm.user()));
      case PRUNE_AT_SKEP, PRUNE_AT_ENGINE -> engine.prune(host, step.act() == Act.PRUNE_AT_SKEP);
      case COMPOSE_UP, COMPOSE_UP_AT_ENGINE ->
          engine.composeUp(host, specs.get("shop_db"), step.act() == Act.COMPOSE_UP);
      case COMPOSE_DOWN -> EngineActs.composeDown(host);
      case BOOT_WITHOUT_DISK, BOOT_WITH_DISK -> host.boot(step.act() == Act.BOOT_WITH_DISK);
      case REINSTALL -> reinstall(step.host());
      case POWER_OFF -> host.node.powerOff();
      case CUT_OFF -> host.node.reachable(false);
      case KILL_TASK -> host.node.crashOne();
      case KILL_DAEMON -> host.node.restartAgent();
      case KILL_LEADER -> swarm.killLeader();
      case START_EMPTY -> data.repair(kind.name(), it -> it.startEmpty(null));
      case RETURN -> data.repair(kind.name(), it -> it.revertToCopy(1L, null));
      case ACCEPT -> data.repair(kind.name(), DataRepairs::acceptLosses);
      case REMOVE_OLD_COPIES -> data.removeOldCopies();
      case PEACE -> peace();
    }
    KINDS.stream()
        .filter(
            it ->
                DESTRUCTIVE.contains(step.act())
                    || (it.name().equals("shard") && ABSENCES.contains(step.act())))
        .forEach(it -> ledger.mayHarm(it.name()));
    swarm.run(Duration.ofMillis(step.pauseMillis()));
    hosts.forEach(ledger::write);
  }

  private void deploy(Kind kind, UnaryOperator<Specs> how) {
    ServiceSpec spec =
        specs
            .compute(kind.name(), (_, old) -> how.apply(old))
            .mounting(Specs.volume(kind.volume()))
            .withLabel(kind.label(), kind.value())
            .withLabel(DataLaws.OTHERS, "");
    Optional<ServiceId> known = swarm.view().serviceNamed(kind.name());
    swarm
        .users()
        .service(
            known.orElseGet(() -> new ServiceId(swarm.newId())),
            known
                .flatMap(swarm.view()::service)
                .<ServiceCommand>map(
                    it -> new ServiceCommand.UpdateService(spec, it.value().revision()))
                .orElse(new ServiceCommand.CreateService(spec)),
            swarm.user());
  }

  private void remove(Kind kind) {
    wasRemoved.add(kind.name());
    // Deleting a volume and removing its service at once is a new beginning in either order.
    LocalData data = new LocalData(swarm.view());
    for (HostDisk host : hosts) {
      host.pruned.forEach(
          (name, rows) ->
              data.find(host.node.id(), name)
                  .filter(it -> !it.state().isLost() && !host.volumes().containsKey(name))
                  .ifPresent(_ -> ledger.forgive(rows, Set.of(kind.name()))));
    }
    swarm
        .view()
        .serviceNamed(kind.name())
        .ifPresent(
            id -> swarm.users().service(id, new ServiceCommand.RemoveService(), swarm.user()));
  }

  private void makeAvailable(HostDisk host, String availability) {
    swarm
        .view()
        .node(host.node.id())
        .map(Versioned::value)
        .ifPresent(
            node ->
                swarm
                    .users()
                    .node(
                        host.node.id(),
                        new NodeCommand.UpdateNode(
                            Specs.node(availability, Map.of(DrainDeadline.LABEL, "10s"))
                                .withRole(
                                    NodeRole.MANAGER.is(node.spec().role())
                                        ? NodeRole.MANAGER
                                        : NodeRole.WORKER),
                            node.revision()),
                        swarm.user()));
  }

  /** Gives a worker a new disk, and lets it join again under its name. */
  private void reinstall(int number) {
    if (number > 0) {
      SimulatedNode old = hosts.get(number).node;
      old.expelled();
      swarm.users().node(old.id(), new NodeCommand.RemoveNode(true), swarm.user());
      hosts.set(number, join(number));
    }
  }

  private void peace() {
    swarm.trace().word("peace");
    for (HostDisk host : hosts) {
      host.node.powerOn();
      host.node.reachable(true);
    }
    for (int round = 0; round < 3; round++) {
      swarm.run(Duration.ofSeconds(15));
      hosts.forEach(ledger::write);
    }
    ledger.checkInPeace();
  }
}
