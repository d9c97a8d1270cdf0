package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.Mount;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.Volumes;
import io.skep.testdata.Seeds;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A simulated swarm with storage, and what users do with cluster volumes in it. */
final class VolumeBench {
  final SimulatedSwarm swarm;
  final SimulatedStorage storage;

  VolumeBench(long seed, boolean attaches) {
    swarm = new SimulatedSwarm(Seeds.generator(seed), Simulate.STEPS);
    storage = new SimulatedStorage(swarm, attaches);
    swarm.equipLeaders(leader -> new SimulatedVolumeCalls(swarm, leader, storage));
    new Administrator(swarm).initialize(Release.CURRENT.format());
  }

  static Mount mount(String source, boolean readOnly) {
    return new Mount("cluster", source, "/" + source, readOnly, null, null, null, null, null, null);
  }

  /** Returns the spec of a volume whose access mode is written as {@code single/none}. */
  static VolumeSpec spec(String name, String mode, String group, Map<String, String> labels) {
    String[] words = mode.split("/");
    AccessMode access =
        new AccessMode(words[0], words[1], new AccessMode.MountVolume(null, List.of()), null);
    return new VolumeSpec(
        name,
        SimulatedStorage.DRIVER,
        Map.of(),
        labels,
        new ClusterVolumeSpec(group, access, null, null, List.of(), "active"));
  }

  CommandResult create(VolumeSpec spec) {
    return give(new VolumeId(swarm.newId()), new VolumeCommand.CreateVolume(spec));
  }

  Volumes volumes() {
    return swarm.view().shared().volumes();
  }

  VolumeId id(String name) {
    return volumes().named(name).orElseThrow();
  }

  Volume volume(String name) {
    return volumes().get(id(name)).orElseThrow();
  }

  CommandResult give(VolumeId id, VolumeCommand command) {
    return swarm.users().volume(id, command, swarm.user()).toCompletableFuture().join();
  }

  void available(String name, String availability) {
    give(
        id(name),
        new VolumeCommand.UpdateVolume(availability, volumes().all().get(id(name)).index()));
  }

  CommandResult release(VolumeId id, NodeId node) {
    long epoch = volumes().get(id).flatMap(it -> it.attachmentOn(node)).orElseThrow().epoch();
    return give(
        id,
        new VolumeCommand.ForceDetach(
            epoch, new VolumeEvent.VolumeReleased(node, "it is off", false)));
  }

  /** Creates the service, or updates that of its name. */
  void deploy(ServiceSpec spec) {
    Optional<ServiceId> known = swarm.view().serviceNamed(spec.name());
    ServiceCommand command =
        known.isEmpty()
            ? new ServiceCommand.CreateService(spec)
            : new ServiceCommand.UpdateService(spec, service(spec.name()).revision());
    swarm
        .users()
        .service(known.orElseGet(() -> new ServiceId(swarm.newId())), command, swarm.user());
  }

  void remove(String service) {
    swarm
        .view()
        .serviceNamed(service)
        .ifPresent(
            id -> swarm.users().service(id, new ServiceCommand.RemoveService(), swarm.user()));
  }

  Service service(String name) {
    return swarm.view().services().get(swarm.view().serviceNamed(name).orElseThrow()).value();
  }

  /** Returns the tasks of a service that should run, by slot. */
  List<Task> wanted(String service) {
    return swarm.view().tasksOf(swarm.view().serviceNamed(service).orElseThrow()).stream()
        .map(id -> swarm.view().tasks().get(id).value())
        .filter(Task::isRunnable)
        .sorted(Comparator.comparingLong(Task::slot).thenComparing(Task::createdAt))
        .toList();
  }

  List<Task> running(String service) {
    return wanted(service).stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }
}
