package io.skep.agent;

import io.skep.agent.TaskMessage.Blocked;
import io.skep.agent.TaskMessage.Done;
import io.skep.agent.TaskMessage.Persisted;
import io.skep.agent.TaskMessage.Pulled;
import io.skep.agent.TaskMessage.Word;
import io.skep.agent.data.NodeData;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.session.Backoff;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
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
final class TaskSteps {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSteps.class);
  private static final Duration SLACK = Duration.ofSeconds(30);
  private static final CompletableFuture<Optional<String>> IMAGE_IS_THERE =
      CompletableFuture.completedFuture(Optional.empty());

  private static final CompletableFuture<Boolean> WAIT = CompletableFuture.completedFuture(false);
  private static final CompletableFuture<Optional<String>> UNANSWERED =
      CompletableFuture.completedFuture(Optional.of("the registry does not answer"));

  private final Engine engine;
  private final ContainerNetworks networks;
  private final MemoryFolder memory;
  private final TaskSockets sockets;
  private final TaskWork work;
  private final ImagePuller images;
  private final AwaitedImages sent;
  private final FailedOutputs outputs;
  private final EarlierContainers earlier;
  private final ProjectContainers projects;
  private final NodeData data;
  private final TaskGate gate;
  private final EngineCalls calls;
  private final TaskStore store;
  private final AgentSettings settings;

  TaskSteps(
      NodeId node,
      Engine engine,
      ContainerNetworks networks,
      InstantSource clock,
      EngineCalls calls,
      TaskStore store,
      MemoryFolder memory,
      TaskSockets sockets,
      NodeVolumes volumes,
      NodeData data,
      AgentSettings settings) {
    this.engine = engine;
    this.networks = networks;
    this.memory = memory;
    this.sockets = sockets;
    this.work = new TaskWork(engine, networks, clock, new PayloadFiles(memory), sockets, volumes);
    this.images = new ImagePuller(engine, calls, settings);
    this.sent = new AwaitedImages(engine, calls, settings.call());
    this.outputs = new FailedOutputs(engine, calls);
    HostDaemons daemons =
        new HostDaemons(
            node,
            MemoryFolder.find(HostDaemons.FOLDER),
            () -> networks.trouble().filter(ContainerNetworks.OTHER_DAEMON::equals).isPresent());
    var _ = calls.free(daemons::holdLock);
    this.earlier = new EarlierContainers(node, engine, calls, settings.call(), daemons::isLive);
    this.projects = new ProjectContainers(engine);
    this.data = data;
    this.gate = new TaskGate(engine, data.gate(), data.files());
    this.calls = calls;
    this.store = store;
    this.settings = settings;
    Executor later =
        CompletableFuture.delayedExecutor(settings.retryMost().toMillis(), TimeUnit.MILLISECONDS);
    store.files().onFailure(() -> later.execute(() -> catchUp(calls, store)));
  }

  private static void catchUp(EngineCalls calls, TaskStore store) {
    var _ = calls.free(store.files()::catchUp);
  }

  TaskStatuses statuses() {
    return work.statuses();
  }

  FailedOutputs outputs() {
    return outputs;
  }

  ImagePuller images() {
    return images;
  }

  AwaitedImages sentImages() {
    return sent;
  }

  EarlierContainers earlier() {
    return earlier;
  }

  /** Answers the leader's query for this host's volumes, paths, containers and ports. */
  CompletableFuture<AgentAnswer> inventory(InventoryQuery query, NodeId node) {
    return calls.run(
        settings.call(),
        () -> {
          Inventory found = engine.inventory(query, node);
          return new AgentAnswer.Found(data.files().movedAway().without(found));
        });
  }

  /** Answers the leader's query for the state of the local volumes that it has on record. */
  CompletableFuture<AgentAnswer> check(AgentQuestion.CheckVolumes asked) {
    return calls.run(
        settings.call(), () -> new AgentAnswer.VolumesFound(data.check(asked.volumes())));
  }

  /** Stops or starts a Compose container. The timeout is long, as its grace period is unknown. */
  CompletableFuture<AgentAnswer> change(AgentQuestion.ChangeContainer order) {
    return calls.runLong(Duration.ofHours(1), () -> projects.change(order));
  }

  Duration patience() {
    return settings.patience();
  }

  /** Stops containers left by this host's former nodes; the next periodic listing retries. */
  void stopFormerContainers() {
    var _ = calls.run(settings.call(), earlier::stopFormer);
  }

  Backoff backoff() {
    return new Backoff(settings.retryFirst(), settings.retryMost());
  }

  /** Writes the task to the store. The reports are sent afterwards, even if the write fails. */
  CompletableFuture<TaskMessage> write(StoredTask stored, List<TaskReport> fresh) {
    if (fresh.stream().anyMatch(report -> report.status().state() == TaskState.FAILED)) {
      outputs.failed(stored.task(), stored.status());
    }
    return calls.free(() -> new Persisted(fresh, store.write(stored)));
  }

  /** Reads all tasks from the store, and deletes in-memory files of tasks that are not there. */
  CompletableFuture<TaskStore.Contents> load() {
    return calls.free(
        () -> {
          TaskStore.Contents contents = store.readAll();
          List<String> unreadable = new ArrayList<>(contents.unreadable());
          earlier.restoredFrom(store.readFormerNodes(unreadable));
          try {
            sockets.resume(contents.tasks().stream().map(StoredTask::task).toList());
            memory.keepOnly(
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
              contents.obeyed(),
              contents.description(),
              work.lacking(contents));
        });
  }

  /**
   * Removes all networks that were created for tasks, and their links to other nodes. The kernel is
   * cleaned up even if the engine is unreachable.
   */
  CompletableFuture<Boolean> leaveNetworks() {
    return calls.run(
        settings.call(),
        () -> {
          try {
            return engine.leaveNetworks();
          } finally {
            networks.leave();
          }
        });
  }

  /** Writes the secrets and configs of a container again, after the host has restarted. */
  CompletableFuture<List<Mount>> restore(AssignedTask task) {
    return calls
        .free(() -> work.restore(task))
        .whenComplete(
            (files, why) -> {
              if (why != null) {
                LOG.warn("task {}: cannot restore its secrets and configs", task.id(), why);
              }
            });
  }

  /** Reads one task from the store; empty if it is not there. */
  CompletableFuture<Optional<StoredTask>> reload(TaskId task) {
    return calls.free(() -> store.read(task));
  }

  /** Pulls the image if needed. Cancelling does not stop the pull, which other tasks may share. */
  CompletableFuture<TaskMessage> pull(AssignedTask task) {
    Optional<PinnedImage> pinned = PinnedImage.in(task.spec());
    if (pinned.isPresent()) {
      return sent.await(pinned.get()).thenApply(Pulled::new);
    }
    return calls
        .run(
            settings.call(),
            () -> {
              new KeptImage(engine, task)
                  .tagToPull()
                  .ifPresent(tag -> images.fetchBeside(task, tag));
              return work.needsPull(task);
            })
        .thenCompose(needed -> needed ? fetched(task) : IMAGE_IS_THERE)
        .thenApply(
            trouble -> {
              trouble.ifPresent(answer -> work.pullFailed(task, answer));
              return (TaskMessage) new Pulled(trouble);
            })
        .copy();
  }

  /** Pulls the image, but uses the one on the node if the registry does not respond. */
  private CompletableFuture<Optional<String>> fetched(AssignedTask task) {
    ImagePuller.Fetch fetch = images.fetch(task);
    return fetch
        .answered()
        .thenCompose(
            answered ->
                answered
                    ? WAIT
                    : calls.run(settings.call(), () -> work.makesDoWithoutRegistry(task)))
        .thenCompose(settled -> settled ? UNANSWERED : fetch.done());
  }

  /** Creates the container, unless the task is cancelled while the call waits in the queue. */
  CompletableFuture<TaskMessage> create(AssignedTask task, BooleanSupplier dismissed) {
    return calls.run(
        settings.call(),
        () -> {
          if (dismissed.getAsBoolean()) {
            return new Done(StepResult.NOTHING);
          }
          return new SharedContainers(engine)
              .obstacle(task)
              .<TaskMessage>map(Blocked::new)
              .or(() -> gate.beforeCreate(task).map(why -> held(task, "preparing", why)))
              .orElseGet(() -> new Done(work.create(task)));
        });
  }

  /** Starts the container, unless cancelled, or blocked by another container or a volume check. */
  CompletableFuture<TaskMessage> start(
      AssignedTask task, TaskStatus last, BooleanSupplier dismissed) {
    Callable<TaskMessage> step =
        () -> {
          if (last.hasStartedContainer()) {
            return new Done(work.start(task, last));
          }
          Optional<String> obstacle = earlier.obstacle(task);
          if (dismissed.getAsBoolean()) {
            return new Done(StepResult.NOTHING);
          }
          return obstacle.isPresent()
              ? new Blocked(obstacle.get())
              : gate.start(
                  task, () -> new Done(work.start(task, last)), why -> held(task, "starting", why));
        };
    return ContainerRequest.ingressPorts(task).isEmpty()
        ? calls.run(settings.call(), step)
        // The start may wait until the container listens on its published ports.
        : calls.runLong(settings.call(), step);
  }

  /** Blocks a task that failed a volume check; rejects it if a {@code skep run} user is waiting. */
  private TaskMessage held(AssignedTask task, String step, String why) {
    return OneOff.is(task.serviceId())
        ? new Done(StepResult.of(statuses().rejected(step, "refused instead of " + why)))
        : new Blocked(why);
  }

  CompletableFuture<TaskMessage> look(AssignedTask task, TaskStatus last) {
    return quick(() -> work.look(task, last));
  }

  /** For an ended task: stops its container if it runs again, or deletes its files if removed. */
  CompletableFuture<TaskMessage> afterEnd(AssignedTask task, Word seen) {
    return seen == Word.RUNS ? shutDown(task) : quick(() -> work.clear(task));
  }

  CompletableFuture<TaskMessage> stopUnhealthy(AssignedTask task, TaskStatus last) {
    return stopping(task, () -> new Done(work.stopUnhealthy(task, last)));
  }

  CompletableFuture<TaskMessage> shutDown(AssignedTask task) {
    return stopping(task, () -> new Done(work.shutDown(task)));
  }

  /** Removes the container once its last output is read, then the task from the store. */
  CompletableFuture<TaskMessage> remove(AssignedTask task) {
    return outputs.finished(task.id()).thenCompose(read -> removing(task));
  }

  private CompletableFuture<TaskMessage> removing(AssignedTask task) {
    return stopping(
        task,
        () -> {
          work.remove(task);
          store.delete(task.id());
          return Word.REMOVED;
        });
  }

  private CompletableFuture<TaskMessage> quick(Callable<StepResult> step) {
    return calls.run(settings.call(), () -> new Done(step.call()));
  }

  private CompletableFuture<TaskMessage> stopping(AssignedTask task, Callable<TaskMessage> step) {
    return calls.runLong(TaskWork.grace(task).plus(SLACK).plus(settings.call()), step);
  }
}
