package io.skep.dispatcher;

import io.skep.entity.cluster.Branch;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.LogPosition;
import io.skep.protocol.NetworkUpdate;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the sessions of connected agents, and sends each the changes to its task assignments and
 * overlay networks. A view is a snapshot of the swarm state. A "draining" task's stop order waits
 * until no node sends it new connections. Not thread-safe; owned by the dispatcher actor.
 */
final class AgentSessions {
  private static final class Session {
    final ActorRef<AgentMessage> agent;

    /** For each task that was sent, the log index of the event behind its assignment. */
    final Map<TaskId, Long> sentTasks = new HashMap<>();

    long generation; // counts the assignment messages to the node

    /** The last network version that was sent. */
    long sentVersion;

    /** The last network version that the node has applied to its kernel. */
    long appliedVersion;

    Session(ActorRef<AgentMessage> agent) {
      this.agent = agent;
    }

    void send(NetworkUpdate update) {
      sentVersion = update.version();
      agent.tell(new AgentMessage.Networks(update));
    }
  }

  /** The assignment changes for one node. */
  private static final class Delta {
    final Map<TaskId, AssignedTask> tasks = new LinkedHashMap<>();
    final Set<TaskId> dropped = new LinkedHashSet<>();
  }

  private final long term;
  private final int smallSwarmSize;

  /** The log position of the latest view; null before the first view. */
  private @Nullable LogPosition position;

  private final AssignmentBuilder assignments;
  private final Map<NodeId, Session> sessions = new HashMap<>();
  private final Map<NodeId, Long> generations = new HashMap<>();
  private final DrainingTasks draining;

  /** The network state, and which part of it each node needs; null while nodes need none. */
  private @Nullable NetworkScopes scopes;

  /** Adds the values from secret drivers to assignments before they are sent. */
  private UnaryOperator<List<AssignedTask>> secretSupplier = UnaryOperator.identity();

  AgentSessions(long term, AssignmentBuilder assignments, FailureDetectorSettings settings) {
    this(term, assignments, settings, NetworkScopes.SMALL_SWARM_SIZE);
  }

  /** In a swarm of up to {@code smallSwarmSize} nodes, each node learns of all others. */
  AgentSessions(
      long term,
      AssignmentBuilder assignments,
      FailureDetectorSettings settings,
      int smallSwarmSize) {
    this.draining = new DrainingTasks(settings.silenceTimeout());
    this.smallSwarmSize = smallSwarmSize;
    this.term = term;
    this.assignments = assignments;
  }

  /**
   * Opens a session, which replaces the node's previous one, and sends all assignments. The tasks
   * in {@code needPayloads} get their secrets and configs again although they have a container.
   */
  void open(NodeId node, ActorRef<AgentMessage> agent, SwarmView view, List<TaskId> needPayloads) {
    updatePosition(view);
    Session session = new Session(agent);
    session.generation = generations.getOrDefault(node, 0L);
    Session previous = sessions.put(node, session);
    NetworkScopes networkState = scopes(view);
    if (previous != null && previous.agent.equals(agent)) {
      // The same agent is only asking for its tasks again.
      session.sentVersion = previous.sentVersion;
      session.appliedVersion = previous.appliedVersion;
    } else if (networkState != null) {
      session.send(networkState.fullUpdate(node.value()));
    } else if (!view.shared().addresses().isUnused()) {
      // The node may have been offline when the last network or published port was removed.
      session.send(NetworkFeed.reset(view, node));
    }
    List<AssignedTask> tasks = assignments.all(view, node, needPayloads);
    tasks.forEach(task -> session.sentTasks.put(task.id(), task.causeIndex()));
    send(node, session, true, tasks, List.of());
  }

  private void updatePosition(SwarmView view) {
    // A restore from backup or a forced new cluster starts a new branch of the log.
    List<Branch> branches = view.cluster() == null ? List.of() : view.cluster().value().branches();
    position =
        new LogPosition(
            branches.isEmpty() ? "" : branches.getLast().id(),
            position == null ? view.index() : position.inherited(), // the first view's index
            view.index());
  }

  void setSecretSupplier(UnaryOperator<List<AssignedTask>> supplier) {
    secretSupplier = supplier;
  }

  /** Sends a task again, with its secrets and configs. */
  void resend(SwarmView view, TaskId id) {
    AssignedTask task = assignments.of(view, id, true).orElse(null);
    Session session = task == null ? null : sessions.get(task.nodeId());
    if (task != null && session != null) {
      send(task.nodeId(), session, false, List.of(task), List.of());
    }
  }

  /** Closes the session if it belongs to this agent; returns whether it did. */
  boolean close(NodeId node, ActorRef<AgentMessage> agent) {
    Session session = sessions.get(node);
    return session != null && session.agent.equals(agent) && sessions.remove(node) != null;
  }

  void close(NodeId node) {
    sessions.remove(node);
  }

  boolean belongsTo(NodeId node, ActorRef<AgentMessage> agent) {
    Session session = sessions.get(node);
    return session != null && session.agent.equals(agent);
  }

  boolean isOpen(NodeId node) {
    return sessions.containsKey(node);
  }

  /** Sends agents the events' changes, except task statuses, which they report themselves. */
  void applyChanges(SwarmView before, SwarmView after, List<LoggedEvent> events, Instant now) {
    updatePosition(before);
    updatePosition(after);
    NetworkScopes networkState = scopes(before);
    sendNetworkChanges(before, after, events);
    Map<NodeId, Delta> deltas = new LinkedHashMap<>();
    for (LoggedEvent event : events) {
      if (event.recorded().event() instanceof TaskEvent change
          && !(change instanceof TaskEvent.TaskStatusChanged)) {
        TaskId id = new TaskId(event.id());
        if (DrainingTasks.mustWait(before, after, id)) {
          draining.add(id, after.index(), clientNodes(networkState, before, id), now);
        } else if (!draining.contains(id) || !after.tasks().containsKey(id)) {
          applyChanges(before, after, id, deltas);
        }
      } else if (event.recorded().event() instanceof NetworkEvent.NetworkRemoved) {
        resendWithoutNetwork(after, event.id(), deltas);
        // DATA events are about local volumes.
      } else if (event.kind() == EntityKind.SERVICE || event.kind() == EntityKind.DATA) {
        AssignedDependencies.tasksToResend(before, after, event)
            .forEach(task -> queueResend(after, task, deltas));
      }
    }
    send(deltas);
  }

  /** Returns the network state, built from the view on first use; null if nodes need none. */
  private @Nullable NetworkScopes scopes(SwarmView view) {
    if (scopes == null && NetworkFeed.isNeeded(view)) {
      scopes = NetworkScopes.of(NetworkFeed.fullState(view), smallSwarmSize);
    }
    return scopes;
  }

  /** Returns the nodes that could send connections to the task. */
  private static List<NodeId> clientNodes(
      @Nullable NetworkScopes networkState, SwarmView view, TaskId task) {
    return networkState == null
        ? List.copyOf(view.nodes().keySet())
        : networkState
            .nodesThatNeed(task.value(), ids(view.nodes().keySet()))
            .map(NodeId::new)
            .toList();
  }

  private static Supplier<Stream<String>> ids(Set<NodeId> nodes) {
    return () -> nodes.stream().map(NodeId::value);
  }

  void onNetworksApplied(NodeId node, ActorRef<AgentMessage> agent, long version) {
    Session session = sessions.get(node);
    if (session != null && session.agent.equals(agent)) {
      session.appliedVersion = Math.max(session.appliedVersion, version);
    }
  }

  /** Sends the stop orders that were held back until the tasks got no new connections. */
  void sendDelayedStops(SwarmView view, Instant now) {
    if (draining.isEmpty()) {
      return;
    }
    Map<NodeId, Delta> deltas = new LinkedHashMap<>();
    draining
        .release(view, (node, version) -> hasApplied(view, node, version), now)
        .forEach(task -> applyChanges(view, view, task, deltas));
    send(deltas);
  }

  /** Whether the node has applied the version or is not ready. A ready node needs a session. */
  private boolean hasApplied(SwarmView view, NodeId node, long version) {
    Session session = sessions.get(node);
    return view.node(node).filter(each -> each.value().isReady()).isEmpty()
        || (session != null && session.appliedVersion >= Math.min(version, session.sentVersion));
  }

  private void send(Map<NodeId, Delta> deltas) {
    deltas.forEach(
        (node, delta) -> {
          Session session = sessions.get(node);
          if (session != null) {
            send(
                node,
                session,
                false,
                List.copyOf(delta.tasks.values()),
                List.copyOf(delta.dropped));
          }
        });
  }

  /** Sends network changes; they must precede the tasks that depend on them. */
  private void sendNetworkChanges(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    NetworkScopes oldScopes = scopes;
    if (oldScopes == null) {
      NetworkScopes first = scopes(after);
      if (first != null) {
        sessions.forEach((node, session) -> session.send(first.fullUpdate(node.value())));
      }
      return;
    }
    NetworkUpdate changes = NetworkFeed.changes(before, after, events);
    NetworkScopes newScopes = oldScopes.with(changes);
    ScopedChanges.byNode(oldScopes, newScopes, changes, ids(sessions.keySet()))
        .forEach(
            (node, update) -> {
              Session session = sessions.get(new NodeId(node));
              if (session != null) {
                session.send(update);
              }
            });
    scopes = NetworkFeed.isNeeded(after) ? newScopes : null;
  }

  /**
   * Resends the tasks that still refer to a removed network, without that network, because a node
   * keeps a network for as long as an assigned task needs it.
   */
  private void resendWithoutNetwork(SwarmView view, String network, Map<NodeId, Delta> deltas) {
    for (NodeId node : sessions.keySet()) {
      for (TaskId id : view.tasksOn(node)) {
        Versioned<Task> task = view.tasks().get(id);
        if (task != null && AssignedNetworks.refersTo(view, task.value(), network)) {
          queueResend(view, id, deltas);
        }
      }
    }
  }

  private void queueResend(SwarmView view, TaskId id, Map<NodeId, Delta> deltas) {
    assignments
        .of(view, id)
        .ifPresent(
            each -> deltas.computeIfAbsent(each.nodeId(), _ -> new Delta()).tasks.put(id, each));
  }

  private void applyChanges(
      SwarmView before, SwarmView after, TaskId id, Map<NodeId, Delta> deltas) {
    Optional<AssignedTask> task = assignments.of(after, id);
    NodeId node =
        task.map(AssignedTask::nodeId).or(() -> AssignmentBuilder.node(before, id)).orElse(null);
    Session session = node == null ? null : sessions.get(node);
    if (node == null || session == null) {
      return;
    }
    if (task.isEmpty()) {
      if (session.sentTasks.remove(id) != null) {
        Delta delta = deltas.computeIfAbsent(node, key -> new Delta());
        delta.tasks.remove(id);
        delta.dropped.add(id);
      }
      return;
    }
    long desiredIndex = task.get().causeIndex();
    Long previousIndex = session.sentTasks.put(id, desiredIndex);
    if (previousIndex == null || previousIndex != desiredIndex) {
      deltas.computeIfAbsent(node, key -> new Delta()).tasks.put(id, task.get());
    }
  }

  private void send(
      NodeId node,
      Session session,
      boolean complete,
      List<AssignedTask> tasks,
      List<TaskId> dropped) {
    session.generation++;
    generations.put(node, session.generation);
    session.agent.tell(
        new Assignments(
            term, session.generation, complete, secretSupplier.apply(tasks), dropped, position));
  }
}
