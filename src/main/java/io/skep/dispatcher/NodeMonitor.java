package io.skep.dispatcher;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.DescribeNode;
import io.skep.entity.node.NodeCommand.SetNodeConditions;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.Feature;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.swarm.DispatcherConfig;
import io.skep.protocol.Frame;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns heartbeats and the verdicts of the {@link FailureDetector} into commands that record each
 * node's state (ready, unknown, down) and its conditions, such as a full disk. Not thread-safe;
 * owned by the dispatcher actor.
 */
final class NodeMonitor {

  private static final String FLAPPING_PREFIX = "went down ";

  private final Commands commands;
  private final InstantSource clock;
  private final IdSource ids;
  private final LongSupplier nanoTime;
  private final BiConsumer<SentCommand, CompletionStage<CommandResult>> onSent;
  private final FailureDetector failureDetector;
  private final ConditionDebouncer debouncer;
  private final Set<NodeId> leaving = new HashSet<>();
  private final Set<NodeId> stopping = new HashSet<>(); // their Skep daemons are shutting down

  record SentCommand(NodeId node, NodeCommand command) {}

  NodeMonitor(
      Commands commands,
      InstantSource clock,
      IdSource ids,
      LongSupplier nanoTime,
      FailureDetectorSettings settings,
      BiConsumer<SentCommand, CompletionStage<CommandResult>> onSent) {
    this.commands = commands;
    this.clock = clock;
    this.ids = ids;
    this.nanoTime = nanoTime;
    this.onSent = onSent;
    this.debouncer = new ConditionDebouncer(settings);
    this.failureDetector = new FailureDetector(settings, nanoTime.getAsLong());
  }

  /** Gives nodes that were up under the last leader time to register; down nodes stay down. */
  void onBecameLeader(SwarmView view) {
    view.nodes()
        .forEach(
            (id, node) -> {
              if (!node.value().isDown()) {
                failureDetector.expectInherited(id, nanoTime.getAsLong());
              }
              node.value()
                  .condition(NodeCondition.Type.DUPLICATE_IDENTITY)
                  .ifPresent(condition -> onDetectedByLeader(id, condition));
            });
  }

  /** Starts to watch nodes that join, and stops watching nodes that are removed. */
  void onEvent(LoggedEvent event) {
    switch (event.recorded().event()) {
      case NodeEvent.NodeJoined joined ->
          failureDetector.expect(new NodeId(event.id()), nanoTime.getAsLong());
      case NodeEvent.NodeRemoved removed -> forget(new NodeId(event.id()));
      default -> {
        // Other events do not change which nodes are watched.
      }
    }
  }

  private void forget(NodeId node) {
    failureDetector.forget(node);
    debouncer.forget(node);
    leaving.remove(node);
    stopping.remove(node);
  }

  /** A registration clears a pending stop or leave; a node that is still leaving says so again. */
  void onRegistered(SwarmView view, NodeId node, NodeDescription description) {
    leaving.remove(node);
    stopping.remove(node);
    onDescribed(node, "register", description);
    onSignOfLife(view, node, "register");
  }

  void onDescribed(NodeId node, String cause, NodeDescription description) {
    send(node, Principal.node(node), cause, new DescribeNode(description));
  }

  /** Makes the node ready, unless it is flapping and must first stay up for a "hold" time. */
  void onSignOfLife(SwarmView view, NodeId node, String cause) {
    if (stopping.contains(node)) {
      return; // sent before the daemon began to stop, but received later
    }
    long now = nanoTime.getAsLong();
    failureDetector.recordMessage(node, now);
    Node stored = view.node(node).map(Versioned::value).orElse(null);
    if (stored == null || stored.isReady() || leaving.contains(node)) {
      return;
    }
    // Only a down node is held back. Any other node still has its tasks, and would lose them.
    Duration hold = stored.isDown() ? failureDetector.remainingHold(node, now) : Duration.ZERO;
    if (hold.isZero()) {
      failureDetector.endHold(node);
      setStatus(node, Principal.node(node), cause, NodeState.READY, null);
    } else if (!isHeldForFlapping(stored)) {
      setStatus(
          node, Principal.system("dispatcher"), cause, NodeState.DOWN, flappingMessage(node, hold));
    }
  }

  void onConditionsReported(SwarmView view, NodeId id, List<NodeCondition> conditions) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    if (node == null || !view.supports(Feature.NODE_CONDITIONS)) {
      return;
    }
    List<NodeCondition> all =
        conditions.stream()
            .limit(NodeCondition.MAX_PER_NODE)
            .map(NodeCondition::sanitized)
            .toList();
    debouncer
        .report(id, node, all, nanoTime.getAsLong())
        .ifPresent(next -> send(id, Principal.node(id), "conditions", new SetNodeConditions(next)));
  }

  void onDetectedByLeader(NodeId id, NodeCondition condition) {
    debouncer.observe(id, condition, nanoTime.getAsLong());
  }

  private String flappingMessage(NodeId node, Duration hold) {
    return FLAPPING_PREFIX
        + failureDetector.recentFailureCount(node, nanoTime.getAsLong())
        + " times recently: ready again if it stays up for "
        + Math.max(1, hold.toSeconds())
        + " s";
  }

  private static boolean isHeldForFlapping(Node node) {
    String message = node.status().message();
    return node.isDown() && message != null && message.startsWith(FLAPPING_PREFIX);
  }

  /**
   * Handles a node that is stopping its tasks to leave the swarm. It gets no new tasks, and its
   * tasks are replaced as they stop. It is still watched, because it may fail before it is done.
   */
  void onLeaving(NodeId node) {
    if (leaving.add(node)) {
      Principal principal = Principal.node(node);
      setStatus(node, principal, "leaving", NodeState.DISCONNECTED, "node is leaving the swarm");
    }
  }

  /** Handles a daemon that stops and will return. Its tasks keep running; it gets no new ones. */
  void onStopping(SwarmView view, NodeId node) {
    if (!leaving.contains(node) && stopping.add(node)) {
      failureDetector.recordStopping(node, nanoTime.getAsLong());
      boolean isPromoted =
          view.node(node)
              .map(Versioned::value)
              .filter(it -> NodeRole.MANAGER.is(it.spec().role()) && it.managerStatus() == null)
              .isPresent();
      String message =
          isPromoted
              ? NodeStatus.PROMOTED
              : "its daemon was stopped; " + NodeStatus.DAEMON_DOWN_SUFFIX;
      setStatus(node, Principal.node(node), "stopping", NodeState.UNKNOWN, message);
    }
  }

  /** Returns the silent nodes whose hosts should be probed, with their addresses. */
  Map<NodeId, String> hostsToProbe(SwarmView view) {
    Map<NodeId, String> silent = new HashMap<>();
    for (NodeId node : failureDetector.nodesToProbe(nanoTime.getAsLong())) {
      view.node(node)
          .map(entry -> entry.value().status().address())
          .ifPresent(address -> silent.put(node, address));
    }
    return silent;
  }

  Duration timeUntilNextCheck() {
    return failureDetector.timeUntilNextCheck(nanoTime.getAsLong());
  }

  /** Handles a node that has left the swarm and runs no tasks any more. */
  void onLeft(NodeId node) {
    forget(node);
    setStatus(node, Principal.node(node), "leave", NodeState.DOWN, NodeStatus.LEFT_SWARM_MESSAGE);
  }

  /** Records which nodes have become silent, have lost only their daemon, or are down. */
  void check(SwarmView view, LifeSigns signs) {
    // Heartbeats are less frequent in a large swarm.
    failureDetector.setHeartbeatPace(Frame.Pace.forNodeCount(view.nodes().size()));
    Predicate<NodeId> willRestart = signs.onlyDaemonGone().and(node -> !leaving.contains(node));
    LifeSigns adjusted =
        new LifeSigns(signs.unreachable(), signs.hostAnswers(), willRestart, signs.rebooted());
    for (FailureDetector.Transition transition :
        failureDetector.check(nanoTime.getAsLong(), adjusted, heartbeatPeriod(view))) {
      Node node = view.node(transition.node()).map(Versioned::value).orElse(null);
      boolean down = transition.stage() == FailureDetector.Stage.DOWN;
      if (node != null && (down || !(node.isDown() || node.isLeaving()))) {
        setStatus(
            transition.node(),
            Principal.system("dispatcher"),
            "silence",
            down ? NodeState.DOWN : NodeState.UNKNOWN,
            transition.stage() == FailureDetector.Stage.AWAY // only the daemon is gone
                ? transition.reason() + "; " + NodeStatus.DAEMON_DOWN_SUFFIX
                : transition.reason());
      }
    }
  }

  /** Watches a node again if its failure could not be stored, so that it is reported again. */
  void onNotStored(SentCommand sent) {
    if (sent.command() instanceof SetNodeStatus set && !NodeState.READY.is(set.status().state())) {
      failureDetector.expect(sent.node(), nanoTime.getAsLong());
    }
  }

  private static Duration heartbeatPeriod(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    DispatcherConfig config = cluster == null ? null : cluster.value().spec().dispatcher();
    return config == null || config.heartbeatPeriod() <= 0
        ? FailureDetector.DEFAULT_PERIOD
        : Duration.ofNanos(config.heartbeatPeriod());
  }

  private void setStatus(
      NodeId node, Principal principal, String cause, NodeState state, @Nullable String message) {
    send(node, principal, cause, new SetNodeStatus(new NodeStatus(state, message, null)));
  }

  private void send(NodeId node, Principal principal, String cause, NodeCommand command) {
    Meta meta = new Meta(clock.instant(), principal, Cause.command(ids.next(), cause));
    onSent.accept(new SentCommand(node, command), commands.node(node, command, meta));
  }
}
