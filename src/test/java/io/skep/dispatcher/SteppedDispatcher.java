package io.skep.dispatcher;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskReport;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The dispatcher without its actor: it uses the same sessions and monitor, controlled by a
 * simulation.
 */
public final class SteppedDispatcher {
  private final Commands commands;
  private final InstantSource clock;
  private final AgentSessions agentSessions;
  private final NodeMonitor nodes;
  private SwarmView seen;

  /** Creates the dispatcher for one term, starting with this view. */
  public SteppedDispatcher(
      SwarmView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      long term,
      LongSupplier nanos) {
    this.commands = commands;
    this.clock = clock;
    this.seen = view;
    this.agentSessions =
        new AgentSessions(
            term, new AssignmentBuilder(text -> ""), FailureDetectorSettings.defaults());
    this.nodes =
        new NodeMonitor(
            commands, clock, ids, nanos, FailureDetectorSettings.defaults(), this::noted);
    nodes.onBecameLeader(view);
  }

  private void noted(NodeMonitor.SentCommand asked, CompletionStage<CommandResult> outcome) {
    if (outcome.toCompletableFuture().join() instanceof CommandResult.Unavailable) {
      nodes.onNotStored(asked);
    }
  }

  /** Updates the view. */
  public void follow(SwarmView view, List<LoggedEvent> events) {
    SwarmView before = seen;
    seen = view;
    agentSessions.applyChanges(before, view, events, clock.instant());
    events.forEach(nodes::onEvent);
  }

  /** Checks which nodes are down. */
  public void look(Set<NodeId> unreachable) {
    agentSessions.sendDelayedStops(seen, clock.instant());
    nodes.check(
        seen,
        new LifeSigns(unreachable, node -> !unreachable.contains(node), node -> false, _ -> false));
  }

  /**
   * Handles the message of an agent.
   *
   * @param self the reference to which the agent responds
   */
  public void hear(DispatcherMessage message, ActorRef<DispatcherMessage> self) {
    switch (message) {
      case DispatcherMessage.Register register -> {
        if (seen.node(register.node()).isPresent()) {
          agentSessions.open(register.node(), register.agent(), seen, register.needPayloads());
          nodes.onRegistered(seen, register.node(), register.description());
        }
      }
      case DispatcherMessage.Heartbeat heartbeat -> {
        if (agentSessions.belongsTo(heartbeat.node(), heartbeat.agent())) {
          nodes.onConditionsReported(seen, heartbeat.node(), heartbeat.conditions());
          heard(heartbeat.node());
        } else {
          heartbeat.agent().tell(new AgentMessage.RegisterAgain(self));
        }
      }
      case DispatcherMessage.Unhealthy unwell ->
          nodes.onConditionsReported(seen, unwell.node(), unwell.conditions());
      case DispatcherMessage.Describe describe -> {
        nodes.onDescribed(describe.node(), "describe", describe.description());
        heard(describe.node());
      }
      case DispatcherMessage.Reports reports -> {
        store(reports);
        heard(reports.node());
      }
      case DispatcherMessage.NetworksApplied applied ->
          agentSessions.onNetworksApplied(applied.node(), applied.agent(), applied.version());
      case DispatcherMessage.Leaving leaving -> {
        if (agentSessions.isOpen(leaving.node())) {
          nodes.onLeaving(leaving.node());
        }
      }
      case DispatcherMessage.Leave leave -> {
        if (agentSessions.isOpen(leave.node())) {
          agentSessions.close(leave.node());
          nodes.onLeft(leave.node());
        }
      }
      default -> throw new IllegalArgumentException("not for a dispatcher: " + message);
    }
  }

  private void heard(NodeId node) {
    if (agentSessions.isOpen(node)) {
      nodes.onSignOfLife(seen, node, "heartbeat");
    }
  }

  /** Does not acknowledge reports that could not be stored, so that the agent repeats them. */
  private void store(DispatcherMessage.Reports reports) {
    Principal principal = Principal.node(reports.node());
    boolean stored = true;
    for (TaskReport report : reports.reports()) {
      Meta meta = new Meta(clock.instant(), principal, Cause.event(report.causeIndex()));
      CommandResult commandResult =
          commands
              .task(report.id(), new ReportTaskStatus(reports.node(), report.status()), meta)
              .toCompletableFuture()
              .join();
      stored &= !(commandResult instanceof CommandResult.Unavailable);
    }
    if (stored) {
      reports.agent().tell(new AgentMessage.ReportsStored(reports.batch()));
    }
  }
}
