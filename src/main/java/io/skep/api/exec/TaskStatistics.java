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
    SwarmView current = view.current();
    TaskContainer container =
        TaskContainer.of(current, task).orElseThrow(() -> new IOException("it has no container"));
    String node =
        current
            .node(container.node())
            .map(entry -> ObjectLookup.hostname(entry.value()))
            .orElse(container.node().value());
    try {
      EngineClient.Response response =
          EngineClient.call(
              engines.of(container.node()),
              "GET",
              "/containers/" + container.name() + "/stats?stream=false",
              ByteString.emptyByteString());
      if (response.head().status() != 200) {
        throw new IOException("the engine of " + node + " has status " + response.head().status());
      }
      return response.body().toArray();
    } catch (ApiException e) {
      throw new IOException(node + ": " + e.getMessage(), e);
    }
  }
}
