package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * A message between an agent and a manager, in the wire format: JSON, where {@code t} is one of the
 * names below. For compatibility these names never change; fields may be added, and receivers
 * ignore unknown fields.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "t")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Frame.Register.class, name = "register"),
  @JsonSubTypes.Type(value = Frame.Describe.class, name = "describe"),
  @JsonSubTypes.Type(value = Frame.Heartbeat.class, name = "beat"),
  @JsonSubTypes.Type(value = Frame.Pace.class, name = "pace"),
  @JsonSubTypes.Type(value = Frame.Reports.class, name = "reports"),
  @JsonSubTypes.Type(value = Frame.Leave.class, name = "leave"),
  @JsonSubTypes.Type(value = Frame.Stop.class, name = "stop"),
  @JsonSubTypes.Type(value = Frame.Assign.class, name = "assign"),
  @JsonSubTypes.Type(value = Frame.Stored.class, name = "stored"),
  @JsonSubTypes.Type(value = Frame.Again.class, name = "again"),
  @JsonSubTypes.Type(value = Frame.Managers.class, name = "managers"),
  @JsonSubTypes.Type(value = Frame.Role.class, name = "role"),
  @JsonSubTypes.Type(value = Frame.Cell.class, name = "cell"),
  @JsonSubTypes.Type(value = Frame.StandBy.class, name = "stand-by"),
  @JsonSubTypes.Type(value = Frame.Neighbours.class, name = "neighbours"),
  @JsonSubTypes.Type(value = Frame.Clocks.class, name = "clocks"),
  @JsonSubTypes.Type(value = Frame.Networks.class, name = "networks"),
  @JsonSubTypes.Type(value = Frame.NetworksApplied.class, name = "networks-applied"),
  @JsonSubTypes.Type(value = Frame.Logs.class, name = "logs"),
  @JsonSubTypes.Type(value = Frame.LogsEnd.class, name = "logs-end"),
  @JsonSubTypes.Type(value = Frame.Tunnel.class, name = "tunnel"),
  @JsonSubTypes.Type(value = Frame.Ask.class, name = "ask"),
  @JsonSubTypes.Type(value = Frame.Answer.class, name = "answer"),
})
public sealed interface Frame {
  /**
   * From the agent: opens the session, and requests all assignments. {@code lacking} are the tasks
   * whose secrets and configs the node has lost; older agents do not send it.
   */
  record Register(
      NodeId node,
      NodeDescription description,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskId> lacking)
      implements Frame {
    public Register {
      lacking = lacking == null ? List.of() : List.copyOf(lacking);
    }
  }

  /** From the agent: the node's description has changed. */
  record Describe(NodeDescription description) implements Frame {}

  /**
   * From either side, about once a second: a heartbeat.
   *
   * @param well whether the node is healthy, so that the heartbeat counts as a sign of life
   * @param at the time by the node's clock; null from a node that is not healthy
   * @param conditions the node's faults, such as a full disk; none from earlier releases
   */
  record Heartbeat(
      boolean well,
      @Nullable Instant at,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NodeCondition> conditions)
      implements Frame {
    public Heartbeat {
      conditions = conditions == null ? List.of() : List.copyOf(conditions);
    }

    public Heartbeat(boolean well, @Nullable Instant at) {
      this(well, at, List.of());
    }

    public Heartbeat(boolean well) {
      this(well, null);
    }
  }

  /**
   * From the manager: multiply the heartbeat interval and its timeouts by this factor. The agent
   * confirms with the same frame; only then does the manager slow its own heartbeats. A session
   * begins with {@link #NORMAL}.
   *
   * @param factor clamped to the range from 1 to 32
   */
  record Pace(int factor) implements Frame {
    private static final int NODES_PER_STEP = 100;
    private static final int MAX_FACTOR = 32;

    /** The pace of swarms with up to 100 nodes. */
    public static final Pace NORMAL = new Pace(1);

    public Pace {
      factor = Math.clamp(factor, 1, MAX_FACTOR);
    }

    /**
     * Returns the pace at which this many nodes send no more heartbeats than 100 normally do, up to
     * the maximum factor. It is a power of two, because each change costs a message to all nodes.
     */
    public static Pace forNodeCount(int nodes) {
      return new Pace(
          Integer.highestOneBit(2 * Math.max(1, Math.ceilDiv(nodes, NODES_PER_STEP)) - 1));
    }

    /**
     * Starts or replaces a periodic timer at this pace. It first fires at a random time within the
     * interval, because all nodes change their pace together.
     */
    public <M> void startTimer(TimerScheduler<M> timers, M message, Duration normal) {
      Duration interval = scale(normal);
      Duration first = Duration.ofNanos(ThreadLocalRandom.current().nextLong(interval.toNanos()));
      timers.startTimerWithFixedDelay(message, message, first, interval);
    }

    public Duration scale(Duration normal) {
      return Duration.ofNanos(normal.toNanos() * factor);
    }
  }

  /** From the agent: task statuses, repeated until {@link Stored} confirms the batch. */
  record Reports(long batch, List<TaskReport> reports) implements Frame {
    public Reports {
      reports = List.copyOf(reports);
    }
  }

  /** From the agent: it leaves the swarm. Sent again later if it is still stopping its tasks. */
  record Leave(@JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean stopping) implements Frame {}

  /** From the agent: its Skep daemon stops and will come back; the tasks keep running. */
  record Stop() implements Frame {}

  /**
   * From the manager: a part of the node's new or changed tasks. {@code more} says that further
   * parts follow, {@code complete} that all tasks are included. The Raft term and the generation, a
   * counter, identify outdated messages; {@code position} is the end of the leader's event log.
   */
  record Assign(
      long term,
      long generation,
      boolean complete,
      boolean more,
      List<AssignedTask> tasks,
      List<TaskId> dropped,
      @Nullable LogPosition position)
      implements Frame {
    public Assign {
      tasks = List.copyOf(tasks);
      dropped = List.copyOf(dropped);
    }
  }

  /** From the manager: a part of a {@link NetworkUpdate}. */
  record Networks(NetworkUpdate update) implements Frame {}

  /** From the agent: it has applied this update. {@code repairs}: network settings it restored. */
  record NetworksApplied(
      long version, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> repairs)
      implements Frame {
    public NetworksApplied {
      repairs = repairs == null ? List.of() : List.copyOf(repairs);
    }
  }

  /** From the manager: the reports of this batch are in the journal. */
  record Stored(long batch) implements Frame {}

  /** From the manager: register again, as on a new session. */
  record Again() implements Frame {}

  /**
   * From a manager: the list of managers and the leader. This is the first frame of a session, and
   * is repeated on changes. Only the leader accepts registrations, so the agent must connect to it.
   *
   * @param term the leader's Raft term; the frame is ignored if a later term is known
   * @param leader the leader's control address, host:port; null while there is no leader
   * @param gossip the leader's gossip address, host:port, if the leader itself sends this frame to
   *     a node of its own {@link Cell}; else null
   * @param managers the control addresses of all managers, host:port
   * @param ids the managers' node IDs by address, for display only; earlier releases send none
   * @param defaults identifies the release whose default behaviours the swarm uses; 0 if unknown
   */
  record Managers(
      long term,
      @Nullable String leader,
      @Nullable String gossip,
      List<String> managers,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> ids,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int defaults)
      implements Frame {
    public Managers {
      managers = List.copyOf(managers);
      ids = Immutable.sortedOrEmpty(ids);
    }

    public Managers(
        long term, @Nullable String leader, @Nullable String gossip, List<String> managers) {
      this(term, leader, gossip, managers, Map.of(), 0);
    }
  }

  /**
   * From the manager: the role of this node, {@code worker} or {@code manager}, or {@link
   * #REMOVED}. It is sent again when the swarm's spec or root CA changes, because the node may need
   * a new certificate for the same role.
   *
   * @param policy a fingerprint that changes with the node's certificate policy, so that the node
   *     need not poll the policy; null from earlier releases
   */
  record Role(String role, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String policy)
      implements Frame {
    public Role(String role) {
      this(role, null);
    }

    /** The node was removed from the swarm; this is the last frame of the session. */
    public static final String REMOVED = "removed";
  }

  /**
   * From the leader: this node belongs to a gossip group ("cell", in which nodes detect each
   * other's failures) without the managers, and must send {@link Neighbours} from now on.
   *
   * @param number the cell's number, from 1
   * @param seed the gossip address to join, host:port; null until a member has reported its own
   */
  record Cell(int number, @Nullable String seed) implements Frame {}

  /**
   * From a manager: while the {@link Pace} is above normal, also keep an unregistered standby
   * session with every other manager, for a faster failover.
   */
  record StandBy() implements Frame {}

  /**
   * From the agent: the state of its gossip group, sent after {@link Cell} and on each change.
   *
   * @param address this node's gossip address, host:port
   * @param alone whether this node reaches no other node
   * @param missing the nodes that this node has seen before and no longer reaches
   */
  record Neighbours(int cell, String address, boolean alone, List<NodeId> missing)
      implements Frame {
    public Neighbours {
      missing = List.copyOf(missing);
    }
  }

  /** From the leader: the nodes with skewed clocks, sent on each change; initially none. */
  record Clocks(List<Clock> apart) implements Frame {
    public Clocks {
      apart = List.copyOf(apart);
    }
  }

  /** A node and its hostname; its clock is this far ahead of most nodes', or behind if negative. */
  record Clock(NodeId node, String name, long seconds) {}

  /** From the manager: stream this task's log to the manager's control port. */
  record Logs(
      String id,
      TaskId task,
      LogOptions options,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean deflate)
      implements Frame {}

  /** From the manager: stop sending this log. */
  record LogsEnd(String id) implements Frame {}

  /** From the manager: a request, answered by an {@link Answer} with the same id. */
  record Ask(long id, AgentQuestion question) implements Frame {}

  record Answer(long id, AgentAnswer answer) implements Frame {}

  /** From the leader: tunnel the node's Docker API to the manager at this control address. */
  record Tunnel(String id, String manager) implements Frame {}
}
