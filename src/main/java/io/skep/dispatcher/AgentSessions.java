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
 * to the overlay networks. Not thread-safe; owned by the dispatcher actor.
 */
final class AgentSessions {
  private static final class Session {
    final ActorRef<AgentMessage> agent;

    /** For each task that was sent, the log index of the event behind its assignment. */
    final Map<TaskId, Long> told = new HashMap<>();

    long generation;

    /** The last network version that was sent. */
    long sent;

    /** The last network version that the node has applied to its kernel. */
    long applied;

    Session(ActorRef<AgentMessage> agent) {
      this.agent = agent;
    }

    void tell(NetworkUpdate update) {
      sent = update.version();
      agent.tell(new AgentMessage.Networks(update));
    }
  }

  /** The assignment changes for one node. */
  private static final class Delta {
    final Map<TaskId, AssignedTask> tasks = new LinkedHashMap<>();
    final Set<TaskId> dropped = new LinkedHashSet<>();
  }

  private final long term;
  private final int small;

  /** The log position of the latest view; null before the first view. */
  private @Nullable LogPosition position;

  private final Assignment assignment;
  private final Map<NodeId, Session> sessions = new HashMap<>();
  private final Map<NodeId, Long> generations = new HashMap<>();
  private final DrainedTasks draining;

  /** The network state that was sent to the nodes; null while they need none. */
  private @Nullable NetworkScopes scopes;

  /** Adds the values from secret drivers to assignments before they are sent. */
  private UnaryOperator<List<AssignedTask>> supply = UnaryOperator.identity();

  AgentSessions(long term, Assignment assignment, FailureDetectorSettings nodes) {
    this(term, assignment, nodes, NetworkScopes.SMALL);
  }

  /** Creates sessions with a custom node count up to which each node learns of all nodes. */
  AgentSessions(long term, Assignment assignment, FailureDetectorSettings nodes, int small) {
    this.draining = new DrainedTasks(nodes.silent());
    this.small = small;
    this.term = term;
    this.assignment = assignment;
  }

  /**
   * Opens a session, which replaces the node's previous one, and sends all assignments.
   *
   * @param lacking tasks that need their secrets and configs again although they have a container
   */
  void open(NodeId node, ActorRef<AgentMessage> agent, SwarmView view, List<TaskId> lacking) {
    see(view);
    Session session = new Session(agent);
    session.generation = generations.getOrDefault(node, 0L);
    Session last = sessions.put(node, session);
    NetworkScopes known = scopes(view);
    if (last != null && last.agent.equals(agent)) {
      // The same agent is only asking for its tasks again.
      session.sent = last.sent;
      session.applied = last.applied;
    } else if (known != null) {
      session.tell(known.all(node.value()));
    } else if (!view.shared().addresses().isUnused()) {
      // The node may have been offline when the last network or published port was removed.
      session.tell(NetworkFeed.nothing(view, node));
    }
    List<AssignedTask> tasks = assignment.all(view, node, lacking);
    tasks.forEach(task -> session.told.put(task.id(), task.causeIndex()));
    tell(node, session, true, tasks, List.of());
  }

  private void see(SwarmView view) {
    List<Branch> branches = view.cluster() == null ? List.of() : view.cluster().value().branches();
    position =
        new LogPosition(
            branches.isEmpty() ? "" : branches.getLast().id(),
            position == null ? view.index() : position.inherited(),
            view.index());
  }

  void supplyBy(UnaryOperator<List<AssignedTask>> drivers) {
    supply = drivers;
  }

  /** Sends a task again, with its secrets and configs. */
  void resend(SwarmView view, TaskId id) {
    AssignedTask task = assignment.of(view, id, true).orElse(null);
    Session session = task == null ? null : sessions.get(task.nodeId());
    if (task != null && session != null) {
      tell(task.nodeId(), session, false, List.of(task), List.of());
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

  boolean isWith(NodeId node, ActorRef<AgentMessage> agent) {
    Session session = sessions.get(node);
    return session != null && session.agent.equals(agent);
  }

  boolean isOpen(NodeId node) {
    return sessions.containsKey(node);
  }

  /**
   * Sends the agents what the events changed for them. Skips task status changes, because agents
   * report those themselves.
   */
  void follow(SwarmView before, SwarmView after, List<LoggedEvent> events, Instant now) {
    see(before);
    see(after);
    NetworkScopes known = scopes(before);
    tellNetworks(before, after, events);
    Map<NodeId, Delta> deltas = new LinkedHashMap<>();
    for (LoggedEvent event : events) {
      if (event.recorded().event() instanceof TaskEvent change
          && !(change instanceof TaskEvent.TaskStatusChanged)) {
        TaskId id = new TaskId(event.id());
        if (DrainedTasks.mustWait(before, after, id)) {
          draining.add(id, after.index(), senders(known, before, id), now);
        } else if (!draining.contains(id) || !after.tasks().containsKey(id)) {
          follow(before, after, id, deltas);
        }
      } else if (event.recorded().event() instanceof NetworkEvent.NetworkRemoved) {
        withoutNetwork(after, event.id(), deltas);
      } else if (event.kind() == EntityKind.SERVICE || event.kind() == EntityKind.DATA) {
        AssignedDependencies.outdated(before, after, event)
            .forEach(task -> sendAgain(after, task, deltas));
      }
    }
    tell(deltas);
  }

  /** Returns the network state, built from the view on first use; null if nodes need none. */
  private @Nullable NetworkScopes scopes(SwarmView view) {
    if (scopes == null && NetworkFeed.isNeeded(view)) {
      scopes = NetworkScopes.of(NetworkFeed.all(view), small);
    }
    return scopes;
  }

  /** Returns the nodes that could send connections to the task. */
  private static List<NodeId> senders(@Nullable NetworkScopes known, SwarmView view, TaskId task) {
    return known == null
        ? List.copyOf(view.nodes().keySet())
        : known.audience(task.value(), ids(view.nodes().keySet())).map(NodeId::new).toList();
  }

  private static Supplier<Stream<String>> ids(Set<NodeId> nodes) {
    return () -> nodes.stream().map(NodeId::value);
  }

  /** Records that the node has applied this network version to its kernel. */
  void applied(NodeId node, ActorRef<AgentMessage> agent, long version) {
    Session session = sessions.get(node);
    if (session != null && session.agent.equals(agent)) {
      session.applied = Math.max(session.applied, version);
    }
  }

  /** Sends the stop orders that were held back until the tasks got no new connections. */
  void releaseDrained(SwarmView view, Instant now) {
    if (draining.isEmpty()) {
      return;
    }
    Map<NodeId, Delta> deltas = new LinkedHashMap<>();
    draining
        .release(view, (node, version) -> hasApplied(view, node, version), now)
        .forEach(task -> follow(view, view, task, deltas));
    tell(deltas);
  }

  /** Whether the node applied the version. A ready node without a session counts as not yet. */
  private boolean hasApplied(SwarmView view, NodeId node, long version) {
    Session session = sessions.get(node);
    return view.node(node).filter(each -> each.value().isReady()).isEmpty()
        || (session != null && session.applied >= Math.min(version, session.sent));
  }

  private void tell(Map<NodeId, Delta> deltas) {
    deltas.forEach(
        (node, delta) -> {
          Session session = sessions.get(node);
          if (session != null) {
            tell(
                node,
                session,
                false,
                List.copyOf(delta.tasks.values()),
                List.copyOf(delta.dropped));
          }
        });
  }

  /** Sends network changes; they must precede the tasks that depend on them. */
  private void tellNetworks(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    NetworkScopes was = scopes;
    if (was == null) {
      NetworkScopes first = scopes(after);
      if (first != null) {
        sessions.forEach((node, session) -> session.tell(first.all(node.value())));
      }
      return;
    }
    NetworkUpdate changes = NetworkFeed.changes(before, after, events);
    NetworkScopes is = was.with(changes);
    ScopedChanges.byNode(was, is, changes, ids(sessions.keySet()))
        .forEach(
            (node, update) -> {
              Session session = sessions.get(new NodeId(node));
              if (session != null) {
                session.tell(update);
              }
            });
    scopes = NetworkFeed.isNeeded(after) ? is : null;
  }

  /**
   * Resends the tasks that still refer to a removed network, without that network, because a node
   * keeps a network for as long as an assigned task needs it.
   */
  private void withoutNetwork(SwarmView view, String network, Map<NodeId, Delta> deltas) {
    for (NodeId node : sessions.keySet()) {
      for (TaskId id : view.tasksOn(node)) {
        Versioned<Task> task = view.tasks().get(id);
        if (task != null && AssignedNetworks.isIn(view, task.value(), network)) {
          sendAgain(view, id, deltas);
        }
      }
    }
  }

  private void sendAgain(SwarmView view, TaskId id, Map<NodeId, Delta> deltas) {
    assignment
        .of(view, id)
        .ifPresent(
            each -> deltas.computeIfAbsent(each.nodeId(), _ -> new Delta()).tasks.put(id, each));
  }

  private void follow(SwarmView before, SwarmView after, TaskId id, Map<NodeId, Delta> deltas) {
    Optional<AssignedTask> task = assignment.of(after, id);
    NodeId node = task.map(AssignedTask::nodeId).or(() -> Assignment.node(before, id)).orElse(null);
    Session session = node == null ? null : sessions.get(node);
    if (node == null || session == null) {
      return;
    }
    if (task.isEmpty()) {
      if (session.told.remove(id) != null) {
        Delta delta = deltas.computeIfAbsent(node, key -> new Delta());
        delta.tasks.remove(id);
        delta.dropped.add(id);
      }
      return;
    }
    long desiredIndex = task.get().causeIndex();
    Long told = session.told.put(id, desiredIndex);
    if (told == null || told != desiredIndex) {
      deltas.computeIfAbsent(node, key -> new Delta()).tasks.put(id, task.get());
    }
  }

  private void tell(
      NodeId node,
      Session session,
      boolean complete,
      List<AssignedTask> tasks,
      List<TaskId> dropped) {
    session.generation++;
    generations.put(node, session.generation);
    session.agent.tell(
        new Assignments(
            term, session.generation, complete, supply.apply(tasks), dropped, position));
  }
}
