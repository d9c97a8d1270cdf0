package io.skep.simulation;

import static io.skep.simulation.Laws.hold;

import io.skep.entity.move.Move;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.container.Mount;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.MovePlan;
import io.skep.orchestrator.move.MoveSteps;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Users move local volumes and change their services, while hosts and leaders fail. {@link
 * SimulatedDisks} has the laws of the copies.
 */
public final class MoveStory extends SeededStory {
  static final String ENDS = "in peace, a move ends unless it waits for a host that is away";
  static final String DRAINS = "in peace, a drain takes all data along, and their slots run again";
  private static final int ACTS = 15;

  private record Kind(String name, int most, String policy, Mount... mounts) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("db", 1, "never", Specs.volume("data"), Specs.volume("log")),
          new Kind("shard", 3, "2m", Specs.volume("shard-{{.Task.Slot}}")),
          new Kind("app", 2, "never", Specs.volume("files")),
          new Kind("helper", 1, "2m", Specs.volume("files")),
          new Kind(
              "reader",
              1,
              "2m",
              new Mount("volume", "log", "/log", true, null, null, null, null, null, null)));

  private final SimulatedDisks disks;
  private final Hosts hosts;
  private final Map<String, Specs> services = new HashMap<>();
  private boolean strikes;

  MoveStory(long seed) {
    super(seed, new SimulatedSwarm(Seeds.generator(seed), Simulate.STEPS));
    disks = new SimulatedDisks(swarm);
    hosts = new Hosts(swarm);
    SimulatedMoves.equip(swarm, disks);
    swarm.listen((_, after, event) -> strike(after, event));
    new Administrator(swarm).initialize(Release.CURRENT.format());
  }

  public static boolean breaks(String law, long seeds) {
    return breaks(law, seeds, MoveStory::new);
  }

  private void join() {
    hosts.join();
    swarm.nodes().forEach(disks::connect);
  }

  private void pass(Duration time) {
    swarm.run(time);
    swarm.nodes().forEach(disks::write);
  }

  @Override
  void trouble() {
    hosts.joinManager();
    for (Kind kind : KINDS) {
      Duration none = Duration.ZERO;
      services.put(
          kind.name(),
          Specs.replicated(kind.name(), kind.most())
              .image(Images.GOOD)
              .restart(chance.any("any", "any", "none"), none, 0, none));
      change(kind, it -> it.update(update()));
    }
    swarm.nodes().forEach(disks::connect);
    pass(Duration.ofSeconds(10));
    for (int more = 2 + chance.below(2); more > 0; more--) {
      join();
    }
    boolean dark = chance.below(4) > 0;
    strikes = chance.half();
    if (dark) {
      hosts.darken();
      swarm.troubles().deathAtEvent = Math.min(swarm.troubles().deathAtEvent, 0.3);
    }
    for (int acts = 20 + chance.below(40); acts > 0; acts--) {
      act(chance.below(dark ? ACTS + Hosts.FAULTS : ACTS));
      pass(chance.millis(chance.any(10, 500, 3000, 20_000)));
    }
  }

  /** The late phases are short, so faults are also aimed at them. */
  private void strike(SwarmView view, LoggedEvent logged) {
    if (strikes && logged.recorded().event() instanceof MoveEvent.Step && chance.below(4) == 0) {
      Move move = view.shared().moves().get(new MoveId(logged.id())).orElseThrow().value();
      swarm
          .time()
          .after(
              chance.millis(5),
              () -> strike(move.spec().from().id(), move.currentPart().to().id()));
    }
  }

  private void strike(NodeId from, NodeId to) {
    NodeId one = chance.any(from, to);
    Optional<SimulatedNode> host =
        swarm.nodes().stream().filter(it -> it.id().equals(one)).findAny();
    switch (chance.below(4)) {
      case 0 -> host.ifPresent(SimulatedNode::powerOff);
      case 1 -> host.ifPresent(it -> it.reachable(false));
      case 2 -> swarm.killLeader();
      default -> {
        disks.fill(one, true);
        swarm
            .view()
            .node(to)
            .map(Versioned::value)
            .map(
                it ->
                    new NodeCommand.UpdateNode(
                        DrainDeadline.draining(it.spec(), "0"), it.revision()))
            .ifPresent(drain -> swarm.users().node(to, drain, swarm.user()));
      }
    }
  }

  private UpdateConfig update() {
    return new UpdateConfig(
        chance.below(3),
        0,
        chance.any("pause", "rollback"),
        0,
        0,
        chance.any("start-first", "stop-first"));
  }

  private void act(int act) {
    Kind kind = chance.oneOf(KINDS);
    NodeId node = chance.oneOf(swarm.nodes()).id();
    switch (act) {
      case 0 -> change(kind, it -> it.image(chance.oneOf(Images.SERVICES)).forced());
      case 1 -> change(kind, it -> it.image(chance.any(Images.GOOD, chance.oneOf(Images.BAD))));
      case 2 -> change(kind, it -> it.replicas(chance.below(kind.most() + 1)));
      case 3 ->
          swarm
              .view()
              .serviceNamed(kind.name())
              .filter(_ -> chance.half())
              .ifPresent(
                  id ->
                      swarm.users().service(id, new ServiceCommand.RemoveService(), swarm.user()));
      case 4 -> hosts.changeAvailability();
      case 5 -> join();
      case 6 -> disks.fill(node, chance.below(3) == 0);
      case 7 ->
          swarm.view().shared().moves().newestFirst().stream()
              .findFirst()
              .ifPresent(
                  id ->
                      swarm
                          .users()
                          .move(id, new MoveCommand.AbandonMove("cancelled"), swarm.user()));
      case 8, 9, 10, 11, 12, 13, 14 ->
          DataGroup.nodeOf(swarm.view(), kind.name(), 1)
              .ifPresent(from -> start(from, act == 8, kind));
      default -> hosts.fail(act - ACTS);
    }
  }

  private void change(Kind kind, UnaryOperator<Specs> how) {
    ServiceSpec spec =
        services
            .compute(kind.name(), (_, old) -> how.apply(old))
            .mounting(kind.mounts())
            .withLabel(DataPolicy.LABEL, kind.policy())
            .withLabel(DataLaws.OTHERS, "");
    Optional<ServiceId> known = swarm.view().serviceNamed(kind.name());
    ServiceCommand command =
        known
            .flatMap(swarm.view()::service)
            .<ServiceCommand>map(
                it -> new ServiceCommand.UpdateService(spec, it.value().revision()))
            .orElse(new ServiceCommand.CreateService(spec));
    swarm
        .users()
        .service(known.orElseGet(() -> new ServiceId(swarm.newId())), command, swarm.user());
  }

  /** Plans and starts a move, as the API does; returns it unless the plan refuses it. */
  private Optional<MoveId> start(NodeId from, boolean drains, Kind kind) {
    SwarmView view = swarm.view();
    List<DataGroup> groups =
        drains
            ? DataGroup.neededOn(view, from)
            : DataGroup.on(view, from).stream()
                .filter(group -> group.isNeeded(view) && group.hasSlot(kind.name(), 1))
                .toList();
    MovePlan plan = new MovePlan(view, from, groups, null, false);
    Map<NodeId, VolumeSurvey> surveys = new HashMap<>();
    VolumeSurvey silent = new VolumeSurvey(List.of(), 0, 0, "it is silent");
    view.nodes().keySet().forEach(node -> surveys.put(node, silent));
    swarm.nodes().stream()
        .filter(SimulatedNode::isReachable)
        .forEach(node -> surveys.put(node.id(), disks.survey(node, plan.volumes())));
    List<MovePlan.Entry> entries = plan.entries(surveys, Map.of());
    entries.forEach(entry -> swarm.trace().word("plan: " + entry));
    if (entries.isEmpty() || entries.stream().anyMatch(entry -> entry.part() == null)) {
      return Optional.empty();
    }
    MoveId id = new MoveId(swarm.newId());
    MoveSpec spec =
        new MoveSpec(
            plan.host(from),
            entries.stream().map(MovePlan.Entry::part).toList(),
            drains ? new MoveSpec.Drain("2m", false) : null);
    swarm.users().move(id, new MoveCommand.StartMove(spec), swarm.user());
    return Optional.of(id);
  }

  private void await(String law, Supplier<Optional<?>> lack) {
    for (int rounds = 0; rounds < 60 && (rounds == 0 || lack.get().isPresent()); rounds++) {
      pass(Duration.ofSeconds(20));
    }
    hold(law, lack.get().isEmpty(), lack.get());
  }

  private Optional<?> unfinished() {
    SwarmView view = swarm.view();
    return view.shared().moves().underWay().keySet().stream()
        .flatMap(id -> MoveSteps.of(view, id).stream())
        .map(steps -> steps.move().phase() + " " + steps.next())
        .filter(words -> !words.contains("is away"))
        .findAny();
  }

  @Override
  void peace() {
    strikes = false;
    hosts.makePeace();
    swarm.nodes().forEach(node -> disks.fill(node.id(), false));
    swarm.join(Specs.node("active", Map.of()), Specs.description("spare", 8));
    swarm.nodes().forEach(disks::connect);
    pass(Duration.ofMinutes(3));
    KINDS.forEach(kind -> change(kind, it -> it.image(Images.GOOD).replicas(kind.most()).forced()));
    await(ENDS, () -> unfinished().filter(words -> !words.toString().contains("is being updated")));
    pass(Duration.ofMinutes(5));
    disks.forgetLeavers();
    NodeId from = DataGroup.nodeOf(swarm.view(), "db", 1).orElse(null);
    List<String> before = running();
    boolean isCalm =
        unfinished().isEmpty()
            && swarm.view().services().values().stream()
                .allMatch(it -> it.value().hasNoOpenUpdate());
    Optional<MoveId> move =
        from == null || !isCalm ? Optional.empty() : start(from, true, KINDS.getFirst());
    if (move.isPresent()) {
      await(DRAINS, this::unfinished);
      Move ended = swarm.view().shared().moves().get(move.get()).orElseThrow().value();
      hold(DRAINS, ended.phase() == MovePhase.DONE, ended);
      hold(DRAINS, swarm.view().node(from).orElseThrow().value().isDrained(), from);
      await(DRAINS, () -> before.stream().filter(slot -> !running().contains(slot)).findFirst());
    }
  }

  /** Returns the slots with data that run. */
  private List<String> running() {
    return swarm.view().tasks().values().stream()
        .map(Versioned::value)
        .filter(
            task -> task.isRunning() && !swarm.view().shared().homes().of(task).homes().isEmpty())
        .map(Task::slotName)
        .toList();
  }
}
