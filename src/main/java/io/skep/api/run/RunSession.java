package io.skep.api.run;

import io.skep.api.http.ApiException;
import io.skep.api.http.message.Duplex;
import io.skep.entity.task.Task;
import io.skep.model.OneOffNames;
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
 * One client's session with a one-off task ({@code skep run}) that has been assigned to a node:
 * attaches to the prepared container, starts it, and streams its output and outcome. One thread
 * runs {@link #serve}; other threads deliver input, resizes and signals.
 */
final class RunSession {
  private static final Logger LOG = LoggerFactory.getLogger(RunSession.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration NOTICE_DELAY = Duration.ofSeconds(5);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMillis(500);

  /** How long to wait for a connection, or for the rest of the output. */
  private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(20);

  private static final String CONNECTION_LOST =
      "the connection to the task's node broke, so output or input may be missing";

  private final RunTask task;
  private final RunRequest request;
  private final RunContainer container;
  private final String node;
  private final AtomicReference<List<Long>> unsentSize;
  private volatile @Nullable Duplex input;
  private @Nullable OutputCopier output;
  private volatile boolean streamsIncomplete;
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
      task.keepLeaseAlive(); // the leader removes a task whose lease expires
      client.sendCreated(task.id(), container.name(), node);
      // The command does not get the anonymous volumes that the service's own task retains.
      task.current().stream()
          .flatMap(
              it ->
                  new LocalData(task.view())
                          .retainedVolumes()
                          .namesForSlot(OneOffNames.realServiceName(it.serviceName()), it.slot())
                          .stream())
          .forEach(
              volume ->
                  client.sendNotice(
                      "the command gets an empty volume in place of the anonymous volume "
                          + volume
                          + "; use docker exec for its files"));
      RunOutcome failure = null;
      try {
        if (prepare(client) && start(client) && request.detach()) {
          return;
        }
      } catch (ApiException e) {
        failure = new RunOutcome(null, e.message());
      }
      // If this client has sent a signal, being stopped from outside is not an error.
      RunOutcome outcome =
          task.outcome().map(it -> signalled ? it.withoutStopError() : it).orElse(failure);
      task.remove();
      task.close();
      if (outcome != null) {
        client.sendEnded(
            streamsIncomplete && outcome.error() == null
                ? new RunOutcome(outcome.exitCode(), CONNECTION_LOST)
                : outcome);
      }
      // Stay connected until the task stops, or the command would see a normal end of input.
      RunTask.pollUntil(STREAM_TIMEOUT, task::isOver);
    } finally {
      disconnect();
    }
  }

  /** Waits for the container and attaches to it; returns whether the command is to start. */
  private boolean prepare(RunStream client) {
    awaitState(client, TaskState.READY, "preparing the image and the container");
    long since = System.nanoTime();
    while (!request.detach() && output == null && !isOver(client)) {
      try {
        connect(client, request.attachStdin());
      } catch (ApiException e) {
        if (e.status() < 500 || System.nanoTime() - since > STREAM_TIMEOUT.toNanos()) {
          throw new ApiException(e.status(), "the command was not started: " + e.message());
        }
        RunTask.pollUntil(POLL_INTERVAL, () -> isOver(client));
      }
    }
    return !isOver(client);
  }

  /** Starts the command and, unless it is detached, follows it. Returns whether it has run. */
  private boolean start(RunStream client) {
    try {
      task.start();
    } catch (ApiException e) {
      throw new ApiException(e.status(), "the command may have started: " + e.message());
    }
    if (!request.detach()) {
      client.sendStarted();
    }
    awaitState(client, TaskState.RUNNING, "");
    boolean hasRun = task.current().map(Task::runningAt).isPresent();
    if (!request.detach()) {
      follow(client);
    } else if (hasRun) {
      client.sendStarted();
    }
    return hasRun;
  }

  /** Waits for a state. If that is slow, reports the task's error or else the default reason. */
  private void awaitState(RunStream client, TaskState state, String defaultReason) {
    String lastReason = "";
    while (!RunTask.pollUntil(NOTICE_DELAY, () -> isOver(client) || task.hasReached(state))) {
      String reason = task.current().map(it -> it.status().err()).orElse(defaultReason);
      if (!reason.isEmpty() && !reason.equals(lastReason)) {
        client.sendNotice("waiting for " + node + ": " + reason);
        lastReason = reason;
      }
    }
  }

  /** Streams output until the task ends, reconnecting if needed, then waits for the rest. */
  private void follow(RunStream client) {
    boolean outputEndedEarly = false;
    while (!isOver(client)) {
      OutputCopier copier = Objects.requireNonNull(output);
      sendSize();
      if (!copier.hasEnded()) {
        RunTask.pollUntil(
            POLL_INTERVAL, () -> isOver(client) || copier.hasEnded() || !unsentSize().isEmpty());
      } else if (!RunTask.pollUntil(POLL_INTERVAL, () -> isOver(client))) {
        outputEndedEarly = true;
        reconnect(client, copier);
      }
    }
    OutputCopier last = Objects.requireNonNull(output);
    Duration timeout =
        task.outcome().map(RunOutcome::exitCode).isPresent() ? STREAM_TIMEOUT : Duration.ZERO;
    boolean done;
    do {
      done = RunTask.pollUntil(timeout, () -> last.hasEnded() || client.isClosed());
    } while (!done && !timeout.isZero() && !last.isSilentFor(timeout));
    if (!last.endedCleanly() || (outputEndedEarly && outlivedOutput(last))) {
      streamsIncomplete = true;
    }
  }

  /**
   * Whether the container may have run on after its output stream ended. A Skep daemon that stops
   * closes the stream cleanly, and the command may exit before the daemon is back.
   */
  private boolean outlivedOutput(OutputCopier copier) {
    try {
      return container
          .endedAt()
          .filter(end -> end.isBefore(copier.endedAt().plus(MAX_CLOCK_SKEW)))
          .isEmpty();
    } catch (ApiException unknown) {
      return true;
    }
  }

  /**
   * Reattaches if the output has ended although the container still runs, as when the node's daemon
   * restarts. If the container has exited, only the task's status report is late.
   */
  private void reconnect(RunStream client, OutputCopier ended) {
    try {
      if (container.endedAt().isEmpty()) {
        // Reattach stdin only for a TTY, because the Docker Engine has closed any other stdin.
        disconnect();
        streamsIncomplete = true;
        connect(client, request.attachStdin() && request.tty());
        client.sendNotice("connected to " + node + " again");
      }
    } catch (ApiException e) {
      if (!streamsIncomplete && !ended.endedCleanly()) {
        streamsIncomplete = true;
        client.sendNotice("lost the connection to " + node + ", where the command may go on");
      }
    }
  }

  private void connect(RunStream client, boolean withInput) {
    if (withInput && input == null) {
      input = container.attachInput();
    }
    output = OutputCopier.start(container.attachOutput(), client, request.tty());
  }

  private void disconnect() {
    Optional.ofNullable(input).ifPresent(Duplex::close);
    Optional.ofNullable(output).ifPresent(OutputCopier::close);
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
      LOG.debug("task {}: not resized: {}", task.id(), e.message());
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
  synchronized void writeInput(ByteString bytes, boolean isLast) {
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
        streamsIncomplete = true;
      }
      throw new ApiException(409, "the input is closed: " + e.getMessage());
    }
  }
}
