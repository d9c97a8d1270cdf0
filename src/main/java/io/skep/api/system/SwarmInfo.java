package io.skep.api.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.http.ApiVersion;
import io.skep.model.ClusterId;
import io.skep.model.Default;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The swarm's state for the system endpoints; no method blocks. */
public interface SwarmInfo {

  /** Completes when the daemon, after starting, has determined whether it is in a swarm. */
  CompletionStage<?> whenStateKnown();

  LocalNodeState state();

  /** Whether this node is a manager that serves the swarm's API. */
  boolean controlAvailable();

  /** The release, by its storage format number, whose default behaviours the swarm uses. */
  default int defaultsVersion() {
    return Default.NEWEST;
  }

  /** The ID of the swarm, if this node is one of its managers. */
  default Optional<ClusterId> swarmId() {
    return Optional.empty();
  }

  /** The {@code Swarm} object of {@code GET /info}, in the format of this API version. */
  CompletionStage<JsonNode> infoSection(ApiVersion version);

  /** The {@code Swarm} object of a node that is not in a swarm. */
  static JsonNode inactive() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("NodeID", "")
        .put("NodeAddr", "")
        .put("LocalNodeState", LocalNodeState.INACTIVE.apiName())
        .put("ControlAvailable", false)
        .put("Error", "")
        .putNull("RemoteManagers");
  }
}
