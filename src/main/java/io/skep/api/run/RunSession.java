package io.skep.api.run;

import io.skep.api.http.ApiException;
import io.skep.api.http.message.Duplex;
import io.skep.entity.task.Task;
import io.skep.model.OneOff;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.RunOutcome;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.state.LocalData;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's session with a one-off task that has been assigned to a node: attaches to the
 * prepared container, starts it, and streams its output and outcome. One thread runs {@link
 * #serve}; other threads deliver input, resizes and signals.
 */
final class RunSession {
  private static final Logger LOG = LoggerFactory.getLogger(RunSession.class);
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final Duration NOTICEABLE = Duration.ofSeconds(5);
  private static final Duration SKEW = Duration.ofMillis(500);

  /** How long to wait for a connection, or for the rest of the output. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final String BROKEN =
      "the connection to the task's node broke, so output or input may be missing";

  private final RunTask task;
  private final RunRequest request;
  private final RunContainer container;
  private final String node;
  private final AtomicReference<List<Long>> unsentSize;
  private volatile @Nullable Duplex input;
  private @Nullable OutputCopy output;
  private volatile boolean incomplete;
  private volatile boolean signalled;

  RunSession(RunTask task, RunRequest request, RunContainer container, String node) {
    this.task = task;
    this.request = request;
    this.container = container;
    this.node = node;
    this.unsentSize = new AtomicReference<>(request.consoleSize());
  }

  /** Returns when the command has ended, the client has gone, or a detached command runs. */
  void serve(RunStream client) {
    try (task) {
      task.keepLease();
      client.created(task.id(), container.name(), node);
      task.now().stream()
          .flatMap(
              it ->
                  new LocalData(task.view())
                      .kept().anonymous(OneOff.ownerName(it.serviceName()), it.slot()).stream())
          .forEach(
              volume ->
                  client.notice(
                      "the command gets an empty volume in place of the anonymous volume "
                          + volume
                          + "; use docker exec for its files"));
      RunOutcome failure = null;
      try {
        if (prepare(client) && start(client) && request.detach()) {
          return;
        }
      } catch (ApiException e) {
        failure = new RunOutcome(null, e.words());
      }
      RunOutcome outcome =
          task.outcome().map(it -> signalled ? it.afterOwnSignal() : it).orElse(failure);
      task.remove();
      task.close();
      if (outcome != null) {
        client.ended(
            incomplete && outcome.error() == null
                ? new RunOutcome(outcome.exitCode(), BROKEN)
                : outcome);
      }
      // Stay connected until the task stops, or the command would see a normal end of input.
      RunTask.await(PATIENCE, task::isOver);
    } finally {
      disconnect();
    }
  }

  /** Waits for the container and attaches to it; returns whether the command is to start. */
  private boolean prepare(RunStream client) {
    await(client, TaskState.READY, "preparing the image and the container");
    long since = System.nanoTime();
    while (!request.detach() && output == null && !isOver(client)) {
      try {
        connect(client, request.attachStdin());
      } catch (ApiException e) {
        if (e.status() < 500 || System.nanoTime() - since > PATIENCE.toNanos()) {
          throw new ApiException(e.status(), "the command was not started: " + e.words());
        }
        RunTask.await(ROUND, () -> isOver(client));
      }
    }
    return !isOver(client);
  }

  /** Starts the command and, unless it is detached, follows it. Returns whether it has run. */
  private boolean start(RunStream client) {
    try {
      task.start();
    } catch (ApiException e) {
      throw new ApiException(e.status(), "the command may have started: " + e.words());
    }
    if (!request.detach()) {
      client.started();
    }
    await(client, TaskState.RUNNING, "");
    boolean hasRun = task.now().map(Task::runningAt).isPresent();
    if (!request.detach()) {
      follow(client);
    } else if (hasRun) {
      client.started();
    }
    return hasRun;
  }

  /** Waits for a state. If that is slow, reports the task's error or else the default reason. */
  private void await(RunStream client, TaskState state, String usual) {
    String told = "";
    while (!RunTask.await(NOTICEABLE, () -> isOver(client) || task.hasReached(state))) {
      String why = task.now().map(it -> it.status().err()).orElse(usual);
      if (!why.isEmpty() && !why.equals(told)) {
        client.notice("waiting for " + node + ": " + why);
        told = why;
      }
    }
  }

  private void follow(RunStream client) {
    boolean isDoubtful = false;
    while (!isOver(client)) {
      OutputCopy copy = Objects.requireNonNull(output);
      sendSize();
      if (!copy.hasEnded()) {
        RunTask.await(ROUND, () -> isOver(client) || copy.hasEnded() || !unsentSize().isEmpty());
      } else if (!RunTask.await(ROUND, () -> isOver(client))) {
        isDoubtful = true;
        reconnect(client, copy);
      }
    }
    OutputCopy last = Objects.requireNonNull(output);
    Duration patience =
        task.outcome().map(RunOutcome::exitCode).isPresent() ? PATIENCE : Duration.ZERO;
    boolean done;
    do {
      done = RunTask.await(patience, () -> last.hasEnded() || client.isClosed());
    } while (!done && !patience.isZero() && !last.isSilentFor(patience));
    if (!last.isWhole() || (isDoubtful && hasOutlived(last))) {
      incomplete = true;
    }
  }

  /**
   * Whether the container may have run on after its output stream ended. A node's daemon that stops
   * closes the stream cleanly, and the command may exit before the daemon is back.
   */
  private boolean hasOutlived(OutputCopy copy) {
    try {
      return container.endedAt().filter(end -> end.isBefore(copy.endedAt().plus(SKEW))).isEmpty();
    } catch (ApiException unknown) {
      return true;
    }
  }

  /**
   * Reattaches if the output has ended although the container still runs, as when the node's daemon
   * restarts. If the container has exited, only the task's status report is late.
   */
  private void reconnect(RunStream client, OutputCopy ended) {
    try {
      if (container.endedAt().isEmpty()) {
        // Reattach stdin only for a TTY, because the engine has closed any other stdin.
        disconnect();
        incomplete = true;
        connect(client, request.attachStdin() && request.tty());
        client.notice("connected to " + node + " again");
      }
    } catch (ApiException e) {
      if (!incomplete && !ended.isWhole()) {
        incomplete = true;
        client.notice("lost the connection to " + node + ", where the command may go on");
      }
    }
  }

  private void connect(RunStream client, boolean withInput) {
    if (withInput && input == null) {
      input = container.attachInput();
    }
    output = OutputCopy.start(container.attachOutput(), client, request.tty());
  }

  private void disconnect() {
    Optional.ofNullable(input).ifPresent(Duplex::close);
    Optional.ofNullable(output).ifPresent(OutputCopy::close);
    input = null;
  }

  private boolean isOver(RunStream client) {
    return client.isClosed() || task.isOver();
  }

  private List<Long> unsentSize() {
    return Objects.requireNonNull(unsentSize.get());
  }

  private void sendSize() {
    List<Long> size = unsentSize.getAndSet(List.of());
    try {
      if (request.tty() && !size.isEmpty()) {
        container.resize(size);
      }
    } catch (ApiException e) {
      LOG.debug("task {}: not resized: {}", task.id(), e.words());
    }
  }

  /** Sets the terminal size, which takes effect once the container runs. */
  void resize(long rows, long columns) {
    unsentSize.set(List.of(rows, columns));
  }

  void signal(String signal) {
    signalled = true;
    container.signal(signal);
  }

  /** Writes to the command's stdin; blocks while the command does not read. */
  synchronized void type(ByteString bytes, boolean isLast) {
    Duplex open = input;
    if (open == null) {
      throw new ApiException(
          409, "the input is not open (expected: a run with AttachStdin that has started)");
    }
    try {
      open.write(bytes.toArrayUnsafe());
      if (isLast && request.tty()) {
        open.write(new byte[] {4}); // Control-D
      } else if (isLast) {
        open.shutdownOutput();
      }
    } catch (IOException e) {
      // A tunnel to another node accepts even unread input, so this error means it broke.
      if (!container.isLocal()) {
        incomplete = true;
      }
      throw new ApiException(409, "the input is closed: " + e.getMessage());
    }
  }
}
