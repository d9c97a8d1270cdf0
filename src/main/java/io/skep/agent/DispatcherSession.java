package io.skep.agent;

import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.store.TaskStore;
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
 * order of assignments (lists of the node's tasks, either complete or only the changes), and
 * resends task status reports until they are stored. Not thread-safe; used by one actor only.
 */
final class DispatcherSession {
  private final NodeId node;
  private final ActorRef<AgentMessage> self;
  private final ReportQueue reports;
  private @Nullable ActorRef<DispatcherMessage> dispatcher;
  private @Nullable NodeDescription description;
  private long term; // the latest Raft term of a leader
  private long generation; // the sequence number of the last assignments
  private boolean registered;
  private boolean leaving;
  private List<TaskId> tasksMissingPayloads = List.of(); // payloads: secrets and configs

  /** Creates a session whose report batches are numbered from {@code lastBatch + 1}. */
  DispatcherSession(NodeId node, ActorRef<AgentMessage> self, int maxBatchSize, long lastBatch) {
    this.node = node;
    this.self = self;
    this.reports = new ReportQueue(maxBatchSize, lastBatch);
  }

  /** Restores the unsent reports, and the tasks whose secrets and configs must be sent again. */
  void restore(TaskStore.Contents contents) {
    contents.tasks().forEach(stored -> stored.unreported().forEach(this::report));
    tasksMissingPayloads = contents.tasksMissingPayloads();
  }

  /** Switches to another dispatcher, or to none. Each one numbers its assignments afresh. */
  void connect(@Nullable ActorRef<DispatcherMessage> target) {
    dispatcher = target;
    registered = false;
    generation = 0;
    register();
  }

  /** Starts leaving the swarm: the tasks are being stopped, and new assignments are ignored. */
  void startLeaving() {
    leaving = true;
    notifyIfLeaving();
  }

  private void notifyIfLeaving() {
    ActorRef<DispatcherMessage> target = dispatcher;
    if (target != null && leaving) {
      target.tell(new DispatcherMessage.Leaving(node));
    }
  }

  /** Completes leaving the swarm, after all tasks of the node have been removed. */
  void finishLeaving() {
    ActorRef<DispatcherMessage> target = dispatcher;
    if (target != null) {
      target.tell(new DispatcherMessage.Leave(node));
    }
    connect(null);
  }

  void notifyRestarting() {
    ActorRef<DispatcherMessage> target = dispatcher;
    if (target != null && !leaving) {
      target.tell(new DispatcherMessage.Stopping(node));
    }
  }

  boolean isConnectedTo(ActorRef<DispatcherMessage> other) {
    return other.equals(dispatcher);
  }

  @Nullable ActorRef<DispatcherMessage> dispatcher() {
    return dispatcher;
  }

  /** Whether the managers have sent the full list of this node's tasks. */
  boolean isRegistered() {
    return registered;
  }

  void updateDescription(NodeDescription current) {
    boolean first = description == null;
    description = current;
    ActorRef<DispatcherMessage> target = dispatcher;
    if (first) {
      register();
    } else if (target != null) {
      target.tell(new DispatcherMessage.Describe(node, current));
    }
  }

  private void register() {
    ActorRef<DispatcherMessage> target = dispatcher;
    NodeDescription current = description;
    if (target != null && current != null) {
      target.tell(new DispatcherMessage.Register(node, current, tasksMissingPayloads, self));
      notifyIfLeaving();
    }
  }

  /** Records the assignments' term and number; returns false if outdated or the node is leaving. */
  boolean accept(Assignments assignments) {
    boolean isOutdated =
        assignments.term() < term
            || (assignments.term() == term
                && assignments.generation() <= generation
                && generation > 0);
    if (isOutdated) {
      return false;
    }
    boolean gap = !assignments.complete() && assignments.generation() != generation + 1;
    term = assignments.term();
    generation = assignments.generation();
    if (gap) {
      // Some assignments were lost on the way: register again to get all of them.
      register();
    }
    if (assignments.complete()) {
      registered = true;
      tasksMissingPayloads = List.of();
      sendReports();
    }
    return !leaving;
  }

  void notifyNetworksApplied(ContainerNetworks.AppliedState state) {
    ActorRef<DispatcherMessage> target = dispatcher;
    if (target != null) {
      target.tell(
          new DispatcherMessage.NetworksApplied(node, state.version(), state.repairs(), self));
    }
  }

  /**
   * Sends a heartbeat with this node's clock and conditions (problems such as a full disk). A node
   * that is not registered, or should count as down, sends only the conditions.
   */
  void heartbeat(Instant now, List<NodeCondition> conditions, boolean isAlive) {
    ActorRef<DispatcherMessage> target = dispatcher;
    // LEADER_BEHIND: the node ignores a leader that lacks events which the node has acted on. Such
    // a node must not count as down, or its tasks would run twice.
    boolean rejectsLeader =
        conditions.stream().anyMatch(each -> NodeCondition.Type.LEADER_BEHIND.is(each.type()));
    if (target != null && (registered || rejectsLeader) && isAlive) {
      target.tell(new DispatcherMessage.Heartbeat(node, self, now, conditions));
    } else if (target != null && !conditions.isEmpty()) {
      target.tell(new DispatcherMessage.Unhealthy(node, conditions));
    }
  }

  void report(TaskReport report) {
    reports.add(report);
    flushReports();
  }

  /** Queues a report until the next {@link #report} or {@link #flushReports}. */
  void queueReport(TaskReport report) {
    reports.addDeferred(report);
  }

  void flushReports() {
    reports.markAllDue();
    if (!reports.hasBatchInFlight()) {
      sendReports();
    }
  }

  /** Handles the confirmation that a batch is stored, and returns the reports of that batch. */
  List<TaskReport> acknowledge(long batch) {
    List<TaskReport> acknowledged = reports.acknowledge(batch);
    if (!reports.hasBatchInFlight()) {
      sendReports();
    }
    return acknowledged;
  }

  /** Requests all assignments again, in case a message was lost. */
  void refresh() {
    if (!leaving) {
      register();
    }
  }

  /** Resends whatever has not been acknowledged: the reports, or the registration. */
  void resend() {
    if (registered) {
      sendReports();
    } else {
      register();
    }
  }

  private void sendReports() {
    ActorRef<DispatcherMessage> target = dispatcher;
    List<TaskReport> batch = target == null || !registered ? List.of() : reports.currentBatch();
    if (target != null && !batch.isEmpty()) {
      target.tell(new DispatcherMessage.Reports(node, reports.batchNumber(), batch, self));
    }
  }
}
