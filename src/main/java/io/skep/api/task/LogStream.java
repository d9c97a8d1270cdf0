package io.skep.api.task;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.TaskState;
import io.skep.protocol.ByteBatches;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the logs of several tasks into one stream. When following, tasks that start later are
 * added, and the stream ends when no more can come. Reading stops when the client disconnects.
 *
 * <p>Errors are sent last, because the Docker CLI stops reading at the first one. When following,
 * the log of a task whose node is unreachable resumes when the node is back.
 */
final class LogStream implements ViewListener {
  private static final Logger LOG = LoggerFactory.getLogger(LogStream.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private record PendingReader(TaskId id, Task task, LogOptions options) {}

  /** Selects the tasks to read; {@code mayGrow} returns whether further tasks may appear later. */
  record TaskSelector(
      Function<SwarmView, Iterable<TaskId>> tasks, Function<SwarmView, Boolean> mayGrow) {
    /** Skips tasks of removed nodes, which a global service keeps but whose logs always fail. */
    static TaskSelector ofService(ServiceId id) {
      return new TaskSelector(
          view -> view.tasksOf(id).stream().filter(task -> hasNode(view, task)).toList(),
          view -> view.service(id).isPresent());
    }

    private static boolean hasNode(SwarmView view, TaskId task) {
      return view.task(task).map(it -> it.value().nodeId()).flatMap(view::node).isPresent();
    }
  }

  private final ActiveSwarm swarm;
  private final TaskSelector selector;
  private final LogQuery query;
  private final LogFrames frames;
  private final ByteBatches out;
  private final Executor blockingExecutor;
  private final AtomicBoolean scanScheduled = new AtomicBoolean();
  private final LogProgress progress = new LogProgress();
  private final Map<TaskId, AutoCloseable> readers = new HashMap<>();
  private int activeReaders;
  private boolean firstScan = true;
  private boolean closed;

  private LogStream(
      ActiveSwarm swarm,
      TaskSelector selector,
      LogQuery query,
      LogFrames frames,
      ByteBatches out,
      Executor blockingExecutor) {
    this.swarm = swarm;
    this.selector = selector;
    this.query = query;
    this.frames = frames;
    this.out = out;
    this.blockingExecutor = blockingExecutor;
  }

  /** Creates the stream; reading starts when the source is run. */
  static Source<ByteString, NotUsed> of(
      ActiveSwarm swarm,
      TaskSelector selector,
      LogQuery query,
      LogFrames frames,
      Executor blockingExecutor) {
    return ByteBatches.source()
        .mapMaterializedValue(
            out -> {
              new LogStream(swarm, selector, query, frames, out, blockingExecutor).start();
              return NotUsed.getInstance();
            });
  }

  private void start() {
    if (query.follow()) {
      swarm.view().addListener(this);
    }
    out.whenEnded(this::stop);
    scheduleScan();
  }

  /** Called on the thread that updates the swarm's state, so it must not wait for any client. */
  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    scheduleScan();
  }

  private void scheduleScan() {
    if (scanScheduled.compareAndSet(false, true)) {
      blockingExecutor.execute(this::scan);
    }
  }

  private void scan() {
    scanScheduled.set(false);
    claimReaders(swarm.view().current()).forEach(this::open);
    finishReader(() -> {});
  }

  /**
   * Returns the tasks whose logs should be opened now. Counts them as active readers, plus one for
   * the scan itself, so that the stream does not end before they are open.
   */
  private synchronized List<PendingReader> claimReaders(SwarmView view) {
    List<PendingReader> next = new ArrayList<>();
    for (TaskId id : selector.tasks().apply(view)) {
      Versioned<Task> entry = view.tasks().get(id);
      if (!closed && entry != null && hasStarted(entry.value())) {
        progress.recordPid(id, entry.value().status().pid()); // a new PID means a restart
        progress
            .optionsToOpen(id, firstScan ? query.options() : query.optionsFromStart())
            .ifPresent(options -> next.add(new PendingReader(id, entry.value(), options)));
      }
    }
    firstScan = false;
    activeReaders += next.size() + 1;
    return next;
  }

  /** The Docker Engine immediately ends the log of an unstarted container, even when following. */
  private static boolean hasStarted(Task task) {
    return task.status().hasContainerId()
        && (task.status().hasStartedContainer() || task.state().isAfter(TaskState.STARTING));
  }

  private void open(PendingReader next) {
    AutoCloseable reader = swarm.logs().open(next.id(), next.options(), new TaskSink(next));
    boolean alreadyClosed;
    synchronized (this) {
      alreadyClosed = closed;
      readers.put(next.id(), reader);
    }
    if (alreadyClosed) {
      close(reader);
    }
  }

  /** Counts one reader as finished, and ends the stream if no other is active or can follow. */
  private void finishReader(Runnable recordOutcome) {
    String reasons;
    synchronized (this) {
      recordOutcome.run();
      activeReaders--;
      if (activeReaders > 0 || closed || (query.follow() && mayContinue(swarm.view().current()))) {
        return;
      }
      closed = true;
      reasons = progress.errorText();
    }
    if (!reasons.isEmpty()) {
      out.add(frames.error(reasons));
    }
    out.complete();
  }

  private boolean mayContinue(SwarmView view) {
    return selector.mayGrow().apply(view) && !progress.haveAllFailed(id -> isRunning(view, id));
  }

  private static boolean isRunning(SwarmView view, TaskId id) {
    return view.task(id).filter(it -> it.value().status().state() == TaskState.RUNNING).isPresent();
  }

  private synchronized void resume(TaskId id, LogOptions remainder) {
    if (!closed) {
      progress.resume(id, remainder);
      scheduleScan();
    }
  }

  private void stop() {
    swarm.view().removeListener(this);
    List<AutoCloseable> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(readers.values());
    }
    open.forEach(LogStream::close);
  }

  private static void close(AutoCloseable reader) {
    try {
      reader.close();
    } catch (Exception e) {
      LOG.warn("cannot close the reader of a task's log", e);
    }
  }

  private final class TaskSink implements TaskLogs.Sink {
    private final TaskId id;
    private final LogOptions options;
    private final @Nullable NodeId node;
    private final String origin;
    private final Task task;
    private volatile @Nullable Instant lastLineTime;

    TaskSink(PendingReader next) {
      this.id = next.id();
      this.task = next.task();
      this.options = next.options();
      this.node = next.task().nodeId();
      this.origin =
          "com.docker.swarm.node.id="
              + next.task().nodeId()
              + ",com.docker.swarm.service.id="
              + next.task().serviceId()
              + ",com.docker.swarm.task.id="
              + id;
      // With a tail, resume from now: applying the tail again would skip lines of an outage.
      this.lastLineTime = options.tail() < 0 ? null : Instant.now();
    }

    @Override
    public void line(LogLine line) {
      lastLineTime = line.time();
      out.add(frames.line(line, origin));
    }

    @Override
    public void end(@Nullable String error) {
      boolean mayRestart = // A service with Compose semantics restarts its container in place.
          query.follow() && error == null && ComposeService.hasComposeBehaviour(task.spec());
      finishReader(
          () -> {
            progress.recordEnd(id, error == null ? null : error + hostSuffix());
            if (mayRestart) {
              progress.resumeOnRestart(id, task.status().pid(), remainder());
            }
          });
      if (mayRestart) {
        scheduleScan();
      }
    }

    private LogOptions remainder() {
      Instant time = lastLineTime;
      return time == null ? options : query.optionsAfter(time);
    }

    private String hostSuffix() {
      return Optional.ofNullable(node)
          .flatMap(swarm.view().current()::node)
          .map(found -> " (on " + ObjectLookup.hostname(found.value()) + ")")
          .orElse("");
    }

    @Override
    public void interrupted(String reason) {
      finishReader(() -> progress.recordInterruption(id, reason));
      if (query.follow()) {
        LogOptions remainder = remainder();
        CompletableFuture.delayedExecutor(
                RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, blockingExecutor)
            .execute(() -> resume(id, remainder));
      }
    }
  }
}
