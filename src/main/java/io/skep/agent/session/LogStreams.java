package io.skep.agent.session;

import io.skep.protocol.ByteBatches;
import io.skep.protocol.Frame;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogProtocol;
import io.skep.protocol.ManagerCalls;
import io.skep.protocol.TaskLogs;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends task logs that a manager has asked for, with backpressure. Reading stops when the manager
 * ends the request, the connection breaks, or the session ends.
 */
final class LogStreams {
  private static final Logger LOG = LoggerFactory.getLogger(LogStreams.class);

  /** Keep-alives are sent while a log has no output, because an idle connection would be closed. */
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  /** Per session. A client that reads the logs of many tasks uses one stream for each. */
  private static final int MAX_STREAMS = 10_000;

  private final TaskLogs logs;
  private final ManagerCalls calls;
  private final Materializer materializer;
  private final Map<String, ActiveStream> running = new ConcurrentHashMap<>();

  LogStreams(TaskLogs logs, ManagerCalls calls, ActorSystem<?> system) {
    this.logs = logs;
    this.calls = calls;
    this.materializer = Materializer.matFromSystem(system);
  }

  void open(String manager, Frame.Logs request) {
    if (running.size() >= MAX_STREAMS) {
      LOG.warn("already sending {} logs; refused that of task {}", MAX_STREAMS, request.task());
      return;
    }
    // Avoids preMaterialize, whose result Pekko cancels if connecting takes more than 5 s.
    var queue =
        ByteBatches.source()
            .toMat(Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), Keep.both())
            .run(materializer);
    ActiveStream stream = new ActiveStream(queue.first());
    running.put(request.id(), stream);
    calls
        .sendLog(
            manager,
            request.id(),
            Source.fromPublisher(queue.second())
                .map(batch -> request.deflate() ? LogProtocol.deflate(batch) : batch)
                .keepAlive(KEEP_ALIVE_INTERVAL, LogProtocol::keepalive))
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                LOG.debug("the manager did not accept log {}", request.id(), error);
              }
              close(request.id());
            });
    queue.first().whenEnded(() -> close(request.id()));
    stream.setReader(logs.open(request.task(), request.options(), stream));
  }

  void close(String id) {
    ActiveStream stream = running.remove(id);
    if (stream != null) {
      stream.stop();
    }
  }

  void closeAll() {
    running.keySet().forEach(this::close);
  }

  private static final class ActiveStream implements TaskLogs.Sink {
    private final ByteBatches out;
    private @Nullable AutoCloseable reader;
    private boolean stopped;

    ActiveStream(ByteBatches out) {
      this.out = out;
    }

    @Override
    public void line(LogLine line) {
      out.add(LogProtocol.line(line));
    }

    @Override
    public void end(@Nullable String error) {
      out.add(LogProtocol.end(error));
      out.complete();
    }

    synchronized void setReader(AutoCloseable source) {
      reader = source;
      if (stopped) {
        close(source);
      }
    }

    void stop() {
      AutoCloseable source;
      synchronized (this) {
        stopped = true;
        source = reader;
      }
      out.complete();
      if (source != null) {
        close(source);
      }
    }

    private static void close(AutoCloseable reader) {
      try {
        reader.close();
      } catch (Exception e) {
        LOG.warn("cannot close the reader of a task's log", e);
      }
    }
  }
}
