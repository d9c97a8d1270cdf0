package io.skep.entity.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A node's observed {@link NodeState}, the reason for that state, and its IP address. */
@DockerJson
public record NodeStatus(
    String state, @Nullable String message, @JsonProperty("Addr") @Nullable String address) {
  /** The message for a node that was left out when the swarm was restored as a separate one. */
  public static final String OMITTED_BY_RESTORE = "the swarm was restored without this node";

  /** The message for a node in state unknown whose host may have failed. */
  public static final String SILENT = "it does not answer; its tasks are kept until it is down";

  /** The end of the message for a node in state unknown of which only the daemon is down. */
  public static final String DAEMON_DOWN_SUFFIX = "its tasks run on until it is back";

  public static final String LEFT_SWARM_MESSAGE = "node left the swarm";

  /** The message for a worker between its promotion and its first session as a manager. */
  public static final String PROMOTED = "it is becoming a manager; its tasks run on";

  public NodeStatus(NodeState state, @Nullable String message, @Nullable String address) {
    this(state.toString(), message, address);
  }
}
