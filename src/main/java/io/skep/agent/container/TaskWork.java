package io.skep.agent.container;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.ListeningPorts;
import io.skep.agent.store.StoredTask;
import io.skep.agent.store.TaskStore;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.Ending;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The steps that create, start, inspect, stop and remove a task's container on the Docker Engine.
 * Each step blocks, and first checks the current state. So it can be interrupted and repeated
 * without creating or starting a container twice. A task from a Compose file keeps running when its
 * health check fails. Throws {@link EngineException} only if a retry may help.
 */
public final class TaskWork {
  public static final Duration DEFAULT_STOP_GRACE = Duration.ofSeconds(10);

  static final String START_FAILED_PREFIX = "starting container failed: ";

  /** How long to wait for a container to accept connections before it counts as running anyway. */
  private static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(2);

  private final Engine engine;
  private final ContainerNetworks networks;
  private final TaskStatuses taskStatuses;
  private final PayloadFiles files; // the files of the tasks' secrets and configs
  private final TaskSockets sockets; // each task's own socket of the Docker API
  private final VolumeContainers volumes; // creates containers with cluster volumes
  private final TaskRemarks remarks = new TaskRemarks(); // notes for status messages

  public TaskWork(
      Engine engine,
      ContainerNetworks networks,
      InstantSource clock,
      PayloadFiles files,
      TaskSockets sockets,
      NodeVolumes volumes) {
    this.volumes = new VolumeContainers(engine, volumes);
    this.engine = engine;
    this.networks = networks;
    this.files = files;
    this.sockets = sockets;
    this.taskStatuses = new TaskStatuses(clock);
  }

  public TaskStatuses statuses() {
    return taskStatuses;
  }

  public boolean needsPull(AssignedTask task) {
    return new TaskImage(engine, task).needsPull() && engine.inspect(task.name()).isEmpty();
  }

  /** For an unresponsive registry: returns whether the node has the image, and records its use. */
  public boolean fallBackToCachedImage(AssignedTask task) {
    boolean isCached = engine.hasImage(image(task));
    if (isCached) {
      remarks.recordCachedImage(task.id(), "did not answer");
    }
    return isCached;
  }

  /** Remembers a refused login for the status message, in case the node's cached image is used. */
  public void onPullFailed(AssignedTask task, String error) {
    if (PullFailure.ofEngineError(error) == PullFailure.LOGIN_REFUSED) {
      remarks.recordCachedImage(task.id(), "refused the login");
    }
  }

  private String messageSuffix(AssignedTask task) {
    return UnsupportedFeatures.messageSuffix(task, networks.unavailableReason())
        + remarks.messageSuffix(task.id());
  }

  /**
   * Creates the container. With cluster volumes that is left to {@link #start}, because the
   * previous task may still be using them.
   */
  public StepResult create(AssignedTask task) {
    if (task.dependencies().volumes().isEmpty() || SecretDriverStatus.failure(task).isPresent()) {
      return create(task, UnaryOperator.identity());
    }
    if (OneOffNames.isOneOff(task.serviceId())) {
      // The client of "skep run" attaches before the start, so wait for the volumes here.
      return volumes.create(task, customizer -> create(task, customizer), created -> created);
    }
    return StepResult.of(
        engine.hasImage(image(task))
            ? taskStatuses.prepared("", messageSuffix(task))
            : taskStatuses.rejected("preparing", "No such image: " + image(task)));
  }

  private StepResult create(AssignedTask task, UnaryOperator<ContainerRequest> customizer) {
    Optional<String> problem = SecretDriverStatus.failure(task).or(() -> networkProblem(task));
    if (problem.isPresent()) {
      return StepResult.of(taskStatuses.rejected("preparing", problem.get()));
    }
    String containerId;
    try {
      ContainerRequest request =
          customizer.apply(new ContainerRequests(engine, files, sockets).build(task));
      containerId =
          engine.create(
              networks.unavailableReason().isPresent() ? request.withoutOverlays() : request);
    } catch (TemplateException e) {
      files.delete(task);
      return StepResult.of(taskStatuses.rejected("preparing", e.message()));
    } catch (EngineException e) {
      throwIfTemporary(e);
      files.delete(task);
      return StepResult.of(taskStatuses.rejected("preparing", e.message()));
    }
    return StepResult.of(taskStatuses.prepared(containerId, messageSuffix(task)));
  }

  /** Returns why one of the task's overlay networks is unsupported while others are supported. */
  private Optional<String> networkProblem(AssignedTask task) {
    return networks.unavailableReason().isPresent()
        ? Optional.empty()
        : task.dependencies().overlays().stream()
            .flatMap(overlay -> networks.unsupportedReason(overlay.network()).stream())
            .findFirst();
  }

  /** Returns the tasks with a container whose secrets and configs (payloads) a reboot erased. */
  public List<TaskId> tasksMissingPayloads(TaskStore.Contents contents) {
    return contents.tasks().stream()
        .filter(stored -> TaskRecord.of(stored).hasContainer())
        .map(StoredTask::task)
        .filter(files::areMissing)
        .map(AssignedTask::id)
        .toList();
  }

  /** Writes the files of secrets and configs again for an existing container. */
  public List<Mount> restorePayloads(AssignedTask task) {
    return files.write(task, TaskTemplates.expandSpec(task, spec(task)), engine::confinement);
  }

  /** Starts the container unless it was started before, and returns its state. */
  public StepResult start(AssignedTask task, TaskStatus lastStatus) {
    if (lastStatus.hasStartedContainer()) {
      Optional<ContainerView> found = engine.inspect(task.name());
      return found
          .filter(it -> it.phase() == Phase.ENDED)
          .flatMap(it -> stoppedByUser(task, lastStatus, it))
          .orElseGet(() -> afterStart(task, found));
    }
    new ReusedContainer(engine, task)
        .tryReuse()
        .ifPresent(reason -> remarks.recordNotReused(task.id(), reason));
    Optional<ContainerView> found = engine.inspect(task.name());
    return task.dependencies().volumes().isEmpty()
            || lastStatus.hasContainerId()
            || found.filter(ContainerView::wasStarted).isPresent()
        ? start(task, found)
        : startWithVolumes(task);
  }

  private StepResult startWithVolumes(AssignedTask task) {
    if (SecretDriverStatus.failure(task).isPresent()) {
      return create(task);
    }
    if (SecretDriverStatus.arePending(task)) {
      return StepResult.UNCHANGED.waitingFor(WaitMessages.SECRET_DRIVERS);
    }
    return volumes.create(
        task,
        customizer -> create(task, customizer),
        _ -> start(task, engine.inspect(task.name())));
  }

  private StepResult start(AssignedTask task, Optional<ContainerView> inspected) {
    Optional<ContainerView> found = inspected;
    if (found.isPresent() && !found.get().wasStarted()) {
      if (SecretDriverStatus.arePending(task) && files.areMissing(task)) {
        return StepResult.UNCHANGED.waitingFor(WaitMessages.SECRET_DRIVERS);
      }
      boolean usesOverlay = usesOverlay(task);
      if (usesOverlay) {
        networks.prepareForTask();
      }
      try {
        // Reopens the task's API socket, as the host may have restarted since the create step.
        sockets.mounts(task, TaskTemplates.expandSpec(task, spec(task)));
        // A reused container still mounts the directories of the task that created it.
        ReusedContainer.originalTaskId(found.get())
            .ifPresent(
                originalTaskId -> {
                  sockets.linkForReuse(task, originalTaskId);
                  files.linkForReuse(task, originalTaskId);
                });
        Optional<String> failure = SecretDriverStatus.failure(task);
        if (failure.isPresent() && files.areMissing(task)) {
          throw EngineException.refused(failure.get());
        }
        if (files.areMissing(task) && engine.confinement().selinux()) {
          // With SELinux labelling, the engine would mount empty directories for the missing files.
          throw EngineException.refused(
              "its secrets and configs were lost when the host restarted");
        }
        if (usesOverlay) {
          networks.beforeStart(task.name());
        }
        engine.start(task.name());
      } catch (EngineException e) {
        throwIfTemporary(e);
        return StepResult.of(
            taskStatuses.failed(
                "starting", START_FAILED_PREFIX + e.message(), engine.inspect(task.name())));
      }
      if (usesOverlay) {
        networks.awaitApplied();
      }
      found = engine.inspect(task.name());
    }
    return afterStart(task, found);
  }

  private StepResult afterStart(AssignedTask task, Optional<ContainerView> found) {
    if (found.isEmpty()) {
      return containerMissing(task, "starting");
    }
    ContainerView container = found.get();
    return switch (container.phase()) {
      case CREATED, RUNNING -> whileStarting(task, container);
      case ENDED -> endedWhileStarting(task, container);
    };
  }

  public static boolean usesOverlay(AssignedTask task) {
    return !task.dependencies().overlays().isEmpty()
        || !ContainerRequest.ingressPorts(task).isEmpty();
  }

  private TaskStatus runningStatus(AssignedTask task, ContainerView container) {
    return new RemoteVolumes(engine)
        .addVolumesTo(taskStatuses.running(container, messageSuffix(task)), task);
  }

  private StepResult whileStarting(AssignedTask task, ContainerView container) {
    if (new SharedContainers(engine).hasLostNamespace(task, container)) {
      return StepResult.UNHEALTHY;
    }
    return switch (container.health()) {
      case NONE -> {
        awaitListening(task, container);
        yield StepResult.of(runningStatus(task, container));
      }
      case HEALTHY -> StepResult.of(runningStatus(task, container));
      case STARTING -> {
        String message = "starting" + WaitMessages.ignoredStartInterval(task, container);
        yield StepResult.of(
                new RemoteVolumes(engine)
                    .addVolumesTo(taskStatuses.starting(message, container), task))
            .waitingFor(WaitMessages.healthCheck(task, container));
      }
      case UNHEALTHY ->
          ComposeService.hasComposeBehaviour(task.spec())
              ? failingHealthCheck(
                  new RemoteVolumes(engine)
                      .addVolumesTo(taskStatuses.starting("starting", container), task))
              : StepResult.UNHEALTHY;
    };
  }

  /**
   * Waits until a task without a health check accepts connections on its published ports. As soon
   * as it is reported as running, it gets traffic, and an update stops its predecessor.
   */
  private void awaitListening(AssignedTask task, ContainerView container) {
    Set<Integer> ports = new HashSet<>();
    for (PortConfig port : ContainerRequest.ingressPorts(task)) {
      if (port.protocol() == null || port.protocol().equals("tcp")) {
        ports.add((int) port.targetPort());
      }
    }
    if (!ports.isEmpty() && networks.unavailableReason().isEmpty()) {
      try {
        ListeningPorts.await(container.pid(), ports, LISTEN_TIMEOUT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("interrupted while a container starts", e);
      }
    }
  }

  private StepResult endedWhileStarting(AssignedTask task, ContainerView container) {
    if (container.health() != Health.NONE && container.exitCode() != 0) {
      return StepResult.of(finalStatus(container, "starting"));
    }
    // The container did run, if only briefly. Report RUNNING too, so that no state is skipped.
    return StepResult.of(runningStatus(task, container), finalStatus(container, "started"));
  }

  /** Inspects a container that was running, and returns any change since {@code lastStatus}. */
  public StepResult inspect(AssignedTask task, TaskStatus lastStatus) {
    Optional<ContainerView> found = engine.inspect(task.name());
    if (found.isEmpty()) {
      return containerMissing(task, "started");
    }
    ContainerView container = found.get();
    if (container.phase() != Phase.RUNNING) {
      return stoppedByUser(task, lastStatus, container)
          .orElseGet(() -> StepResult.of(finalStatus(container, "started")));
    }
    if (new SharedContainers(engine).hasLostNamespace(task, container)) {
      return StepResult.UNHEALTHY;
    }
    boolean toleratesUnhealthy = ComposeService.hasComposeBehaviour(task.spec());
    return switch (container.health()) {
      case UNHEALTHY ->
          toleratesUnhealthy
              ? failingHealthCheck(runningStatus(task, container))
              : StepResult.UNHEALTHY;
      case HEALTHY ->
          toleratesUnhealthy ? StepResult.of(runningStatus(task, container)) : StepResult.UNCHANGED;
      case NONE, STARTING ->
          toleratesUnhealthy && container.pid() != lastStatus.pid()
              ? StepResult.of(runningStatus(task, container))
              : StepResult.UNCHANGED;
    };
  }

  /** Returns the result if a user stopped or restarted the container and the task continues. */
  private Optional<StepResult> stoppedByUser(
      AssignedTask task, TaskStatus lastStatus, ContainerView ended) {
    return switch (UserStop.of(engine, task, lastStatus, ended)) {
      case NONE -> Optional.empty();
      case RESTARTED -> Optional.of(StepResult.UNCHANGED);
      case STOPPED -> {
        TaskStatus status =
            lastStatus.state() == TaskState.RUNNING
                ? runningStatus(task, ended)
                : new RemoteVolumes(engine)
                    .addVolumesTo(taskStatuses.starting("starting", ended), task);
        yield Optional.of(
            StepResult.of(taskStatuses.waiting(status, TaskStatus.STOPPED_BY_USER))
                .waitingFor(TaskStatus.STOPPED_BY_USER));
      }
    };
  }

  private StepResult failingHealthCheck(TaskStatus status) {
    return StepResult.of(taskStatuses.waiting(status, TaskStatus.HEALTH_CHECK_FAILS));
  }

  private StepResult containerMissing(AssignedTask task, String message) {
    files.delete(task);
    return StepResult.of(
        taskStatuses
            .failed(message, "No such container: " + task.name(), Optional.empty())
            .withEnding(Ending.of(Ending.Kind.REMOVED)));
  }

  /** Stops a container that is unhealthy, or has lost a namespace that it shares with another. */
  public StepResult stopUnhealthy(AssignedTask task, TaskStatus lastStatus) {
    Optional<ContainerView> found = engine.inspect(task.name());
    boolean lostNamespace =
        found.filter(it -> new SharedContainers(engine).hasLostNamespace(task, it)).isPresent();
    if (found.isPresent() && found.get().phase() == Phase.RUNNING) {
      if (lastStatus.isUnhealthy()) {
        // Lets the clients switch to the service's other tasks.
        networks.awaitFailover(task.id().value(), stopGracePeriod(task));
      }
      stopOrKill(task, found.get().id());
      found = engine.inspect(task.name());
    }
    if (lostNamespace) {
      return StepResult.of(
          taskStatuses.failed(
              TaskStatus.INTERRUPTED, "the container whose namespace it shares has ended", found));
    }
    long code = found.map(ContainerView::exitCode).orElse(0L);
    String error =
        code == 0 ? TaskStatus.UNHEALTHY : TaskStatuses.exitMessage(code, TaskStatus.UNHEALTHY);
    return StepResult.of(
        taskStatuses
            .failed(lastStatus.message(), error, found)
            .withEnding(Ending.of(Ending.Kind.UNHEALTHY)));
  }

  /** Returns the final status. A container stopped externally has failed, even with exit code 0. */
  private TaskStatus finalStatus(ContainerView container, String message) {
    Ending ending = new ExitCauses(engine).find(container.id()).orElse(null);
    if (ending != null && ending.hasExternalCause()) {
      return taskStatuses.interrupted(container).withEnding(ending);
    }
    return container.exitCode() == 0
        ? taskStatuses.complete(container)
        : taskStatuses
            .failed(
                message,
                TaskStatuses.exitMessage(container.exitCode(), container.error()),
                Optional.of(container))
            .withEnding(ending);
  }

  public StepResult shutDown(AssignedTask task) {
    Optional<ContainerView> found = engine.inspect(task.name());
    if (found.isPresent() && found.get().phase() == Phase.RUNNING) {
      if (usesOverlay(task)) {
        networks.drain(task.id().value(), found.get().pid(), stopGracePeriod(task));
      }
      stopOrKill(task, found.get().id());
      found = engine.inspect(task.name());
    }
    if (found.isEmpty()) {
      files.delete(task);
    }
    return StepResult.of(taskStatuses.shutdown(found));
  }

  private void stopOrKill(AssignedTask task, String container) {
    try {
      engine.stop(container, stopGracePeriod(task));
    } catch (EngineException e) {
      throwIfTemporary(e);
      engine.kill(container);
    }
  }

  /** Deletes the files of secrets and configs if the container has been removed. */
  public StepResult deleteUnusedFiles(AssignedTask task) {
    if (files.existFor(task) && engine.inspect(task.name()).isEmpty()) {
      files.delete(task);
    }
    return StepResult.UNCHANGED;
  }

  /** Stops and removes all containers that carry the task's ID, and deletes its files. */
  public void remove(AssignedTask task) {
    Map<String, @Nullable String> label = Map.of(TaskLabels.TASK_ID, task.id().value());
    for (ContainerSummary container : engine.list(label)) {
      if (container.running()) {
        stopOrKill(task, container.id());
      }
      engine.remove(container.id());
    }
    remarks.forget(task.id());
    sockets.delete(task);
    files.delete(task);
  }

  public static String image(AssignedTask task) {
    return Objects.requireNonNullElse(spec(task).image(), "");
  }

  public static Duration stopGracePeriod(AssignedTask task) {
    ContainerSpec spec = task.spec().containerSpec();
    Long nanos = spec == null ? null : spec.stopGracePeriod();
    return nanos == null ? DEFAULT_STOP_GRACE : Duration.ofNanos(nanos);
  }

  static ContainerSpec spec(AssignedTask task) {
    return Objects.requireNonNull(task.spec().containerSpec(), "refused before");
  }

  private static void throwIfTemporary(EngineException e) {
    if (e.isTemporary()) {
      throw e;
    }
  }
}
