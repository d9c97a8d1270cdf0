package io.skep.dispatcher;

import io.skep.entity.node.Node;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.protocol.Frame;
import io.skep.protocol.LogOptions;
import io.skep.protocol.LogProtocol;
import io.skep.protocol.TaskLogs;
import io.skep.state.LiveView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Lets the leader read the logs of tasks on any node. Logs of this node come from its engine; other
 * nodes get a request through their session, and stream the log to the control port.
 */
public final class LogBroker implements TaskLogs {
  private static final String INCOMPLETE =
      "rpc error: code = Unknown desc = warning: incomplete log stream. some logs could not be"
          + " retrieved for the following reasons: ";
  private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);

  private final NodeId self;
  private final TaskLogs local; // reads the logs of this node
  private final LiveView live; // the current state of the swarm
  private final ActorSystem<?> system;
  private final ActorRef<SessionServer.Message> sessionServer;
  private final IdSource ids;
  private final Executor blockingExecutor; // runs what blocks on slow clients
  private final Duration timeout; // how long a node may take to start sending
  private final Map<String, LogRequest> requests = new ConcurrentHashMap<>();

  public LogBroker(
      NodeId self,
      TaskLogs local,
      LiveView live,
      ActorSystem<?> system,
      ActorRef<SessionServer.Message> sessionServer,
      IdSource ids,
      Executor blockingExecutor,
      Duration timeout) {
    this.self = self;
    this.local = local;
    this.live = live;
    this.system = system;
    this.sessionServer = sessionServer;
    this.ids = ids;
    this.blockingExecutor = blockingExecutor;
    this.timeout = timeout;
  }

  @Override
  public AutoCloseable open(TaskId task, LogOptions options, Sink sink) {
    // Successive tasks may reuse a container: read this task's time range under the last task's ID.
    LogWindow window = LogWindow.of(live.current(), task, options);
    return read(window.containerOwner(), window.options(), sink);
  }

  private AutoCloseable read(TaskId task, LogOptions options, Sink sink) {
    Optional<NodeId> node = AssignmentBuilder.node(live.current(), task);
    if (node.isEmpty()) {
      blockingExecutor.execute(
          () -> sink.end(INCOMPLETE + "task " + task + " has not been scheduled"));
      return () -> {};
    }
    return node.get().equals(self)
        ? local.open(task, options, sink)
        : requestFromNode(node.get(), task, options, sink);
  }

  private AutoCloseable requestFromNode(NodeId node, TaskId task, LogOptions options, Sink sink) {
    String id = ids.next();
    LogRequest request = new LogRequest(node, sink);
    requests.put(id, request);
    if (isDown(node)) {
      failUnavailable(id);
    } else {
      send(node, new Frame.Logs(id, task, options, true)) // true: accepts compression
          .whenComplete(
              (delivered, failure) -> {
                if (failure != null || !delivered) {
                  failUnavailable(id);
                }
              });
      system
          .scheduler()
          .scheduleOnce(timeout, () -> failIfNotBegun(id, request), system.executionContext());
    }
    return () -> close(id, request);
  }

  private boolean isDown(NodeId node) {
    return live.current().node(node).map(Versioned::value).filter(Node::isDown).isPresent();
  }

  private CompletionStage<Boolean> send(NodeId node, Frame frame) {
    return AskPattern.ask(
        sessionServer,
        (ActorRef<Boolean> replyTo) -> new SessionServer.SendFrame(node, frame, replyTo),
        SEND_TIMEOUT,
        system.scheduler());
  }

  private void failIfNotBegun(String id, LogRequest request) {
    if (!request.begun) {
      failUnavailable(id);
    }
  }

  private void failUnavailable(String id) {
    LogRequest request = requests.remove(id);
    if (request != null) {
      endIncomplete(request, "node " + request.node + " is not available");
    }
  }

  /** Ends the log on another thread, because the sink may block on its client. */
  private void endIncomplete(LogRequest request, String reason) {
    blockingExecutor.execute(() -> request.sink.interrupted(INCOMPLETE + reason));
  }

  private void close(String id, LogRequest request) {
    requests.remove(id, request);
    request.killSwitch.shutdown();
    if (request.begun) {
      return;
    }
    var _ = send(request.node, new Frame.LogsEnd(id));
  }

  /**
   * Receives a log from the node {@code peer}, as identified by its certificate. Completes with
   * false if either side closed it early; fails if this log was not requested from that node.
   */
  public CompletionStage<Boolean> receive(NodeId peer, String id, Source<ByteString, ?> body) {
    Materializer materializer = Materializer.matFromSystem(system);
    LogRequest request = requests.get(id);
    if (request == null || !request.node.equals(peer) || !request.begin()) {
      body.runWith(org.apache.pekko.stream.javadsl.Sink.cancelled(), materializer);
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("log " + id + ": not requested from node " + peer));
    }
    LogProtocol.Reader reader = new LogProtocol.Reader(request.sink::line);
    CompletionStage<Done> all =
        body.via(request.killSwitch.flow())
            .mapAsync(1, bytes -> read(reader, bytes))
            .runWith(org.apache.pekko.stream.javadsl.Sink.ignore(), materializer);
    return all.handle(
        (done, failure) -> {
          boolean wasOpen = requests.remove(id, request);
          if (wasOpen) {
            finish(request, reader);
          }
          return wasOpen && reader.hasEnded();
        });
  }

  /** Decodes a chunk. Completes when the sink has taken it, which gives the node backpressure. */
  private CompletionStage<Done> read(LogProtocol.Reader reader, ByteString bytes) {
    return CompletableFuture.runAsync(() -> reader.read(bytes), blockingExecutor)
        .thenApply(read -> Done.getInstance());
  }

  private void finish(LogRequest request, LogProtocol.Reader reader) {
    String error = reader.error();
    if (!reader.hasEnded()) {
      endIncomplete(request, "node " + request.node + " disconnected unexpectedly");
    } else {
      blockingExecutor.execute(() -> request.sink.end(error));
    }
  }

  private static final class LogRequest {
    final NodeId node;
    final Sink sink;
    final SharedKillSwitch killSwitch = KillSwitches.shared("log");
    volatile boolean begun;

    LogRequest(NodeId node, Sink sink) {
      this.node = node;
      this.sink = sink;
    }

    /** Returns true only the first time. */
    synchronized boolean begin() {
      boolean first = !begun;
      begun = true;
      return first;
    }
  }
}
