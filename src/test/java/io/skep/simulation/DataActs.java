package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveSpec;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.data.CopyState;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.orchestrator.data.CopyRemoval;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.MovePlan;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands of {@code skep data} in a {@link CarelessStory}. */
record DataActs(SimulatedSwarm swarm, HostDisks disks, DataLedger ledger, List<HostDisk> hosts) {
  private Map<NodeId, VolumeSurvey> surveys(List<String> volumes) {
    Map<NodeId, VolumeSurvey> surveys = new HashMap<>();
    hosts.stream()
        .filter(host -> host.node.isReachable())
        .forEach(host -> surveys.put(host.node.id(), disks.survey(host.node, volumes)));
    return surveys;
  }

  void move(String service) {
    SwarmView view = swarm.view();
    NodeId from =
        DataGroup.nodeOf(view, service, 1).filter(id -> disks.reach(id).isPresent()).orElse(null);
    if (from != null) {
      MovePlan plan =
          new MovePlan(
              view,
              from,
              DataGroup.on(view, from).stream()
                  .filter(it -> it.isNeeded(view) && it.hasSlot(service, 1))
                  .toList(),
              null,
              false);
      List<MoveSpec.Part> parts =
          plan.entries(surveys(plan.volumes()), Map.of()).stream()
              .flatMap(it -> Stream.ofNullable(it.part()))
              .toList();
      if (!parts.isEmpty()) {
        swarm
            .users()
            .move(
                new MoveId(swarm.newId()),
                new MoveCommand.StartMove(new MoveSpec(plan.host(from), parts, null)),
                swarm.user());
      }
    }
  }

  /** Carries out a plan as the API does. */
  void repair(String service, Function<DataRepairs, DataRepairs.Plan> planner) {
    LocalData data = new LocalData(swarm.view());
    for (DataEvent planned :
        data.service(service)
            .map(it -> planner.apply(new DataRepairs(data, it)).events())
            .orElse(List.of())) {
      Optional<DataEvent> event =
          planned instanceof DataEvent.SlotsReturned it ? restored(it) : Optional.of(planned);
      if (event.isPresent()
          && swarm
                  .users()
                  .recordVolumeData(swarm.newId(), event.get(), swarm.user())
                  .toCompletableFuture()
                  .getNow(null)
              instanceof CommandResult.Done) {
        ledger.asked(event.get());
      }
    }
  }

  private Optional<DataEvent> restored(DataEvent.SlotsReturned event) {
    HostDisk host = disks.reach(event.host().id()).orElse(null);
    DataEvent.Returned it = event.volumes().getFirst();
    if (host == null || host.inspect(it.copy()).files() == CopyState.EMPTY) {
      return Optional.empty();
    }
    if (it.copy().equals(it.volume())) {
      return Optional.of(event);
    }
    if (host.node.engine().volumeUsers(it.volume()).stream().anyMatch(VolumeSurvey.User::running)) {
      return Optional.empty();
    }
    Optional<String> aside = host.setAside(it.volume(), "replaced-" + swarm.newId());
    host.put(it.volume(), host.volumes().remove(it.copy()).rows);
    return Optional.of(
        new DataEvent.SlotsReturned(
            event.host(),
            event.volumes(),
            aside.map(name -> Map.of(it.volume(), name)).orElse(Map.of())));
  }

  void removeOldCopies() {
    LocalData data = new LocalData(swarm.view());
    Map<NodeId, VolumeSurvey> surveys =
        surveys(data.all().stream().map(VolumeRecord::name).distinct().toList());
    for (CopyRemoval removal : CopyRemoval.candidates(data, "")) {
      VolumeRecord copy = removal.copy();
      HostDisk host = disks.reach(data.currentNode(copy.host())).orElse(null);
      if (removal.reasonToKeep(surveys).isEmpty()
          && !removal.isUnreachable()
          && host != null
          && host.node.engine().volumeUsers(copy.name()).stream()
              .noneMatch(VolumeSurvey.User::running)) {
        HostDisk.Stored removed = host.volumes().remove(copy.name());
        Laws.hold(
            HostDisks.LAST_COPY,
            removed == null
                || hosts.stream()
                    .anyMatch(it -> it.inspect(copy.mountedName()).files() == CopyState.FILLED),
            copy);
        Optional.ofNullable(removed).ifPresent(it -> ledger.pruned(it.rows));
      }
    }
  }
}
