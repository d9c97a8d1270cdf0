package io.skep.api.exec;

import io.skep.api.http.ApiException;
import io.skep.api.proxy.EngineClient;
import io.skep.api.resource.ObjectLookup;
import io.skep.automation.load.LoadMeter;
import io.skep.model.TaskId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.io.IOException;
import org.apache.pekko.util.ByteString;

/** Fetches the statistics of a task from the engine of its node. */
public record TaskStatistics(NodeEngines engines, LiveView view) implements LoadMeter.Engines {
  @Override
  public byte[] statistics(TaskId task) throws IOException {
    SwarmView now = view.current();
    TaskContainer container =
        TaskContainer.of(now, task).orElseThrow(() -> new IOException("it has no container"));
    String node =
        now.node(container.node())
            .map(entry -> ObjectLookup.hostname(entry.value()))
            .orElse(container.node().value());
    try {
      EngineClient.Answer answer =
          EngineClient.call(
              engines.of(container.node()),
              "GET",
              "/containers/" + container.name() + "/stats?stream=false",
              ByteString.emptyByteString());
      if (answer.head().status() != 200) {
        throw new IOException("the engine of " + node + " has status " + answer.head().status());
      }
      return answer.body().toArray();
    } catch (ApiException e) {
      throw new IOException(node + ": " + e.getMessage(), e);
    }
  }
}
