package io.skep.agent.docker;

import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.LogRequest;
import io.skep.agent.engine.LogSink;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/** Reads the output of a container from the engine's log driver. */
final class ContainerOutput {
  private ContainerOutput() {}

  static void read(EngineApi api, String path, LogRequest request, LogSink sink) {
    try (Response response = api.stream(Method.GET, path, query(request), Map.of())) {
      LogReader reader = new LogReader(sink);
      if (request.tty()) {
        reader.readRaw(response.getBody());
      } else {
        reader.readFrames(response.getBody());
      }
    } catch (EngineException e) {
      // Some log drivers cannot be read. Swarm shows an empty log for them, too.
      if (!e.message().contains("does not support reading")) {
        throw e;
      }
    } catch (IOException e) {
      throw api.connectionFailed(e);
    }
  }

  private static QueryString query(LogRequest request) {
    QueryString queryString =
        QueryString.of("timestamps", 1)
            .and("details", request.details() ? 1 : 0)
            .and("stdout", request.stdout() ? 1 : 0)
            .and("stderr", request.stderr() ? 1 : 0)
            .and("follow", request.follow() ? 1 : 0)
            .and("tail", request.tail() < 0 ? "all" : request.tail());
    Instant since = request.since();
    Instant until = request.until();
    queryString = since == null ? queryString : queryString.and("since", since);
    return until == null ? queryString : queryString.and("until", until);
  }
}
