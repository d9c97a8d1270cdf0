package io.skep.agent;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskReport;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The agent's side of its session with the leader's dispatcher: registers the node, checks the
 * order of assignments, and resends task reports until they are stored. Not thread-safe; used by
 * one actor only.
 */
final class DispatcherSession {
  private final NodeId node;
  private final ActorRef<AgentMessage> self;
  private final ReportQueue reports;
  private @Nullable ActorRef<DispatcherMessage> dispatcher;
  private @Nullable NodeDescription description;
  private long term;
  private long generation;
  private boolean registered;
  private boolean leaving;
  private List<TaskId> lacking = List.of();

  /** Creates a session whose report batches are numbered from {@code lastBatch + 1}. */
  DispatcherSession(NodeId node, ActorRef<AgentMessage> self, int most, long before) {
    this.node = node;
    this.self = self;
    this.reports = new ReportQueue(most, before);
  }

  /** Restores the unsent reports, and the tasks whose secrets and configs must be sent again. */
  void begin(TaskStore.Contents contents) {
    contents.tasks().forEach(stored -> stored.unreported().forEach(this::report));
    lacking = contents.lacking();
  }

  /** Switches to another dispatcher, or to none. Each one numbers its assignments afresh. */
  void connect(@Nullable ActorRef<DispatcherMessage> to) {
    dispatcher = to;
    registered = false;
    generation = 0;
    register();
  }

  /** Starts leaving the swarm: the tasks are being stopped, and new assignments are ignored. */
  void leave() {
    leaving = true;
    sayLeaving();
  }

  private void sayLeaving() {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null && leaving) {
      to.tell(new DispatcherMessage.Leaving(node));
    }
  }

  /** Completes leaving the swarm, after all tasks of the node have been removed. */
  void left() {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null) {
      to.tell(new DispatcherMessage.Leave(node));
    }
    connect(null);
  }

  /** Tells the dispatcher that the daemon stops for a restart. */
  void stopping() {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null && !leaving) {
      to.tell(new DispatcherMessage.Stopping(node));
    }
  }

  boolean isTo(ActorRef<DispatcherMessage> other) {
    return other.equals(dispatcher);
  }

  @Nullable ActorRef<DispatcherMessage> dispatcher() {
    return dispatcher;
  }

  /** Whether the managers have sent the full list of this node's tasks. */
  boolean isRegistered() {
    return registered;
  }

  void describe(NodeDescription what) {
    boolean first = description == null;
    description = what;
    ActorRef<DispatcherMessage> to = dispatcher;
    if (first) {
      register();
    } else if (to != null) {
      to.tell(new DispatcherMessage.Describe(node, what));
    }
  }

  private void register() {
    ActorRef<DispatcherMessage> to = dispatcher;
    NodeDescription what = description;
    if (to != null && what != null) {
      to.tell(new DispatcherMessage.Register(node, what, lacking, self));
      sayLeaving();
    }
  }

  /** Records the assignments' term and number; returns false if outdated or the node is leaving. */
  boolean accepts(Assignments order) {
    boolean outOfTurn =
        order.term() < term
            || (order.term() == term && order.generation() <= generation && generation > 0);
    if (outOfTurn) {
      return false;
    }
    boolean gap = !order.complete() && order.generation() != generation + 1;
    term = order.term();
    generation = order.generation();
    if (gap) {
      // Some assignments were lost on the way: register again to get all of them.
      register();
    }
    if (order.complete()) {
      registered = true;
      lacking = List.of();
      send();
    }
    return !leaving;
  }

  /** Tells the managers that their network state has been applied on this node. */
  void inLine(ContainerNetworks.InLine state) {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null) {
      to.tell(new DispatcherMessage.NetworksApplied(node, state.version(), state.repairs(), self));
    }
  }

  /**
   * Sends a heartbeat with this node's clock and conditions (problems such as a full disk). A node
   * that is not registered, or should count as down, sends only the conditions.
   */
  void heartbeat(Instant at, List<NodeCondition> conditions, boolean isAlive) {
    ActorRef<DispatcherMessage> to = dispatcher;
    // A node that rejects its leader must not count as down, or its tasks would run twice.
    boolean refusesOrders =
        conditions.stream().anyMatch(each -> NodeCondition.Type.LEADER_BEHIND.is(each.type()));
    if (to != null && (registered || refusesOrders) && isAlive) {
      to.tell(new DispatcherMessage.Heartbeat(node, self, at, conditions));
    } else if (to != null && !conditions.isEmpty()) {
      to.tell(new DispatcherMessage.Unwell(node, conditions));
    }
  }

  void report(TaskReport report) {
    reports.add(report);
    release();
  }

  /** Queues a report without sending it, until the next {@link #report} or {@link #release}. */
  void hold(TaskReport report) {
    reports.hold(report);
  }

  void release() {
    reports.release();
    if (!reports.isUnderWay()) {
      send();
    }
  }

  /** Handles the confirmation that a batch is stored, and returns the reports of that batch. */
  List<TaskReport> stored(long batch) {
    List<TaskReport> done = reports.stored(batch);
    if (!reports.isUnderWay()) {
      send();
    }
    return done;
  }

  /** Requests all assignments again, in case a message was lost. */
  void refresh() {
    if (!leaving) {
      register();
    }
  }

  /** Resends whatever has not been acknowledged: the reports, or the registration. */
  void repeat() {
    if (registered) {
      send();
    } else {
      register();
    }
  }

  private void send() {
    ActorRef<DispatcherMessage> to = dispatcher;
    List<TaskReport> batch = to == null || !registered ? List.of() : reports.batch();
    if (to != null && !batch.isEmpty()) {
      to.tell(new DispatcherMessage.Reports(node, reports.number(), batch, self));
    }
  }
}
