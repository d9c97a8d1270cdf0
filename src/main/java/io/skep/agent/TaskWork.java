package io.skep.agent;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.OneOff;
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
 * without creating or starting a container twice.
 *
 * <p>Throws {@link EngineException} only if a retry may help.
 */
final class TaskWork {
  static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);

  /** The prefix of a task's error if the engine could not start its container. */
  static final String START_FAILED = "starting container failed: ";

  /** How long to wait for a container to accept connections before it counts as running anyway. */
  private static final Duration LISTENING = Duration.ofSeconds(2);

  private final Engine engine;
  private final ContainerNetworks networks;
  private final TaskStatuses taskStatuses;
  private final PayloadFiles files;
  private final TaskSockets sockets;
  private final VolumeContainers volumes;
  private final TaskRemarks remarks = new TaskRemarks();

  TaskWork(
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

  TaskStatuses statuses() {
    return taskStatuses;
  }

  boolean needsPull(AssignedTask task) {
    return new KeptImage(engine, task).needsPull() && engine.inspect(task.name()).isEmpty();
  }

  /** For an unresponsive registry: returns whether the node has the image, and records its use. */
  boolean makesDoWithoutRegistry(AssignedTask task) {
    boolean here = engine.hasImage(image(task));
    if (here) {
      remarks.withoutRegistry(task.id(), "did not answer");
    }
    return here;
  }

  /** Remembers a refused login for the status message, in case the node's cached image is used. */
  void pullFailed(AssignedTask task, String answer) {
    if (PullFailure.ofAnswer(answer) == PullFailure.LOGIN_REFUSED) {
      remarks.withoutRegistry(task.id(), "refused the login");
    }
  }

  /** Returns the text to append to the task's status message; empty if there is none. */
  private String remarks(AssignedTask task) {
    return UnsupportedFeatures.words(task, networks.trouble()) + remarks.of(task.id());
  }

  /**
   * Creates the container. With cluster volumes that is left to {@link #start}, because the
   * previous task may still be using them.
   */
  StepResult create(AssignedTask task) {
    if (task.met().volumes().isEmpty() || DriverValues.failure(task).isPresent()) {
      return create(task, UnaryOperator.identity());
    }
    if (OneOff.is(task.serviceId())) {
      // The client of skep run attaches before the start, so wait for the volumes here.
      return volumes.create(task, completion -> create(task, completion), created -> created);
    }
    return StepResult.of(
        engine.hasImage(image(task))
            ? taskStatuses.prepared("", remarks(task))
            : taskStatuses.rejected("preparing", "No such image: " + image(task)));
  }

  private StepResult create(AssignedTask task, UnaryOperator<ContainerRequest> completion) {
    Optional<String> obstacle = DriverValues.failure(task).or(() -> obstacle(task));
    if (obstacle.isPresent()) {
      return StepResult.of(taskStatuses.rejected("preparing", obstacle.get()));
    }
    String made;
    try {
      ContainerRequest request =
          completion.apply(new ContainerRequests(engine, files, sockets).of(task));
      made = engine.create(networks.trouble().isPresent() ? request.alone() : request);
    } catch (TemplateException e) {
      files.delete(task);
      return StepResult.of(taskStatuses.rejected("preparing", e.words()));
    } catch (EngineException e) {
      throwIfTemporary(e);
      files.delete(task);
      return StepResult.of(taskStatuses.rejected("preparing", e.words()));
    }
    return StepResult.of(taskStatuses.prepared(made, remarks(task)));
  }

  /** Returns why one of the task's overlay networks is unsupported while others are supported. */
  private Optional<String> obstacle(AssignedTask task) {
    return networks.trouble().isPresent()
        ? Optional.empty()
        : task.met().overlays().stream()
            .flatMap(overlay -> networks.obstacle(overlay.network()).stream())
            .findFirst();
  }

  /** Returns the tasks with a container whose secrets and configs were lost in a reboot. */
  List<TaskId> lacking(TaskStore.Contents contents) {
    return contents.tasks().stream()
        .filter(stored -> TaskRecord.of(stored).hasContainer())
        .map(StoredTask::task)
        .filter(files::lacks)
        .map(AssignedTask::id)
        .toList();
  }

  /** Writes the files of secrets and configs again for an existing container. */
  List<Mount> restore(AssignedTask task) {
    return files.write(task, TaskTemplates.spec(task, spec(task)), engine::confinement);
  }

  /** Starts the container unless it was started before, and returns its state. */
  StepResult start(AssignedTask task, TaskStatus last) {
    if (last.hasStartedContainer()) {
      Optional<ContainerView> found = engine.inspect(task.name());
      return found
          .filter(it -> it.phase() == Phase.ENDED)
          .flatMap(it -> stoppedByUser(task, last, it))
          .orElseGet(() -> afterStart(task, found));
    }
    new ReusedContainer(engine, task).take().ifPresent(why -> remarks.notReused(task.id(), why));
    Optional<ContainerView> found = engine.inspect(task.name());
    return task.met().volumes().isEmpty()
            || last.namesContainer()
            || found.filter(ContainerView::started).isPresent()
        ? start(task, found)
        : startWithVolumes(task);
  }

  private StepResult startWithVolumes(AssignedTask task) {
    if (DriverValues.failure(task).isPresent()) {
      return create(task);
    }
    if (DriverValues.areAwaited(task)) {
      return StepResult.NOTHING.waitingFor(WaitMessages.SECRET_DRIVERS);
    }
    return volumes.create(
        task,
        completion -> create(task, completion),
        _ -> start(task, engine.inspect(task.name())));
  }

  private StepResult start(AssignedTask task, Optional<ContainerView> inspected) {
    Optional<ContainerView> found = inspected;
    if (found.isPresent() && !found.get().started()) {
      if (DriverValues.areAwaited(task) && files.lacks(task)) {
        return StepResult.NOTHING.waitingFor(WaitMessages.SECRET_DRIVERS);
      }
      boolean connected = isConnected(task);
      if (connected) {
        networks.prepare();
      }
      try {
        // The host may have restarted since the container was created.
        sockets.mounts(task, TaskTemplates.spec(task, spec(task)));
        ReusedContainer.firstTask(found.get())
            .ifPresent(
                first -> {
                  sockets.inherit(task, first);
                  files.inherit(task, first);
                });
        Optional<String> failure = DriverValues.failure(task);
        if (failure.isPresent() && files.lacks(task)) {
          throw EngineException.refused(failure.get());
        }
        if (files.lacks(task) && engine.confinement().selinux()) {
          // With SELinux labelling, the engine would mount empty directories for the missing files.
          throw EngineException.refused(
              "its secrets and configs were lost when the host restarted");
        }
        if (connected) {
          networks.beforeStart(task.name());
        }
        engine.start(task.name());
      } catch (EngineException e) {
        throwIfTemporary(e);
        return StepResult.of(
            taskStatuses.failed("starting", START_FAILED + e.words(), engine.inspect(task.name())));
      }
      if (connected) {
        networks.settle();
      }
      found = engine.inspect(task.name());
    }
    return afterStart(task, found);
  }

  private StepResult afterStart(AssignedTask task, Optional<ContainerView> found) {
    if (found.isEmpty()) {
      return gone(task, "starting");
    }
    ContainerView container = found.get();
    return switch (container.phase()) {
      case CREATED, RUNNING -> whileStarting(task, container);
      case ENDED -> endedWhileStarting(task, container);
    };
  }

  /** Whether the task uses an overlay network or the routing mesh. */
  static boolean isConnected(AssignedTask task) {
    return !task.met().overlays().isEmpty() || !ContainerRequest.ingressPorts(task).isEmpty();
  }

  private TaskStatus running(AssignedTask task, ContainerView container) {
    return new RemoteVolumes(engine).addTo(taskStatuses.running(container, remarks(task)), task);
  }

  private StepResult whileStarting(AssignedTask task, ContainerView container) {
    if (new SharedContainers(engine).isLeftBehind(task, container)) {
      return StepResult.UNHEALTHY;
    }
    return switch (container.health()) {
      case NONE -> {
        awaitListening(task, container);
        yield StepResult.of(running(task, container));
      }
      case HEALTHY -> StepResult.of(running(task, container));
      case STARTING -> {
        String message = "starting" + WaitMessages.ignoredStartInterval(task, container);
        yield StepResult.of(
                new RemoteVolumes(engine).addTo(taskStatuses.starting(message, container), task))
            .waitingFor(WaitMessages.healthCheck(task, container));
      }
      case UNHEALTHY ->
          ComposeService.is(task.spec())
              ? failingCheck(
                  new RemoteVolumes(engine)
                      .addTo(taskStatuses.starting("starting", container), task))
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
    if (!ports.isEmpty() && networks.trouble().isEmpty()) {
      try {
        ListeningPorts.await(container.pid(), ports, LISTENING);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("given up while a container starts", e);
      }
    }
  }

  private StepResult endedWhileStarting(AssignedTask task, ContainerView container) {
    if (container.health() != Health.NONE && container.exitCode() != 0) {
      return StepResult.of(ended(container, "starting"));
    }
    // The container did run, if only briefly. Report RUNNING too, so that no state is skipped.
    return StepResult.of(running(task, container), ended(container, "started"));
  }

  /** Inspects a container that was running, and returns any change since {@code lastStatus}. */
  StepResult look(AssignedTask task, TaskStatus last) {
    Optional<ContainerView> found = engine.inspect(task.name());
    if (found.isEmpty()) {
      return gone(task, "started");
    }
    ContainerView container = found.get();
    if (container.phase() != Phase.RUNNING) {
      return stoppedByUser(task, last, container)
          .orElseGet(() -> StepResult.of(ended(container, "started")));
    }
    if (new SharedContainers(engine).isLeftBehind(task, container)) {
      return StepResult.UNHEALTHY;
    }
    boolean keepsRunning = ComposeService.is(task.spec());
    return switch (container.health()) {
      case UNHEALTHY ->
          keepsRunning ? failingCheck(running(task, container)) : StepResult.UNHEALTHY;
      case HEALTHY -> keepsRunning ? StepResult.of(running(task, container)) : StepResult.NOTHING;
      case NONE, STARTING ->
          keepsRunning && container.pid() != last.pid()
              ? StepResult.of(running(task, container))
              : StepResult.NOTHING;
    };
  }

  /** Returns the result if a user stopped or restarted the container and the task continues. */
  private Optional<StepResult> stoppedByUser(
      AssignedTask task, TaskStatus last, ContainerView ended) {
    return switch (UserStop.of(engine, task, last, ended)) {
      case NONE -> Optional.empty();
      case OVER -> Optional.of(StepResult.NOTHING);
      case LASTS -> {
        TaskStatus status =
            last.state() == TaskState.RUNNING
                ? running(task, ended)
                : new RemoteVolumes(engine).addTo(taskStatuses.starting("starting", ended), task);
        yield Optional.of(
            StepResult.of(taskStatuses.waiting(status, TaskStatus.STOPPED_BY_USER))
                .waitingFor(TaskStatus.STOPPED_BY_USER));
      }
    };
  }

  private StepResult failingCheck(TaskStatus status) {
    return StepResult.of(taskStatuses.waiting(status, TaskStatus.CHECK_FAILS));
  }

  private StepResult gone(AssignedTask task, String message) {
    files.delete(task);
    return StepResult.of(
        taskStatuses
            .failed(message, "No such container: " + task.name(), Optional.empty())
            .endedBy(Ending.of(Ending.Kind.REMOVED)));
  }

  /** Stops a container that is unhealthy, or has lost a namespace that it shares with another. */
  StepResult stopUnhealthy(AssignedTask task, TaskStatus last) {
    Optional<ContainerView> found = engine.inspect(task.name());
    boolean cutOff =
        found.filter(it -> new SharedContainers(engine).isLeftBehind(task, it)).isPresent();
    if (found.isPresent() && found.get().phase() == Phase.RUNNING) {
      if (last.isUnhealthy()) {
        networks.withdraw(task.id().value(), grace(task));
      }
      halt(task, found.get().id());
      found = engine.inspect(task.name());
    }
    if (cutOff) {
      return StepResult.of(
          taskStatuses.failed(
              TaskStatus.INTERRUPTED, "the container whose namespace it shares has ended", found));
    }
    long code = found.map(ContainerView::exitCode).orElse(0L);
    String words = code == 0 ? TaskStatus.UNHEALTHY : TaskStatuses.exit(code, TaskStatus.UNHEALTHY);
    return StepResult.of(
        taskStatuses
            .failed(last.message(), words, found)
            .endedBy(Ending.of(Ending.Kind.UNHEALTHY)));
  }

  /** Returns the final status. A container stopped externally has failed, even with exit code 0. */
  private TaskStatus ended(ContainerView container, String message) {
    Ending ending = new ContainerEnds(engine).of(container.id()).orElse(null);
    if (ending != null && ending.cameFromOutside()) {
      return taskStatuses.interrupted(container).endedBy(ending);
    }
    return container.exitCode() == 0
        ? taskStatuses.complete(container)
        : taskStatuses
            .failed(
                message,
                TaskStatuses.exit(container.exitCode(), container.error()),
                Optional.of(container))
            .endedBy(ending);
  }

  /** Stops the container, if there is one. */
  StepResult shutDown(AssignedTask task) {
    Optional<ContainerView> found = engine.inspect(task.name());
    if (found.isPresent() && found.get().phase() == Phase.RUNNING) {
      if (isConnected(task)) {
        networks.drain(task.id().value(), found.get().pid(), grace(task));
      }
      halt(task, found.get().id());
      found = engine.inspect(task.name());
    }
    if (found.isEmpty()) {
      files.delete(task);
    }
    return StepResult.of(taskStatuses.shutdown(found));
  }

  private void halt(AssignedTask task, String container) {
    try {
      engine.stop(container, grace(task));
    } catch (EngineException e) {
      throwIfTemporary(e);
      engine.kill(container);
    }
  }

  /** Deletes the files of secrets and configs if the container has been removed. */
  StepResult clear(AssignedTask task) {
    if (files.exist(task) && engine.inspect(task.name()).isEmpty()) {
      files.delete(task);
    }
    return StepResult.NOTHING;
  }

  /** Stops and removes all containers that carry the task's ID, and deletes its files. */
  void remove(AssignedTask task) {
    Map<String, @Nullable String> label = Map.of(TaskLabels.TASK_ID, task.id().value());
    for (ContainerSummary container : engine.list(label)) {
      if (container.running()) {
        halt(task, container.id());
      }
      engine.remove(container.id());
    }
    remarks.forget(task.id());
    sockets.delete(task);
    files.delete(task);
  }

  static String image(AssignedTask task) {
    return Objects.requireNonNullElse(spec(task).image(), "");
  }

  /** Returns how long the container may take to stop before it is killed. */
  static Duration grace(AssignedTask task) {
    ContainerSpec spec = task.spec().containerSpec();
    Long nanos = spec == null ? null : spec.stopGracePeriod();
    return nanos == null ? DEFAULT_GRACE : Duration.ofNanos(nanos);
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
