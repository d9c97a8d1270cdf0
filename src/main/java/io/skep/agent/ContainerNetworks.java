package io.skep.agent;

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
 * Connects this node's containers to each other and to the world, over networks that span the
 * swarm. Thread-safe.
 */
public interface ContainerNetworks extends AutoCloseable {
  /** The {@link #trouble} of a node that has found another daemon on its host. */
  String OTHER_DAEMON = "another Skep daemon carries the networks of this host";

  /**
   * The kernel is in line with what the managers have said.
   *
   * @param version that of a {@link NetworkUpdate}
   * @param repairs what somebody else had changed and was corrected, in words
   */
  record InLine(long version, List<String> repairs) {
    /** Copies the list. */
    public InLine {
      repairs = List.copyOf(repairs);
    }
  }

  /** Sets who is told when the kernel is in line with a new version, and of repairs. */
  void listen(Consumer<InLine> listener);

  /**
   * Tells the managers of containers that belong to no task. It gets the container's key and the
   * network's id, must not block, and is asked again until they know.
   */
  interface PlainContainers {
    /** The container is gone, so its address is free. */
    void removed(String container, String network);

    /** The container has started, stopped or got another name. */
    void changed(String container, String network, ObservedContainer observed);
  }

  /** Sets who tells the managers of plain containers. */
  void reportTo(PlainContainers managers);

  /**
   * Takes the processes of this node's tasks, by task, so that the host can tell others which of
   * them still run. May block.
   */
  default void watch(Map<String, ContainerProcesses.Seen> processes) {}

  /** Says whether a leader sends news at present. Without one, the node asks the other hosts. */
  default void session(boolean open) {}

  /** Takes news from the managers, in the order in which they were sent. */
  void update(NetworkUpdate update);

  /**
   * Waits until the managers have told this node its networks, and it has set them up for a task
   * that is about to start.
   *
   * @throws io.skep.agent.engine.EngineException (unavailable) if this takes too long
   */
  default void prepare() {
    settle();
  }

  /**
   * Waits until the containers that run now can reach all others. Called before a container starts
   * and again after it.
   *
   * @throws io.skep.agent.engine.EngineException (unavailable) if this takes too long
   */
  void settle();

  /**
   * Waits in the same way for a plain container that has just got an address. The answer with the
   * address may overtake the managers' news of its network.
   */
  void settle(OverlayAttachment attachment);

  /**
   * Prepares any container of the engine for its start, so that its first questions for names get
   * the right answers.
   */
  void beforeStart(String container);

  /**
   * Waits until a container has answered the requests that it has received, but not longer than the
   * limit. Called before it is stopped, when it gets no new connections any more.
   *
   * <p>While other tasks of its service take connections, it also waits until clients have asked
   * for names again: some open connections to an address a little longer than it is answered.
   * Without such tasks it waits for a moment at most, as the service is down in the meantime.
   *
   * @param task the id of its task
   * @param pid its first process
   */
  void drain(String task, long pid, Duration limit);

  /**
   * Waits until the clients of a task that was reported as unhealthy have turned to the others of
   * its service, if there are any, but not longer than the limit.
   */
  void withdraw(String task, Duration limit);

  /** Answers a manager that looks for faults; may take some seconds. */
  AgentAnswer answer(AgentQuestion question) throws InterruptedException;

  /** Why this node cannot do any of this, in words; empty if it can. */
  Optional<String> trouble();

  /** Why the last attempt to apply the networks has failed; empty if it has not. */
  default Optional<String> failure() {
    return Optional.empty();
  }

  /** On which ways to other nodes packets are lost; empty if on none. */
  default List<NodeCondition> packetLoss() {
    return List.of();
  }

  /** Why this node can carry other networks, but not this one, in words; empty if it can. */
  Optional<String> obstacle(OverlayNetwork network);

  /**
   * This node's public key for WireGuard, in base64; empty if it cannot take part in encrypted
   * networks.
   */
  Optional<String> tunnelKey();

  /**
   * The MTU of the device by which this host sends from an address; empty if it is the usual one or
   * larger.
   */
  default Optional<Integer> mtuAt(String address) {
    return Optional.empty();
  }

  /** How many settings that somebody else had changed were corrected since the start. */
  long repairs();

  /** Removes everything from the kernel, as the node leaves the swarm. */
  void leave();

  /** Stops; containers stay connected as they are. */
  @Override
  void close();

  /**
   * Networks on a node that cannot carry them.
   *
   * @param trouble why it cannot, in words; empty if nobody has to know
   */
  static ContainerNetworks none(String trouble) {
    return new NoContainerNetworks(trouble);
  }
}
