package io.skep.agent.task;

import io.skep.agent.container.AwaitedImages;
import io.skep.agent.container.EarlierContainers;
import io.skep.agent.container.FailedOutputs;
import io.skep.agent.container.ImagePuller;
import io.skep.agent.container.PayloadFiles;
import io.skep.agent.container.ProjectContainers;
import io.skep.agent.container.SharedContainers;
import io.skep.agent.container.StepResult;
import io.skep.agent.container.TaskImage;
import io.skep.agent.container.TaskSockets;
import io.skep.agent.container.TaskStatuses;
import io.skep.agent.container.TaskVolumeCheck;
import io.skep.agent.container.TaskWork;
import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.HostDaemons;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.session.Backoff;
import io.skep.agent.store.StoredTask;
import io.skep.agent.store.TaskStore;
import io.skep.agent.task.TaskMessage.Blocked;
import io.skep.agent.task.TaskMessage.Persisted;
import io.skep.agent.task.TaskMessage.Pulled;
import io.skep.agent.task.TaskMessage.Signal;
import io.skep.agent.task.TaskMessage.StepDone;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.container.Mount;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the blocking steps of {@link TaskWork}, such as creating or stopping a container, off the
 * actors' threads and with timeouts. Each step completes with a message for the task's controller.
 */
public final class TaskSteps {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSteps.class);
  private static final Duration STOP_TIMEOUT_MARGIN = Duration.ofSeconds(30);
  private static final CompletableFuture<Optional<String>> NO_PULL_NEEDED =
      CompletableFuture.completedFuture(Optional.empty());

  private static final CompletableFuture<Boolean> KEEP_WAITING =
      CompletableFuture.completedFuture(false);
  private static final CompletableFuture<Optional<String>> REGISTRY_TIMED_OUT =
      CompletableFuture.completedFuture(Optional.of("the registry does not answer"));

  private final Engine engine;
  private final ContainerNetworks networks;
  private final TmpfsDirectory tmpfs;
  private final TaskSockets sockets; // per-task sockets to the swarm's API
  private final TaskWork work;
  private final ImagePuller images;
  private final AwaitedImages awaitedImages; // "pinned" images, which come from other nodes
  private final FailedOutputs failedOutputs; // the last output of failed containers
  private final EarlierContainers earlierContainers; // old ones that a task must wait for
  private final ProjectContainers composeContainers;
  private final ExpectedVolumeStore expectedVolumes; // those that the leader expects here
  private final TaskVolumeCheck volumeCheck; // blocks a task whose volume is lost or in use
  private final EngineCalls engineCalls;
  private final TaskStore store;
  private final AgentSettings settings;

  public TaskSteps(
      NodeId node,
      Engine engine,
      ContainerNetworks networks,
      InstantSource clock,
      EngineCalls engineCalls,
      TaskStore store,
      TmpfsDirectory tmpfs,
      TaskSockets sockets,
      NodeVolumes volumes,
      ExpectedVolumeStore expectedVolumes,
      AgentSettings settings) {
    this.engine = engine;
    this.networks = networks;
    this.tmpfs = tmpfs;
    this.sockets = sockets;
    // "payloads": secrets and configs
    this.work = new TaskWork(engine, networks, clock, new PayloadFiles(tmpfs), sockets, volumes);
    this.images = new ImagePuller(engine, engineCalls, settings);
    this.awaitedImages = new AwaitedImages(engine, engineCalls, settings.callTimeout());
    this.failedOutputs = new FailedOutputs(engine, engineCalls);
    // Other Skep daemons may run on this host, and their containers must be left alone.
    HostDaemons daemons =
        new HostDaemons(
            node,
            TmpfsDirectory.find(HostDaemons.DIRECTORY_NAME),
            () ->
                networks
                    .unavailableReason()
                    .filter(ContainerNetworks.OTHER_DAEMON::equals)
                    .isPresent());
    var _ = engineCalls.runWithoutTimeout(daemons::holdLock); // marks this daemon as live
    this.earlierContainers =
        new EarlierContainers(node, engine, engineCalls, settings.callTimeout(), daemons::isLive);
    this.composeContainers = new ProjectContainers(engine);
    this.expectedVolumes = expectedVolumes;
    this.volumeCheck =
        new TaskVolumeCheck(engine, expectedVolumes.volumeGate(), expectedVolumes.files());
    this.engineCalls = engineCalls;
    this.store = store;
    this.settings = settings;
    Executor delayed =
        CompletableFuture.delayedExecutor(
            settings.maxRetryDelay().toMillis(), TimeUnit.MILLISECONDS);
    store.files().onFailure(() -> delayed.execute(() -> retryWrites(engineCalls, store)));
  }

  private static void retryWrites(EngineCalls engineCalls, TaskStore store) {
    var _ = engineCalls.runWithoutTimeout(store.files()::retryWrites);
  }

  TaskStatuses statuses() {
    return work.statuses();
  }

  FailedOutputs outputs() {
    return failedOutputs;
  }

  ImagePuller images() {
    return images;
  }

  public AwaitedImages awaitedImages() {
    return awaitedImages;
  }

  EarlierContainers earlierContainers() {
    return earlierContainers;
  }

  public CompletableFuture<AgentAnswer> queryInventory(InventoryQuery query, NodeId node) {
    return engineCalls.run(
        settings.callTimeout(),
        () -> {
          Inventory found = engine.inventory(query, node);
          return new AgentAnswer.Found(
              expectedVolumes.files().movedVolumes().dropMovedVolumes(found));
        });
  }

  /** Answers the leader's query for the state of local volumes. */
  public CompletableFuture<AgentAnswer> checkVolumes(AgentQuestion.CheckVolumes request) {
    return engineCalls.run(
        settings.callTimeout(),
        () -> new AgentAnswer.VolumesFound(expectedVolumes.check(request.volumes())));
  }

  /** Stops or starts a Compose container. The timeout is long, as its grace period is unknown. */
  public CompletableFuture<AgentAnswer> changeContainer(AgentQuestion.ChangeContainer request) {
    return engineCalls.runSlowCall(Duration.ofHours(1), () -> composeContainers.change(request));
  }

  Duration waitReportDelay() {
    return settings.waitReportDelay();
  }

  /** Stops containers that this host ran under earlier node IDs. A periodic check retries. */
  void stopFormerContainers() {
    var _ = engineCalls.run(settings.callTimeout(), earlierContainers::stopLeftovers);
  }

  Backoff backoff() {
    return new Backoff(settings.minRetryDelay(), settings.maxRetryDelay());
  }

  /** Writes the task to the store. The reports are sent afterwards, even if the write fails. */
  CompletableFuture<TaskMessage> write(StoredTask stored, List<TaskReport> reports) {
    if (reports.stream().anyMatch(report -> report.status().state() == TaskState.FAILED)) {
      failedOutputs.capture(stored.task(), stored.status());
    }
    return engineCalls.runWithoutTimeout(() -> new Persisted(reports, store.write(stored)));
  }

  /** Reads all tasks from the store, and deletes in-memory files of tasks that are not there. */
  public CompletableFuture<TaskStore.Contents> load() {
    return engineCalls.runWithoutTimeout(
        () -> {
          TaskStore.Contents contents = store.readAll();
          List<String> unreadable = new ArrayList<>(contents.unreadable());
          // The node IDs from before a restore of the swarm; a damaged file is added to unreadable.
          earlierContainers.setRestoredNodes(store.readFormerNodes(unreadable));
          try {
            sockets.resume(contents.tasks().stream().map(StoredTask::task).toList());
            tmpfs.retainOnly(
                contents.tasks().stream()
                    .map(stored -> stored.task().id().value())
                    .collect(Collectors.toUnmodifiableSet()));
          } catch (UncheckedIOException e) {
            LOG.error("cannot delete the in-memory files of removed tasks", e);
          }
          return new TaskStore.Contents(
              contents.tasks(),
              unreadable,
              contents.term(),
              contents.logPosition(),
              contents.description(),
              work.tasksMissingPayloads(contents));
        });
  }

  /** Removes the tasks' networks. Cleans up the kernel even if the engine is unreachable. */
  CompletableFuture<Boolean> leaveNetworks() {
    return engineCalls.run(
        settings.callTimeout(),
        () -> {
          try {
            return engine.leaveNetworks();
          } finally {
            networks.leave();
          }
        });
  }

  /** Writes the secrets and configs of a container again, after the host has restarted. */
  CompletableFuture<List<Mount>> restorePayloads(AssignedTask task) {
    return engineCalls
        .runWithoutTimeout(() -> work.restorePayloads(task))
        .whenComplete(
            (files, error) -> {
              if (error != null) {
                LOG.warn("task {}: cannot restore its secrets and configs", task.id(), error);
              }
            });
  }

  CompletableFuture<Optional<StoredTask>> reload(TaskId task) {
    return engineCalls.runWithoutTimeout(() -> store.read(task));
  }

  /** Pulls the image if needed. Cancelling does not stop the pull, which other tasks may share. */
  CompletableFuture<TaskMessage> pull(AssignedTask task) {
    Optional<PinnedImage> pinned = PinnedImage.ofTask(task.spec());
    if (pinned.isPresent()) {
      return awaitedImages.await(pinned.get()).thenApply(Pulled::new);
    }
    return engineCalls
        .run(
            settings.callTimeout(),
            () -> {
              new TaskImage(engine, task)
                  .extraTagToPull()
                  .ifPresent(tag -> images.pullInBackground(task, tag));
              return work.needsPull(task);
            })
        .thenCompose(needed -> needed ? pullOrUseCached(task) : NO_PULL_NEEDED)
        .thenApply(
            pullError -> {
              pullError.ifPresent(error -> work.onPullFailed(task, error));
              return (TaskMessage) new Pulled(pullError);
            })
        .copy();
  }

  /** Pulls the image, but uses the one on the node if the registry does not respond. */
  private CompletableFuture<Optional<String>> pullOrUseCached(AssignedTask task) {
    ImagePuller.Pull fetch = images.pullOrJoin(task);
    return fetch
        .responded()
        .thenCompose(
            responded ->
                responded
                    ? KEEP_WAITING
                    : engineCalls.run(
                        settings.callTimeout(), () -> work.fallBackToCachedImage(task)))
        .thenCompose(useCached -> useCached ? REGISTRY_TIMED_OUT : fetch.done());
  }

  /** Creates the container, unless the task is cancelled while the call waits in the queue. */
  CompletableFuture<TaskMessage> create(AssignedTask task, BooleanSupplier cancelled) {
    return engineCalls.run(
        settings.callTimeout(),
        () -> {
          if (cancelled.getAsBoolean()) {
            return new StepDone(StepResult.UNCHANGED);
          }
          return new SharedContainers(engine) // those whose namespaces or volumes it joins
              .waitReason(task)
              .<TaskMessage>map(Blocked::new)
              .or(
                  () ->
                      volumeCheck
                          .beforeCreate(task)
                          .map(reason -> blockOrReject(task, "preparing", reason)))
              .orElseGet(() -> new StepDone(work.create(task)));
        });
  }

  /** Starts the container, unless cancelled, or blocked by another container or a volume check. */
  CompletableFuture<TaskMessage> start(
      AssignedTask task, TaskStatus lastStatus, BooleanSupplier cancelled) {
    Callable<TaskMessage> step =
        () -> {
          if (lastStatus.hasStartedContainer()) {
            return new StepDone(work.start(task, lastStatus));
          }
          Optional<String> waitReason = earlierContainers.waitReason(task);
          if (cancelled.getAsBoolean()) {
            return new StepDone(StepResult.UNCHANGED);
          }
          return waitReason.isPresent()
              ? new Blocked(waitReason.get())
              : volumeCheck.start(
                  task,
                  () -> new StepDone(work.start(task, lastStatus)),
                  reason -> blockOrReject(task, "starting", reason));
        };
    return ContainerRequest.ingressPorts(task).isEmpty()
        ? engineCalls.run(settings.callTimeout(), step)
        // The start may wait until the container listens on its published ports.
        : engineCalls.runSlowCall(settings.callTimeout(), step);
  }

  /** Makes a task wait after a failed volume check, but rejects one of {@code skep run}. */
  private TaskMessage blockOrReject(AssignedTask task, String step, String reason) {
    // The reason reads "waiting for ...".
    return OneOffNames.isOneOff(task.serviceId())
        ? new StepDone(StepResult.of(statuses().rejected(step, "refused instead of " + reason)))
        : new Blocked(reason);
  }

  CompletableFuture<TaskMessage> inspect(AssignedTask task, TaskStatus lastStatus) {
    return runShort(() -> work.inspect(task, lastStatus));
  }

  /** For an ended task: stops its container if that runs again, else deletes unused files. */
  CompletableFuture<TaskMessage> cleanUpAfterEnd(AssignedTask task, Signal signal) {
    return signal == Signal.RUNNING ? shutDown(task) : runShort(() -> work.deleteUnusedFiles(task));
  }

  CompletableFuture<TaskMessage> stopUnhealthy(AssignedTask task, TaskStatus lastStatus) {
    return runStop(task, () -> new StepDone(work.stopUnhealthy(task, lastStatus)));
  }

  CompletableFuture<TaskMessage> shutDown(AssignedTask task) {
    return runStop(task, () -> new StepDone(work.shutDown(task)));
  }

  /** Removes the container once its last output is read, then the task from the store. */
  CompletableFuture<TaskMessage> remove(AssignedTask task) {
    return failedOutputs.awaitCapture(task.id()).thenCompose(read -> removeNow(task));
  }

  private CompletableFuture<TaskMessage> removeNow(AssignedTask task) {
    return runStop(
        task,
        () -> {
          work.remove(task);
          store.delete(task.id());
          return Signal.REMOVED;
        });
  }

  private CompletableFuture<TaskMessage> runShort(Callable<StepResult> step) {
    return engineCalls.run(settings.callTimeout(), () -> new StepDone(step.call()));
  }

  private CompletableFuture<TaskMessage> runStop(AssignedTask task, Callable<TaskMessage> step) {
    return engineCalls.runSlowCall(
        TaskWork.stopGracePeriod(task).plus(STOP_TIMEOUT_MARGIN).plus(settings.callTimeout()),
        step);
  }
}
