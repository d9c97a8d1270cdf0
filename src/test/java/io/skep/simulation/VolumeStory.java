package io.skep.simulation;

import static io.skep.simulation.Laws.hold;
import static io.skep.simulation.VolumeBench.mount;

import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.container.Mount;
import io.skep.model.volume.DetachPolicy;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Users change services with cluster volumes of each access mode, while hosts, leaders and the
 * driver fail. {@link SimulatedStorage} has the laws of the disks.
 */
public final class VolumeStory extends SeededStory {
  static final String KEPT = "a slot keeps its volume of a group";
  static final String RUNS = "in peace, all tasks get their volumes, though one volume is stuck";
  static final String FREED = "volumes that nobody needs leave all nodes, and can be deleted";
  private static final int ACTS = 14;

  /** Services with their mounts, and the most replicas that these allow. */
  private record Kind(String name, int most, Mount... mounts) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("db", 1, mount("data", false), mount("log", false)),
          new Kind("app", 3, mount("files", false)),
          new Kind("helper", 2, mount("files", true)),
          new Kind("shard", 3, mount("group:disks", false)),
          new Kind("writer", 1, mount("feed", false)),
          new Kind("reader", 3, mount("feed", true)));

  private final VolumeBench bench;
  private final Hosts hosts;
  private final Map<String, VolumeSpec> specs = new TreeMap<>();
  private final Map<String, Specs> services = new HashMap<>();
  private final Map<Long, VolumeId> members = new HashMap<>();

  VolumeStory(long seed) {
    this(seed, new VolumeBench(seed, seed % 4 > 0));
  }

  private VolumeStory(long seed, VolumeBench bench) {
    super(seed, bench.swarm);
    this.bench = bench;
    hosts = new Hosts(swarm);
    swarm.listen(this::keepsItsMember);
  }

  public static boolean breaks(String law, long seeds) {
    return breaks(law, seeds, VolumeStory::new);
  }

  private void keepsItsMember(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.recorded().event() instanceof VolumeEvent.VolumeGranted granted
        && granted.grant().name().startsWith("shard.")
        && granted.keeper() != null) {
      VolumeId volume = new VolumeId(logged.id());
      long slot = Long.parseLong(granted.grant().name().substring("shard.".length()));
      VolumeId had = members.get(slot);
      boolean isGone =
          had == null
              || !after.shared().volumes().names().containsValue(had)
              || after.shared().volumes().get(had).orElseThrow().stage() != Volume.Stage.PRESENT;
      hold(KEPT, isGone || had.equals(volume), granted, "had", had);
      members.values().remove(volume);
      members.put(slot, volume);
    }
  }

  @Override
  void trouble() {
    hosts.joinManager();
    for (int more = 1 + chance.below(3); more > 0; more--) {
      hosts.join();
    }
    Map<String, String> trusting = Map.of(DetachPolicy.LABEL, chance.any("0", "5s", "2m"));
    boolean pretends = seed % 8 == 4;
    if (pretends) {
      bench.storage.pretend();
    }
    Map<String, String> labels = pretends ? Map.of() : trusting;
    Map.of(
            "data",
            "single/none",
            "log",
            "multi/none",
            "files",
            "single/all",
            "feed",
            "multi/onewriter",
            "stuck",
            "single/none")
        .forEach((name, mode) -> specs.put(name, VolumeBench.spec(name, mode, null, labels)));
    List.of("d1", "d2", "d3")
        .forEach(name -> specs.put(name, VolumeBench.spec(name, "single/none", "disks", labels)));
    specs.values().forEach(bench::create);
    for (Kind kind : KINDS) {
      services.put(kind.name(), Specs.replicated(kind.name(), kind.most()).image("web:1"));
      change(kind, each -> each.update(update()));
    }
    swarm.run(Duration.ofSeconds(10));
    boolean dark = chance.below(4) > 0;
    if (dark) {
      hosts.darken();
      swarm.troubles().deathAtEvent = Math.min(swarm.troubles().deathAtEvent, 0.03);
      bench.storage.failing(chance.any(0.0, 0.05, 0.3));
    }
    for (int acts = 10 + chance.below(30); acts > 0; acts--) {
      act(chance.below(dark ? ACTS + Hosts.FAULTS : ACTS));
      bench.storage.forgetMounts();
      swarm.run(chance.millis(chance.any(10, 500, 3000, 20_000)));
    }
    if (pretends) {
      // For longer than a trusted driver would wait.
      swarm.nodes().getLast().reachable(false);
      swarm.run(Duration.ofMinutes(3));
    }
  }

  private UpdateConfig update() {
    return new UpdateConfig(
        chance.below(3),
        0,
        chance.any("pause", "rollback", "continue"),
        0,
        0,
        chance.any("start-first", "stop-first"));
  }

  private void act(int act) {
    Kind kind = chance.oneOf(KINDS);
    String volume = chance.oneOf(List.copyOf(specs.keySet()));
    boolean exists = bench.volumes().named(volume).isPresent();
    switch (act) {
      case 0, 1 -> change(kind, it -> it.image(chance.oneOf(Images.SERVICES)).forced());
      case 2 -> change(kind, it -> it.image(chance.oneOf(Images.BAD)));
      case 3 -> change(kind, it -> it.replicas(chance.below(kind.most() + 2)));
      case 4 -> change(kind, it -> it.update(update()));
      case 5 -> change(kind, it -> it.constraints("node.labels.zone!=z" + chance.below(3)));
      case 6 -> bench.remove(kind.name());
      case 7, 8 -> hosts.changeAvailability();
      case 9 -> hosts.relabel();
      case 10 -> hosts.join();
      case 11 -> {
        if (exists) {
          bench.available(volume, chance.any("active", "active", "pause", "drain"));
        }
      }
      case 12 -> {
        if (exists) {
          bench.give(bench.id(volume), new VolumeCommand.RemoveVolume(chance.half()));
        }
        bench.create(specs.get(volume));
      }
      case 13 -> releaseFromHostsThatAreOff();
      default -> hosts.fail(act - ACTS);
    }
  }

  private void change(Kind kind, UnaryOperator<Specs> how) {
    bench.deploy(services.compute(kind.name(), (_, old) -> how.apply(old)).mounting(kind.mounts()));
  }

  private void releaseFromHostsThatAreOff() {
    new TreeMap<>(bench.volumes().all())
        .forEach(
            (id, entry) ->
                entry.value().attachmentsWithAccess().stream()
                    .filter(each -> bench.storage.isOff(each.node()))
                    .forEach(each -> bench.release(id, each.node())));
  }

  /** Lets time pass, in which an operator releases what the driver cannot detach. */
  private void await(String law, Supplier<Optional<Object>> lack) {
    for (int rounds = 0; rounds < 60 && (rounds == 0 || lack.get().isPresent()); rounds++) {
      swarm.run(Duration.ofSeconds(20));
      if (seed % 4 == 0) {
        releaseFromHostsThatAreOff();
      }
    }
    hold(law, lack.get().isEmpty(), lack.get());
  }

  @Override
  void peace() {
    hosts.makePeace();
    hosts.resumePaused(); // Tasks there keep a shared volume, and no further one can join them.
    bench.storage.forgetMounts();
    bench.storage.failing(0);
    swarm.join(Specs.node("active", Map.of()), Specs.description("spare", 8));
    swarm.run(Duration.ofMinutes(1));
    bench.storage.breakDisk("stuck");
    bench.deploy(Specs.replicated("unlucky", 1).image("web:1").mounting(mount("stuck", false)));
    for (VolumeSpec spec : specs.values()) {
      bench.create(spec);
      bench.available(spec.name(), "active");
    }
    for (Kind kind : KINDS) {
      change(kind, it -> it.image(Images.GOOD).replicas(kind.most()).constraints().forced());
    }
    await(RUNS, () -> KINDS.stream().flatMap(kind -> unfinished(kind).stream()).findFirst());
    clear();
  }

  private Optional<Object> unfinished(Kind kind) {
    List<Task> wanted = bench.wanted(kind.name());
    boolean paused =
        bench.service(kind.name()).hasPausedUpdate()
            || !bench.service(kind.name()).spec().image().equals(Images.GOOD);
    if (paused) {
      // A task that loses its node or its volume during an update counts as a failure.
      change(kind, Specs::forced);
    }
    return !paused
            && wanted.size() == kind.most()
            && wanted.stream()
                .allMatch(
                    it ->
                        it.state() == TaskState.RUNNING
                            && it.spec().containerSpec().image().equals(Images.GOOD))
        ? Optional.empty()
        : Optional.of(
            wanted.stream()
                .map(it -> it.slotName() + " " + it.desired() + " " + it.status())
                .toList());
  }

  private void clear() {
    bench.storage.mend();
    List.copyOf(swarm.view().serviceNames().keySet()).stream().sorted().forEach(bench::remove);
    await(
        FREED,
        () ->
            Stream.<Object>concat(
                    bench.volumes().all().values().stream()
                        .flatMap(it -> it.value().attachmentsWithAccess().stream()),
                    bench.storage.disks().stream()
                        .filter(it -> !bench.storage.holders(it).isEmpty()))
                .findFirst());
    specs
        .keySet()
        .forEach(name -> bench.give(bench.id(name), new VolumeCommand.RemoveVolume(false)));
    await(FREED, () -> bench.volumes().names().keySet().stream().<Object>map(it -> it).findFirst());
  }
}
