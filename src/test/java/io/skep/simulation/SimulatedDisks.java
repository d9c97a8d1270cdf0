package io.skep.simulation;

import static io.skep.simulation.Laws.hold;

import io.skep.agent.engine.ContainerView;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeCargo;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The local volumes of all hosts, with the laws of moves. It sees what containers write, and knows
 * from the log alone which copy counts.
 */
final class SimulatedDisks implements MoveDisks {
  static final String ONE_COPY = "a container uses only the copy that counts";
  static final String WHOLE = "the copy that counts has every write";
  static final String KEPT = "a slot starts without its data only if the log says so";

  /** The content of a volume: where it was first written, and how many writes it has. */
  private record Copy(int origin, long writes) {}

  private record Place(NodeId node, String volume) {}

  private record Mounted(String slot, String volume, boolean writes) {}

  /** What a node knows of one part of a move. */
  private static final class Staging {
    final Map<String, Copy> copies = new HashMap<>();
    long version;
    boolean adopted;
    boolean closed;
  }

  private final Map<Place, Copy> volumes = new HashMap<>();
  private final Map<Place, Long> arrivals = new HashMap<>();
  private final Map<Place, Staging> staged = new HashMap<>();
  private final Map<Integer, Long> writes = new HashMap<>();
  private final Map<Integer, NodeId> counts = new HashMap<>();
  private final Map<String, List<Mounted>> mounts = new HashMap<>();
  private final Map<Mounted, Integer> had = new HashMap<>();
  private final Set<String> leavers = new HashSet<>();
  private final Set<NodeId> full = new HashSet<>();

  SimulatedDisks(SimulatedSwarm swarm) {
    swarm.listen((_, after, event) -> happened(after, event));
  }

  /** Watches the containers of a host. */
  void connect(SimulatedNode node) {
    node.install(VolumeDrivers.NONE, () -> write(node));
  }

  void fill(NodeId node, boolean isFull) {
    var _ = isFull ? full.add(node) : full.remove(node);
  }

  private void happened(SwarmView view, LoggedEvent logged) {
    switch (logged.recorded().event()) {
      case TaskEvent.TaskCreated task ->
          mounts.put(
              logged.id(),
              Stream.ofNullable(task.spec().containerSpec().mounts())
                  .flatMap(List::stream)
                  .map(
                      mount ->
                          new Mounted(
                              task.serviceName() + "." + task.slot(),
                              mount.source().replace("{{.Task.Slot}}", "" + task.slot()),
                              !mount.readOnly()))
                  .toList());
      case TaskEvent.TaskAssigned assigned when assigned.leftBehind() != null ->
          leavers.add(view.task(new TaskId(logged.id())).orElseThrow().value().slotName());
      case MoveEvent.DataMoved moved -> moved.volumes().forEach(name -> switched(moved, name));
      default -> {}
    }
  }

  private void switched(MoveEvent.DataMoved moved, String volume) {
    Copy old = volumes.get(new Place(moved.from().id(), volume));
    Copy next = volumes.get(new Place(moved.to().id(), volume));
    if (old != null) {
      hold(WHOLE, old.equals(next), moved, old, next);
      counts.put(old.origin(), moved.to().id());
    }
  }

  private Map<String, List<Mounted>> running(SimulatedNode node) {
    Map<String, List<Mounted>> all = new TreeMap<>();
    for (ContainerView container : node.running()) {
      String task = container.labels().get("com.docker.swarm.task.id");
      all.put(task, mounts.get(task));
    }
    return all;
  }

  /** Lets each running container of a host use its volumes once. */
  void write(SimulatedNode node) {
    running(node).values().stream().flatMap(List::stream).forEach(mount -> use(node.id(), mount));
  }

  private void use(NodeId node, Mounted mount) {
    Place place = new Place(node, mount.volume());
    if (!volumes.containsKey(place) && mount.writes()) {
      volumes.put(place, new Copy(writes.size(), 0));
      counts.put(writes.size(), node);
      writes.put(writes.size(), 0L);
    }
    Copy copy = volumes.get(place);
    if (copy == null) {
      return;
    }
    hold(ONE_COPY, counts.get(copy.origin()).equals(node), mount, "on", node);
    hold(WHOLE, writes.get(copy.origin()) == copy.writes(), mount, copy);
    if (mount.writes()) {
      Integer before = had.put(mount, copy.origin());
      hold(
          KEPT, before == null || before == copy.origin() || leavers.contains(mount.slot()), mount);
      volumes.put(place, new Copy(copy.origin(), writes.merge(copy.origin(), 1L, Long::sum)));
    }
  }

  /** Lets the slots that have left their data be judged anew; no old container may run. */
  void forgetLeavers() {
    leavers.clear();
  }

  @Override
  public VolumeSurvey survey(SimulatedNode node, List<String> names) {
    return new VolumeSurvey(
        names.stream()
            .map(
                name -> {
                  boolean exists = volumes.containsKey(new Place(node.id(), name));
                  return new VolumeSurvey.Volume(
                      name, exists, !exists, 100, 1, "", users(node, name));
                })
            .toList(),
        1_000_000,
        1_000_000,
        "");
  }

  private List<VolumeSurvey.User> users(SimulatedNode node, String volume) {
    List<VolumeSurvey.User> users = new ArrayList<>();
    running(node)
        .forEach(
            (task, mounted) ->
                mounted.stream()
                    .filter(mount -> mount.volume().equals(volume))
                    .forEach(
                        mount ->
                            users.add(new VolumeSurvey.User(task, task, true, mount.writes()))));
    return users;
  }

  private boolean isUsed(SimulatedNode node, List<String> names) {
    return names.stream().anyMatch(name -> !users(node, name).isEmpty());
  }

  /** Returns what a node has staged, unless a later order has come before this one. */
  private Optional<Staging> staging(SimulatedNode node, String move, long version) {
    Staging staging = staged.computeIfAbsent(new Place(node.id(), move), _ -> new Staging());
    staging.version = Math.max(staging.version, version);
    return Optional.of(staging).filter(it -> it.version == version);
  }

  /** Copies at one moment; returns the error. It does not look for writers, as a node does. */
  @Override
  public String copy(SimulatedNode from, SimulatedNode to, VolumeCargo cargo) {
    Staging staging = staging(to, cargo.move(), cargo.version()).orElse(null);
    if (staging == null || staging.closed || full.contains(to.id())) {
      return staging == null || staging.closed ? "it is too late" : "no space left";
    }
    for (String name : cargo.volumes()) {
      staging.copies.compute(name, (_, _) -> volumes.get(new Place(from.id(), name)));
    }
    return "";
  }

  @Override
  public Optional<Map<String, String>> obey(SimulatedNode node, AgentQuestion order) {
    return obeys(node, order) ? Optional.of(Map.of()) : Optional.empty();
  }

  private boolean obeys(SimulatedNode node, AgentQuestion order) {
    return !full.contains(node.id())
        && switch (order) {
          case AgentQuestion.AdoptVolumes(String move, long version, List<String> names) ->
              staging(node, move, version)
                  .filter(staging -> staging.adopted || !isUsed(node, names))
                  .map(staging -> adopt(node.id(), staging, names))
                  .orElse(false);
          case AgentQuestion.SetVolumesAside(
                  String _,
                  long version,
                  List<String> names,
                  String _) -> {
            names.stream()
                .map(name -> new Place(node.id(), name))
                .filter(place -> arrivals.getOrDefault(place, 0L) < version)
                .forEach(
                    place -> {
                      volumes.remove(place);
                      arrivals.put(place, version);
                    });
            yield true;
          }
          case AgentQuestion.DiscardVolumes(String move, long version, var _) -> {
            staging(node, move, version).ifPresent(staging -> discard(node.id(), staging));
            yield true;
          }
          default -> throw new IllegalArgumentException(order.toString());
        };
  }

  private boolean adopt(NodeId node, Staging staging, List<String> names) {
    if (!staging.adopted) {
      for (String name : names) {
        volumes.compute(new Place(node, name), (_, _) -> staging.copies.get(name));
        arrivals.put(new Place(node, name), staging.version);
      }
    }
    staging.adopted = true;
    staging.closed = true;
    return true;
  }

  private void discard(NodeId node, Staging staging) {
    if (staging.adopted) {
      staging.copies.keySet().forEach(name -> volumes.remove(new Place(node, name)));
    }
    staging.copies.clear();
    staging.closed = true;
  }
}
