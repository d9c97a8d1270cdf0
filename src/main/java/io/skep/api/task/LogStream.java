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

  private static final Duration RETRY = Duration.ofSeconds(2);

  private record Next(TaskId id, Task task, LogOptions options) {}

  /** Selects the tasks to read; {@code more} returns whether further tasks may appear later. */
  record Wanted(Function<SwarmView, Iterable<TaskId>> tasks, Function<SwarmView, Boolean> more) {
    /** Skips tasks of removed nodes, which a global service keeps but whose logs always fail. */
    static Wanted ofService(ServiceId id) {
      return new Wanted(
          view -> view.tasksOf(id).stream().filter(task -> hasNode(view, task)).toList(),
          view -> view.service(id).isPresent());
    }

    private static boolean hasNode(SwarmView view, TaskId task) {
      return view.task(task).map(it -> it.value().nodeId()).flatMap(view::node).isPresent();
    }
  }

  private final ActiveSwarm swarm;
  private final Wanted wanted;
  private final LogQuery request;
  private final LogFrames frames;
  private final ByteBatches out;
  private final Executor openers;
  private final AtomicBoolean due = new AtomicBoolean();
  private final LogProgress progress = new LogProgress();
  private final Map<TaskId, AutoCloseable> readers = new HashMap<>();
  private int running;
  private boolean first = true;
  private boolean over;

  private LogStream(
      ActiveSwarm swarm,
      Wanted wanted,
      LogQuery request,
      LogFrames frames,
      ByteBatches out,
      Executor openers) {
    this.swarm = swarm;
    this.wanted = wanted;
    this.request = request;
    this.frames = frames;
    this.out = out;
    this.openers = openers;
  }

  /** Creates the stream; reading starts when the source is run. */
  static Source<ByteString, NotUsed> of(
      ActiveSwarm swarm, Wanted wanted, LogQuery request, LogFrames frames, Executor openers) {
    return ByteBatches.source()
        .mapMaterializedValue(
            out -> {
              new LogStream(swarm, wanted, request, frames, out, openers).start();
              return NotUsed.getInstance();
            });
  }

  private void start() {
    if (request.follow()) {
      swarm.view().listen(this);
    }
    out.whenEnded(this::stop);
    lookSoon();
  }

  /** Called on the thread that updates the view, so it must not wait for readers or clients. */
  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    lookSoon();
  }

  private void lookSoon() {
    if (due.compareAndSet(false, true)) {
      openers.execute(this::look);
    }
  }

  private void look() {
    due.set(false);
    begin(swarm.view().current()).forEach(this::open);
    ended(() -> {});
  }

  /**
   * Returns the tasks whose logs should be opened now. Counts them as active readers, plus one for
   * the scan itself, so that the stream does not end before they are open.
   */
  private synchronized List<Next> begin(SwarmView view) {
    List<Next> next = new ArrayList<>();
    for (TaskId id : wanted.tasks().apply(view)) {
      Versioned<Task> entry = view.tasks().get(id);
      if (!over && entry != null && hasStarted(entry.value())) {
        progress.noteProcess(id, entry.value().status().pid());
        progress
            .open(id, first ? request.options() : request.fromItsStart())
            .ifPresent(options -> next.add(new Next(id, entry.value(), options)));
      }
    }
    first = false;
    running += next.size() + 1;
    return next;
  }

  /** The engine immediately ends the log of an unstarted container, even when following. */
  private static boolean hasStarted(Task task) {
    return task.status().namesContainer()
        && (task.status().hasStartedContainer() || task.state().isAfter(TaskState.STARTING));
  }

  private void open(Next next) {
    AutoCloseable reader = swarm.logs().open(next.id(), next.options(), new TaskSink(next));
    boolean late;
    synchronized (this) {
      late = over;
      readers.put(next.id(), reader);
    }
    if (late) {
      close(reader);
    }
  }

  /** Counts one reader as finished, and ends the stream if no other is active or can follow. */
  private void ended(Runnable note) {
    String reasons;
    synchronized (this) {
      note.run();
      running--;
      if (running > 0 || over || (request.follow() && mayGoOn(swarm.view().current()))) {
        return;
      }
      over = true;
      reasons = progress.errors();
    }
    if (!reasons.isEmpty()) {
      out.add(frames.error(reasons));
    }
    out.complete();
  }

  private boolean mayGoOn(SwarmView view) {
    return wanted.more().apply(view) && !progress.isUnreadable(id -> runs(view, id));
  }

  private static boolean runs(SwarmView view, TaskId id) {
    return view.task(id).filter(it -> it.value().status().state() == TaskState.RUNNING).isPresent();
  }

  private synchronized void resume(TaskId id, LogOptions rest) {
    if (!over) {
      progress.resume(id, rest);
      lookSoon();
    }
  }

  private void stop() {
    swarm.view().unlisten(this);
    List<AutoCloseable> open;
    synchronized (this) {
      over = true;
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
    private volatile @Nullable Instant last;

    TaskSink(Next next) {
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
      // With a tail, resume from now: a second tail would miss lines written during an outage.
      this.last = options.tail() < 0 ? null : Instant.now();
    }

    @Override
    public void line(LogLine line) {
      last = line.time();
      out.add(frames.line(line, origin));
    }

    @Override
    public void end(@Nullable String error) {
      boolean mayGoOn = request.follow() && error == null && ComposeService.is(task.spec());
      ended(
          () -> {
            progress.ended(id, error == null ? null : error + place());
            if (mayGoOn) {
              progress.resumeAfter(id, task.status().pid(), rest());
            }
          });
      if (mayGoOn) {
        lookSoon();
      }
    }

    private LogOptions rest() {
      Instant time = last;
      return time == null ? options : request.after(time);
    }

    private String place() {
      return Optional.ofNullable(node)
          .flatMap(swarm.view().current()::node)
          .map(found -> " (on " + ObjectLookup.hostname(found.value()) + ")")
          .orElse("");
    }

    @Override
    public void interrupted(String why) {
      ended(() -> progress.interrupted(id, why));
      if (request.follow()) {
        LogOptions rest = rest();
        CompletableFuture.delayedExecutor(RETRY.toMillis(), TimeUnit.MILLISECONDS, openers)
            .execute(() -> resume(id, rest));
      }
    }
  }
}
