package io.skep.simulation;

import io.skep.agent.engine.EngineException;
import io.skep.entity.data.DataEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.FoundVolume;
import io.skep.model.data.VolumeFinding;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.orchestrator.data.RecordUpdates;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeCargo;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The disks of all hosts of a story, with the leader's checks of them and their part in moves. */
final class HostDisks implements MoveDisks {
  static final String LAST_COPY = "Skep deletes a copy only if another one exists";

  private static final int INTERVAL_SECONDS = 5;

  /** What a host has of one part of a move. */
  private static final class Staged {
    final Map<String, Set<Long>> copies = new TreeMap<>();
    final Map<String, String> ids = new HashMap<>();
    @Nullable HostDisk source;
    @Nullable Map<String, String> adopted;
    @Nullable Map<String, String> ended;
    long version;
    boolean orphaned;
  }

  private final SimulatedSwarm swarm;
  private final Map<NodeId, HostDisk> disks = new TreeMap<>();
  private final Map<String, Staged> staged = new HashMap<>();

  HostDisks(SimulatedSwarm swarm) {
    this.swarm = swarm;
    SimulatedMoves.equip(swarm, this);
    swarm.equipLeaders(
        leader -> {
          Instant since = swarm.clock().instant();
          swarm.time().after(Duration.ofMillis(500), () -> watch(leader, since, -1, 0));
        });
  }

  HostDisk add(SimulatedNode node) {
    return disks.computeIfAbsent(node.id(), _ -> new HostDisk(node, swarm::newId));
  }

  /** Returns the disks of the hosts that are in the swarm. */
  List<HostDisk> all() {
    return disks.values().stream().filter(disk -> !disk.node.isGone()).toList();
  }

  Optional<HostDisk> reach(NodeId id) {
    return Optional.ofNullable(disks.get(id)).filter(disk -> disk.node.isReachable());
  }

  /** Asks the nodes within a second of an event, and else at intervals. Answers may be lost. */
  private void watch(SimulatedLeader leader, Instant since, long seen, int idleSeconds) {
    if (!leader.isAlive()) {
      return;
    }
    SwarmView view = swarm.view();
    boolean isDue = view.index() != seen || idleSeconds == INTERVAL_SECONDS - 1;
    swarm
        .time()
        .after(
            Duration.ofSeconds(1),
            () -> watch(leader, since, view.index(), isDue ? 0 : idleSeconds + 1));
    if (!isDue) {
      return;
    }
    RecordUpdates.byNode(view)
        .forEach(
            (node, records) ->
                reach(node)
                    .flatMap(
                        disk ->
                            check(
                                disk,
                                new ExpectedVolumes(new LocalData(view))
                                    .forNode(node, records, List.of())))
                    .filter(_ -> !swarm.chance().in(swarm.weather().loss))
                    .ifPresent(
                        findings ->
                            swarm
                                .time()
                                .after(
                                    swarm.chance().millis(swarm.weather().slowest),
                                    () -> {
                                      Instant now = swarm.clock().instant();
                                      for (DataEvent event :
                                          new RecordUpdates(
                                                  new LocalData(swarm.view()), node, since, now)
                                              .eventsFor(records, findings)) {
                                        leader
                                            .commands()
                                            .recordVolumeData(
                                                swarm.newId(),
                                                event,
                                                new Meta(
                                                    now,
                                                    Principal.system("volume-watch"),
                                                    Cause.event(view.index())));
                                      }
                                    })));
  }

  private static Optional<List<VolumeFinding>> check(HostDisk disk, List<ExpectedVolume> expected) {
    disk.expected = expected;
    try {
      return Optional.of(disk.gate.check(expected));
    } catch (EngineException e) {
      return Optional.empty();
    }
  }

  @Override
  public VolumeSurvey survey(SimulatedNode node, List<String> names) {
    HostDisk disk = add(node);
    return new VolumeSurvey(
        names.stream()
            .map(
                name -> {
                  FoundVolume found = disk.inspect(name);
                  return new VolumeSurvey.Volume(
                      name,
                      found.exists(),
                      found.files() == CopyState.EMPTY,
                      100,
                      1,
                      "",
                      node.engine().volumeUsers(name));
                })
            .toList(),
        1_000_000,
        1_000_000,
        "");
  }

  private Staged staged(SimulatedNode node, String move) {
    return staged.computeIfAbsent(node.id() + move, _ -> new Staged());
  }

  private static boolean isUsed(SimulatedNode node, List<String> names) {
    return names.stream()
        .flatMap(name -> node.engine().volumeUsers(name).stream())
        .anyMatch(VolumeSurvey.User::running);
  }

  @Override
  public String copy(SimulatedNode from, SimulatedNode to, VolumeCargo cargo) {
    Staged target = staged(to, cargo.move());
    if (target.adopted != null || target.ended != null || cargo.version() < target.version) {
      return "it is too late";
    }
    if (cargo.last() && isUsed(from, cargo.volumes())) {
      return "a container runs";
    }
    target.version = cargo.version();
    target.source = add(from);
    for (String name : cargo.volumes()) {
      HostDisk.Stored volume = add(from).volumes().get(name);
      String id = target.ids.getOrDefault(name, "");
      if (!target.copies.getOrDefault(name, Set.of()).isEmpty()
          && (volume == null || !(id.isEmpty() || id.equals(volume.id)))) {
        target.orphaned = true;
        return "the volume was removed";
      }
      if (volume != null) {
        target.copies.put(name, Set.copyOf(volume.rows));
        target.ids.put(name, volume.id);
      }
    }
    return "";
  }

  @Override
  public Optional<Map<String, String>> obey(SimulatedNode node, AgentQuestion order) {
    HostDisk disk = add(node);
    Map<String, String> names = new TreeMap<>();
    return switch (order) {
      case AgentQuestion.AdoptVolumes(String move, long _, List<String> volumes) -> {
        Staged part = staged(node, move);
        if (part.ended != null || (part.adopted == null && isUsed(node, volumes))) {
          yield Optional.empty();
        }
        if (part.adopted == null) {
          volumes.forEach(
              name ->
                  disk.setAside(name, "replaced-" + move)
                      .ifPresent(aside -> names.put(name, aside)));
          part.copies.forEach(disk::put);
          part.adopted = names;
        }
        yield Optional.of(part.adopted);
      }
      case AgentQuestion.SetVolumesAside(String move, long _, List<String> volumes, String to) -> {
        Staged part = staged(node, move);
        if (part.ended == null && isUsed(node, volumes)) {
          yield Optional.empty();
        }
        for (String name : part.ended == null ? volumes : List.<String>of()) {
          disk.setAside(name, "moved-" + move).ifPresent(aside -> names.put(name, aside));
          Optional.ofNullable(names.get(name)).ifPresent(_ -> disk.moved(name, to));
        }
        part.ended = Objects.requireNonNullElse(part.ended, names);
        yield Optional.of(part.ended);
      }
      case AgentQuestion.DiscardVolumes(String move, long _, List<String> keep) -> {
        Staged part = staged(node, move);
        if (part.ended == null) {
          part.copies.forEach(
              (name, rows) ->
                  discard(disk, part, name, "abandoned-" + move, keep)
                      .ifPresent(aside -> names.put(name, aside)));
          part.ended = names;
        }
        yield Optional.of(part.ended);
      }
      default -> throw new IllegalArgumentException(order.toString());
    };
  }

  private static Optional<String> discard(
      HostDisk disk, Staged part, String name, String suffix, List<String> keep) {
    Set<Long> rows = part.copies.get(name);
    if (part.adopted != null) {
      return disk.setAside(name, suffix);
    }
    if (!rows.isEmpty() && (part.orphaned || keep.contains(name))) {
      return Optional.of(disk.put(name + "." + suffix, rows));
    }
    Laws.hold(
        LAST_COPY,
        rows.isEmpty() || part.source.inspect(name).files() == CopyState.FILLED,
        name,
        "of a move");
    return Optional.empty();
  }
}
