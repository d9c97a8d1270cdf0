package io.skep.agent.host;

import io.skep.model.ObservedContainer;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sets up overlay networks and published ports in this node's kernel, as the managers specify. A
 * "standalone" container is one that belongs to no task. Thread-safe.
 */
public interface ContainerNetworks extends AutoCloseable {
  /** The {@link #unavailableReason} of a node that has found another Skep daemon on its host. */
  String OTHER_DAEMON = "another Skep daemon carries the networks of this host";

  /**
   * Confirms that the {@link NetworkUpdate} of this version has been applied to the kernel. {@code
   * repairs} describes the settings that another program changed and Skep restored.
   */
  record AppliedState(long version, List<String> repairs) {
    public AppliedState {
      repairs = List.copyOf(repairs);
    }
  }

  void setListener(Consumer<AppliedState> listener);

  /**
   * Reports standalone containers to the managers. The methods must not block, and are called until
   * the managers have the change. They get IDs; a container attached before it had one has a key.
   */
  interface ContainerReporter {
    /** The container was removed, so its address is free. */
    void reportRemoved(String container, String network);

    /** The container was started, stopped or renamed. */
    void reportChanged(String container, String network, ObservedContainer observed);
  }

  void setReporter(ContainerReporter reporter);

  /** Sets the tasks' processes by task ID, for answering other nodes' probes. May block. */
  default void setTaskProcesses(Map<String, ContainerProcesses.ContainerProcess> processes) {}

  /** Sets whether a leader is connected. Without one, the node probes the tasks of other hosts. */
  default void setLeaderConnected(boolean connected) {}

  /** Applies an update from the managers. Updates must arrive in the order they were sent. */
  void update(NetworkUpdate update);

  /** Waits until the managers have sent this node's networks and they are set up, or throws. */
  default void prepareForTask() {
    awaitApplied();
  }

  /**
   * Waits until the running containers can reach all others; a timeout throws an {@code
   * EngineException} (unavailable). Called before a container starts and again afterwards.
   */
  void awaitApplied();

  /**
   * Like {@link #awaitApplied()}, for a standalone container that was just given an address. The
   * response with the address may arrive before the managers' update about its network.
   */
  void awaitApplied(OverlayAttachment attachment);

  /** Prepares for the start of any container, so that its first DNS queries resolve correctly. */
  void beforeStart(String container);

  /**
   * Waits until a container has answered its pending requests, up to the timeout. Called before the
   * container is stopped, when it no longer gets new connections.
   *
   * <p>If other tasks of its service accept connections, this also waits until clients have
   * repeated their DNS queries, because some keep connecting to an address that DNS no longer
   * returns. Otherwise it waits only briefly, because the service is down in the meantime.
   */
  void drain(String taskId, long mainPid, Duration timeout);

  /**
   * Waits, up to the timeout, until the clients of a task that was reported as unhealthy have
   * switched to the other tasks of its service, if there are any.
   */
  void awaitFailover(String task, Duration timeout);

  /** Answers a manager's diagnostic query; may take a few seconds. */
  AgentAnswer answer(AgentQuestion question) throws InterruptedException;

  /** Returns why this node cannot provide swarm networks at all; empty if it can. */
  Optional<String> unavailableReason();

  /** Returns why the last attempt to apply the networks failed; empty if it succeeded. */
  default Optional<String> lastFailure() {
    return Optional.empty();
  }

  /** Returns the conditions that report packet loss to other nodes; empty if there is none. */
  default List<NodeCondition> packetLoss() {
    return List.of();
  }

  /** Returns why this node cannot provide this particular network; empty if it can. */
  Optional<String> unsupportedReason(OverlayNetwork network);

  /** Returns the node's base64 WireGuard public key; empty if it cannot join encrypted networks. */
  Optional<String> wireGuardKey();

  /** Returns the MTU of the device that has this address; empty if it is standard or larger. */
  default Optional<Integer> mtuAt(String address) {
    return Optional.empty();
  }

  /** Returns how many settings were restored since startup after another program changed them. */
  long repairCount();

  /** Removes everything from the kernel, because the node leaves the swarm. */
  void leave();

  /** Stops managing the networks; containers stay connected as they are. */
  @Override
  void close();

  /** Returns a no-op implementation; a non-empty reason is its {@link #unavailableReason}. */
  static ContainerNetworks none(String reason) {
    return new NoContainerNetworks(reason);
  }
}
