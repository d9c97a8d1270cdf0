package io.skep.daemon.manager;

import io.skep.audit.eventtree.EventTree;
import io.skep.audit.output.FailedTaskOutput;
import io.skep.audit.retention.HistoryArchiver;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.trail.AuditTrailConfig;
import io.skep.command.RateLimitedRefusalLog;
import io.skep.command.SwarmClock;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.settings.Settings;
import io.skep.diagnosis.network.PacketSizeWatch;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.entity.CommandResult;
import io.skep.entity.refusal.CommandRefused;
import io.skep.external.files.Directories;
import io.skep.journal.SwarmJournal;
import io.skep.leader.Agents;
import io.skep.leader.Duties;
import io.skep.leader.TermActors;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.node.SwarmSecretBox;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.TransferProgress;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components of this manager that the leader's control loops ({@link Duties}) use. A manager
 * may be elected as soon as its journal is open, so components that start later are futures, which
 * are completed during start-up.
 */
final class LeaderComponents {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderComponents.class);

  final CompletableFuture<AgentQuestions> agentRequests = new CompletableFuture<>();
  final CompletableFuture<FailedTaskOutput> failedTaskOutput = new CompletableFuture<>();
  final CompletableFuture<Agents> announcer = new CompletableFuture<>(); // tells agents who leads
  final CompletableFuture<EventTree> merkleTree = new CompletableFuture<>();
  final NodeClocks clocks = new NodeClocks(); // estimates the nodes' clock offsets
  final TransferProgress progress = new TransferProgress(); // of image and volume transfers
  final RateLimitedRefusalLog refusals = new RateLimitedRefusalLog(this::recordRefusal);

  private final Settings settings;
  private final Path dataDir;
  private final Duties.DaemonContext daemonContext;
  private final Agents agents;
  private final IdSource ids;
  private final Supplier<ManagerSystem> system;

  LeaderComponents(
      NodeContext context,
      Duties.DaemonContext daemonContext,
      IdSource ids,
      Supplier<ManagerSystem> system) {
    this.settings = context.settings();
    this.dataDir = Directories.parent(context.swarmDirectory());
    this.daemonContext = daemonContext;
    this.agents = // queues messages until the swarm has stored this node
        new DeferredAgents(announcer.thenCombine(context.registered(), (ready, _) -> ready));
    this.ids = ids;
    this.system = system;
  }

  /** Returns the dependencies of the actors that run for one Raft term as the leader. */
  TermActors.Dependencies termDependencies(
      SwarmJournal journal,
      SwarmClock clock,
      SwarmSecretBox secretBox,
      Supplier<Set<NodeId>> unreachable) {
    Duties.ManagerContext manager =
        new Duties.ManagerContext(
            journal,
            NodeMonitoring.withGossip(unreachable, settings.membership().failureDetector(), clocks),
            agents,
            clocks,
            refusals,
            RetentionSettings.of(settings.all().getConfig("skep")),
            new HistoryArchiver.LocalContext(
                merkleTree, dataDir, AuditTrailConfig.of(settings.all()).isPresent()),
            AuditTrailConfig.of(settings.all()),
            settings.discovery(),
            failedTaskOutput,
            agentQuestions(),
            view -> new PacketSizeWatch(view, agentQuestions()), // probes the MTU between nodes
            progress);
    return new TermActors.Dependencies(
        settings.leaderSettings(),
        journal,
        clock,
        ids,
        secretBox,
        term -> Duties.all(term, manager, daemonContext));
  }

  /** Returns a client for requests to agents; a request waits until agents can connect. */
  AgentQuestions agentQuestions() {
    return (node, question, timeout) ->
        agentRequests.thenCompose(it -> it.ask(node, question, timeout));
  }

  private void recordRefusal(CommandRefused refused, Meta meta) {
    system
        .get()
        .commands()
        .recordRefusal(ids.next(), refused, meta)
        .thenAccept(
            commandResult -> {
              if (!(commandResult instanceof CommandResult.Done)) {
                LOG.warn(
                    "could not record a refused command of {}: {}",
                    meta.principal(),
                    commandResult);
              }
            });
  }
}
