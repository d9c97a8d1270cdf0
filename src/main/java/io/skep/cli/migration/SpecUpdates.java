package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import java.util.function.Consumer;

/** Updates the spec of a node, service or swarm through the API of Docker Swarm or Skep. */
final class SpecUpdates {
  private static final int MAX_ATTEMPTS = 10;

  private SpecUpdates() {}

  /** Reads, modifies and writes a spec, and retries on a version conflict. */
  static void update(ApiClient api, String path, Consumer<ObjectNode> change) {
    for (int attempt = 1; ; attempt++) {
      JsonNode object = api.get(path);
      ObjectNode spec = object.withObject("/Spec");
      change.accept(spec);
      try {
        api.post(path + "/update?version=" + object.at("/Version/Index"), spec);
        return;
      } catch (CommandFailed e) {
        if (attempt == MAX_ATTEMPTS
            || !String.valueOf(e.getMessage()).contains("out of sequence")) {
          throw e;
        }
      }
    }
  }
}
