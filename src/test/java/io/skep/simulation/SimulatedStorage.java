package io.skep.simulation;

import static io.skep.simulation.Laws.hold;

import io.skep.agent.engine.ContainerView;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.Attachment;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.VolumeDriver;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.TaskVolume;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.protocol.VolumeHandle;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Disks that all hosts can reach, and their driver. It protects nobody: what a real one might
 * refuse breaks a law here.
 */
final class SimulatedStorage {
  static final String DRIVER = "store";
  static final String ONE_NODE = "a volume for one node is never attached to two";
  static final String ONE_WRITER = "containers share a volume only as its access mode allows";
  static final String ORDER = "a volume is taken from nobody who uses it";
  static final String MOUNTED = "a container starts only on its mounted volume";

  private static final class Disk {
    final AccessMode mode;
    final Set<NodeId> attached = new HashSet<>();
    final Set<NodeId> mounted = new HashSet<>();
    final Set<NodeId> writable = new HashSet<>();

    /** Hosts whose mount is dead, as the disk was detached under it. */
    final Set<NodeId> fenced = new HashSet<>();

    Disk(AccessMode mode) {
      this.mode = mode;
    }
  }

  private record Use(NodeId host, String container, boolean writes) {}

  private final SimulatedSwarm swarm;
  private final boolean attaches;
  private final Map<String, Disk> disks = new TreeMap<>();
  private final Map<NodeId, SimulatedNode> hosts = new LinkedHashMap<>();

  /** By the name of a container, whether it writes to each of its disks. */
  private final Map<String, Map<String, Boolean>> needs = new HashMap<>();

  private final Set<String> started = new HashSet<>();
  private final Set<String> broken = new HashSet<>();
  private final Set<NodeId> brokenHosts = new HashSet<>();
  private boolean pretends;
  private double failures;
  private int calls;

  /** Creates one whose driver can cut a node off from a disk, or one that only mounts. */
  SimulatedStorage(SimulatedSwarm swarm, boolean attaches) {
    this.swarm = swarm;
    this.attaches = attaches;
    swarm.equipHosts(this);
    swarm.listen(this::note);
  }

  private void note(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.recorded().event() instanceof TaskEvent.TaskAssigned) {
      TaskId id = new TaskId(logged.id());
      Task task = after.tasks().get(id).value();
      Map<String, Boolean> own = new TreeMap<>();
      for (TaskVolume each : task.volumes()) {
        // The scheduler may have chosen a volume that was removed a moment later.
        after
            .shared()
            .volumes()
            .get(each.id())
            .ifPresent(it -> own.put(it.name(), task.writesTo(each.id())));
      }
      needs.put(task.name(id), own);
    }
  }

  NodeDescription describe(NodeId node, NodeDescription plain) {
    return plain.withDrivers(List.of(new CsiInfo(DRIVER, node.value(), 0, null)));
  }

  void connect(SimulatedNode node) {
    hosts.put(node.id(), node);
    node.install(drivers(node.id()), this::check);
  }

  /** Lets a driver that only mounts answer as one that attaches and detaches. */
  void pretend() {
    pretends = true;
  }

  /** Sets the probability that a call fails, before or after it has had its effect. */
  void failing(double probability) {
    failures = probability;
  }

  /** Lets all calls for a disk fail. */
  void breakDisk(String name) {
    broken.add(name);
  }

  /** Lets all mounts on a host fail. */
  void breakHost(NodeId host) {
    brokenHosts.add(host);
  }

  /** Returns how often the driver was called. */
  int calls() {
    return calls;
  }

  void mend() {
    broken.clear();
  }

  Set<String> disks() {
    return disks.keySet();
  }

  boolean isOff(NodeId host) {
    return hosts.get(host).isOff() || hosts.get(host).isGone();
  }

  /** Returns the hosts that have a disk attached, or mounted while they are on. */
  Set<NodeId> holders(String name) {
    Disk disk = disk(name);
    return Stream.concat(disk.attached.stream(), disk.mounted.stream()).collect(Collectors.toSet());
  }

  /** A host that is off has lost its mounts. */
  void forgetMounts() {
    for (Disk disk : disks.values()) {
      disk.mounted.removeIf(this::isOff);
      disk.fenced.removeIf(this::isOff);
      disk.writable.removeIf(this::isOff);
    }
  }

  private Disk disk(String name) {
    forgetMounts();
    Disk disk = disks.get(name);
    if (disk == null) {
      throw new DriverException("no disk " + name);
    }
    return disk;
  }

  private List<Use> uses(String disk) {
    return usesByDisk().getOrDefault(disk, List.of());
  }

  private Map<String, List<Use>> usesByDisk() {
    Map<String, List<Use>> all = new HashMap<>();
    for (SimulatedNode host : hosts.values()) {
      for (ContainerView container : host.isGone() ? List.<ContainerView>of() : host.running()) {
        needs
            .getOrDefault(container.name(), Map.of())
            .forEach(
                (disk, writes) ->
                    all.computeIfAbsent(disk, _ -> new ArrayList<>())
                        .add(new Use(host.id(), container.name(), writes)));
      }
    }
    return all;
  }

  private void check() {
    Map<String, List<Use>> all = usesByDisk();
    disks.forEach(
        (name, disk) -> {
          List<Use> uses = all.getOrDefault(name, List.of());
          for (Use use : uses) {
            boolean isNew = started.add(name + " " + use.container());
            hold(MOUNTED, !isNew || disk.mounted.contains(use.host()), name, use);
          }
          List<Use> alive = uses.stream().filter(use -> !disk.fenced.contains(use.host())).toList();
          long writers = alive.stream().filter(Use::writes).count();
          boolean allowed =
              switch (disk.mode.sharing()) {
                case "none" -> alive.size() <= 1;
                case "readonly" -> writers == 0;
                case "onewriter" -> writers <= 1;
                default -> true;
              };
          hold(ONE_WRITER, allowed, name, alive);
        });
  }

  /** Returns the driver on a host; null stands for the leader. */
  VolumeDrivers drivers(@Nullable NodeId host) {
    return new VolumeDrivers() {
      @Override
      public List<String> names() {
        return List.of(DRIVER);
      }

      @Override
      public VolumeDriver open(String name, long deadline) {
        return new Driver(host);
      }
    };
  }

  private record Folder(String path) implements VolumeDriver.Mounted {
    @Override
    public boolean isDevice() {
      return false;
    }

    @Override
    public boolean isStillMounted() {
      return true;
    }
  }

  private final class Driver implements VolumeDriver {
    private final NodeId host;

    Driver(NodeId host) {
      this.host = host;
    }

    private <T> T call(String disk, Supplier<T> effect) {
      calls++;
      if (broken.contains(disk) || swarm.chance().in(failures)) {
        throw new DriverException("request " + swarm.newId() + "0 for " + disk + " was refused");
      }
      T result = effect.get();
      if (swarm.chance().in(failures)) {
        throw new DriverException("no answer in time");
      }
      return result;
    }

    private <T> T call(VolumeHandle volume, Function<Disk, T> effect) {
      return call(volume.info().volumeId(), () -> effect.apply(disk(volume.info().volumeId())));
    }

    @Override
    public CsiInfo describe() {
      return new CsiInfo(DRIVER, host.value(), 0, null);
    }

    @Override
    public Created create(VolumeSpec spec, Map<String, String> secrets) {
      call(spec.name(), () -> disks.computeIfAbsent(spec.name(), _ -> new Disk(spec.mode())));
      return new Created(new VolumeInfo(0, Map.of(), spec.name(), List.of()), attaches || pretends);
    }

    @Override
    public void delete(VolumeHandle volume) {
      String name = volume.info().volumeId();
      if (disks.containsKey(name)) {
        call(
            volume,
            disk -> {
              hold(ORDER, disk.attached.isEmpty(), "deleted while attached:", name);
              return disks.remove(name);
            });
      }
    }

    @Override
    public Map<String, String> attach(VolumeHandle volume, String node) {
      call(volume, disk -> attaches && onOne(disk, disk.attached, new NodeId(node)));
      return pretends ? Map.of("device", "/dev/none") : Map.of();
    }

    private boolean onOne(Disk disk, Set<NodeId> nodes, NodeId node) {
      nodes.add(node);
      boolean single = disk.mode.scope().equals("single") || disk.mode.sharing().equals("none");
      hold(ONE_NODE, !single || nodes.size() == 1, disk.mode, nodes);
      return true;
    }

    @Override
    public boolean detach(VolumeHandle volume, String id) {
      NodeId node = new NodeId(id);
      call(
          volume,
          disk -> {
            if (disk.attached.remove(node) && disk.mounted.contains(node)) {
              boolean released =
                  swarm
                      .view()
                      .shared()
                      .volumes()
                      .get(volume.id())
                      .flatMap(it -> it.attachmentOn(node))
                      .filter(it -> it.phase().compareTo(Attachment.Phase.FENCING) >= 0)
                      .isPresent();
              hold(ORDER, released, "detached while mounted:", volume.info(), node);
              disk.fenced.add(node);
            }
            return true;
          });
      return attaches || pretends;
    }

    @Override
    public Mounted mount(VolumeHandle volume, boolean writes) {
      return call(
          volume,
          disk -> {
            if (brokenHosts.contains(host) || (attaches && !disk.attached.contains(host))) {
              throw new DriverException("the device is not there");
            }
            hold(MOUNTED, !disk.fenced.contains(host), "a dead mount is used again on", host);
            var _ = attaches ? disk.mounted.add(host) : onOne(disk, disk.mounted, host);
            if (writes && disk.mode.sharing().equals("onewriter")) {
              disk.writable.add(host);
              hold(
                  ONE_WRITER,
                  disk.writable.stream().filter(it -> !disk.fenced.contains(it)).count() == 1,
                  "writable on",
                  disk.writable);
            }
            return new Folder("/disks/" + volume.info().volumeId());
          });
    }

    @Override
    public void unmountWriter(VolumeHandle volume) {
      call(volume, disk -> disk.writable.remove(host));
    }

    @Override
    public void unmount(VolumeHandle volume) {
      String name = volume.info().volumeId();
      if (disks.containsKey(name)) {
        call(
            volume,
            disk -> {
              boolean used = uses(name).stream().anyMatch(use -> use.host().equals(host));
              hold(ORDER, !used, "unmounted under a container:", name, host);
              disk.fenced.remove(host);
              disk.writable.remove(host);
              return disk.mounted.remove(host);
            });
      }
    }

    @Override
    public void close() {}
  }
}
