package io.skep.agent.container;

import io.skep.agent.data.VolumeDisk;
import io.skep.agent.data.VolumeGate;
import io.skep.agent.data.VolumeGate.LostVolume;
import io.skep.agent.data.VolumeGate.Obstacle;
import io.skep.agent.data.VolumeGate.Request;
import io.skep.agent.data.VolumeGate.SecondWriter;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.ProjectLabels;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.Immutable;
import io.skep.model.OneOffNames;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.Program;
import io.skep.model.data.VolumeWriter;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks a task's local volumes with the {@link VolumeGate}, and turns the result into a wait
 * message. The gate holds a container back if a volume has lost its data, or if another instance of
 * the same program writes to it. A one-off task is one of {@code skep run}. Blocks.
 */
public record TaskVolumeCheck(Engine engine, VolumeGate gate, VolumeDisk disk) {
  /** Returns why the task's container must not be created yet; empty if it may be. */
  public Optional<String> beforeCreate(AssignedTask task) {
    try {
      Request request = buildRequest(task);
      Optional<? extends Obstacle> obstacle = gate.beforeCreate(request);
      if (obstacle.isEmpty() && OneOffNames.isOneOff(task.serviceId()) && engine.hasVolumes()) {
        // Check this early, so that the skep run client gets the error before it attaches.
        obstacle = gate.findSecondWriter(request);
      }
      return obstacle.map(it -> waitMessage(task, request, it));
    } catch (IOException e) {
      return Optional.of(unreadableMessage(e));
    }
  }

  /** Runs a step that may start the container, or passes the reason to wait to {@code onWait}. */
  public <T> T start(AssignedTask task, Supplier<T> step, Function<String, T> onWait) {
    try {
      Request request = buildRequest(task);
      if (request.mounts().isEmpty()
          || !engine.hasVolumes()
          || engine.inspect(task.name()).filter(ContainerView::wasStarted).isPresent()) {
        return step.get();
      }
      try {
        return gate.beforeStart(request)
            .map(it -> onWait.apply(waitMessage(task, request, it)))
            .orElseGet(step);
      } finally {
        gate.endStart(request);
      }
    } catch (IOException e) {
      return onWait.apply(unreadableMessage(e));
    }
  }

  private static String unreadableMessage(IOException error) {
    return "waiting for its volumes, which cannot be read: " + error.getMessage();
  }

  private static String waitMessage(AssignedTask task, Request request, Obstacle obstacle) {
    String service = OneOffNames.realServiceName(task.serviceName());
    return switch (obstacle) {
      case LostVolume lost when task.dependencies().localVolumes() == null ->
          TaskStatus.AWAITS_DATA + lost.message() + "; see the label " + DataPolicy.LABEL;
      case LostVolume lost when lost.isKnownToLeader() || OneOffNames.isOneOff(task.serviceId()) ->
          TaskStatus.AWAITS_DATA + lost.message() + "; see skep why " + service;
      case LostVolume lost -> "waiting for the leader to check volume " + lost.volume();
      case SecondWriter it when it.other().isInSameSlot(request.container()) ->
          TaskStatus.NEEDS_RESOURCES;
      case SecondWriter(String volume, VolumeWriter other) ->
          "%s%s to stop, as both would run the same program on volume %s; if that is meant, label the service %s=true"
              .formatted(
                  TaskStatus.VOLUME_BUSY_PREFIX, other.container(), volume, DataPolicy.SHARE_LABEL);
    };
  }

  private Request buildRequest(AssignedTask task) throws IOException {
    ContainerSpec spec = Objects.requireNonNull(task.spec().containerSpec());
    List<ExpectedVolume> leaderRecords = task.dependencies().localVolumes();
    Map<String, Boolean> writableByName = new TreeMap<>();
    try {
      LocalVolumes.readOnly(task.spec()).forEach(name -> writableByName.put(name, false));
      LocalVolumes.writable(task.spec())
          .forEach(source -> writableByName.put(TaskTemplates.expandText(task, source), true));
    } catch (TemplateException e) {
      writableByName.clear(); // The task is rejected when its container is created.
    }
    writableByName.keySet().removeIf(name -> !LocalVolumes.isVolumeName(name));
    List<ExpectedVolume> expected =
        leaderRecords == null
            ? expectedFromHomes(task, spec, !writableByName.isEmpty())
            : leaderRecords;
    expected.stream()
        .map(ExpectedVolume::name)
        .filter(name -> isSlotAnonymousVolume(task, name))
        .forEach(name -> writableByName.put(name, true));
    createDeviceVolumes(task, spec, expected);
    return new Request(
        new VolumeWriter(task.name(), TaskLabels.of(task, spec), Program.of(spec)),
        writableByName,
        expected);
  }

  /** Creates the expected volumes that mount a device, whose files are visible only afterwards. */
  private void createDeviceVolumes(
      AssignedTask task, ContainerSpec spec, List<ExpectedVolume> expected) {
    for (Mount mount : Objects.requireNonNullElse(spec.mounts(), List.<Mount>of())) {
      VolumeOptions options = ProjectLabels.withVolumeLabels(mount, task).volumeOptions();
      // Despite its name, LogDriver is also the type of a volume's driver.
      LogDriver driver = options == null ? null : options.driverConfig();
      Map<String, String> settings = driver == null ? null : driver.options();
      if (options != null
          && settings != null
          && settings.containsKey("device")
          && engine.hasVolumes()
          && LocalVolumes.writable(task.spec()).contains(mount.source())) {
        expected.stream()
            .map(ExpectedVolume::name)
            .filter(name -> name.equals(mount.source()))
            .forEach(
                name ->
                    engine
                        .volumes()
                        .create(name, settings, Immutable.sortedOrEmpty(options.labels())));
      }
    }
  }

  /**
   * Derives the expected volumes if the leader sends no {@code localVolumes}, as before version 5
   * of the storage format. It then sends "homes", the mount sources whose data it believes to be on
   * this host, and which of them are "required" to exist. If one required volume has files, the
   * disk is the same, so the others are not required: they may always have been empty.
   */
  private List<ExpectedVolume> expectedFromHomes(
      AssignedTask task, ContainerSpec spec, boolean hasNamedVolumes) throws IOException {
    Map<String, Boolean> required = new TreeMap<>();
    for (String source : engine.hasVolumes() ? task.dependencies().homes() : List.<String>of()) {
      Stream<String> names =
          !source.equals(AnonymousVolumes.PLACEHOLDER)
              ? Stream.of(source)
                  .filter(it -> hasNamedVolumes && LocalVolumes.writable(task.spec()).contains(it))
                  .map(it -> TaskTemplates.expandText(task, it))
              : Optional.ofNullable(new SlotVolumes(engine).withVolumeNames(task, spec.mounts()))
                  .orElse(List.of())
                  .stream()
                  .map(mount -> String.valueOf(mount.source()))
                  .filter(name -> isSlotAnonymousVolume(task, name));
      names.forEach(name -> required.put(name, task.dependencies().required().contains(source)));
    }
    for (String name : List.copyOf(required.keySet())) {
      if (required.getOrDefault(name, false) && disk.inspect(name).files() != CopyState.EMPTY) {
        required.replaceAll((_, _) -> false);
      }
    }
    List<ExpectedVolume.Service> ownService =
        List.of(
            new ExpectedVolume.Service(
                OneOffNames.realServiceName(task.serviceName()), Program.of(spec)));
    // Arguments: no marker ID; state; services; not pruned; not being moved; may be emptied.
    return required.entrySet().stream()
        .map(
            each ->
                new ExpectedVolume(
                    each.getKey(),
                    "",
                    each.getValue() ? CopyState.MISSING : CopyState.EMPTY,
                    ownService,
                    true,
                    false,
                    false,
                    ExpectedVolume.Sharing.OPEN))
        .toList();
  }

  /** Whether it is an anonymous volume that the slot keeps, or that a label tells it to adopt. */
  private static boolean isSlotAnonymousVolume(AssignedTask task, String volume) {
    String service = task.serviceName();
    return SlotVolumes.keepsAnonymousVolumes(task)
        && ((AnonymousVolumes.isAnonymousVolume(volume, service)
                && volume.startsWith(service + "." + task.slot() + "."))
            || AnonymousVolumes.listedInLabel(task.serviceLabels()).stream()
                .anyMatch(each -> each.slot() == task.slot() && each.volume().equals(volume)));
  }
}
