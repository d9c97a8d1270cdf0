package io.skep.leader;

import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventHistory;
import io.skep.audit.output.FailedTaskOutput;
import io.skep.audit.retention.HistoryArchiver;
import io.skep.audit.retention.Retention;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.trail.AuditTrail;
import io.skep.audit.trail.AuditTrailConfig;
import io.skep.audit.webhook.Webhooks;
import io.skep.automation.AutomationProblem;
import io.skep.automation.CronPlanner;
import io.skep.automation.runtime.AutoscalerActor;
import io.skep.automation.runtime.DigestSource;
import io.skep.automation.runtime.ImageTrackerActor;
import io.skep.automation.runtime.LoadSource;
import io.skep.command.RateLimitedRefusalLog;
import io.skep.dispatcher.Dispatcher;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.external.csi.VolumeDrivers;
import io.skep.external.registry.LoginCheck;
import io.skep.journal.SwarmJournal;
import io.skep.leader.nodework.ComposeTakeOvers;
import io.skep.leader.nodework.DataMoves;
import io.skep.leader.nodework.ImagePrefetcher;
import io.skep.leader.nodework.ImageReplicator;
import io.skep.leader.nodework.ImageSender;
import io.skep.leader.nodework.NodeWork;
import io.skep.leader.nodework.NodeWorkDriver;
import io.skep.leader.term.Term;
import io.skep.membership.discovery.Discovery;
import io.skep.model.TaskId;
import io.skep.orchestrator.ConstraintEnforcer;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.RootRotationReconciler;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.orchestrator.deploy.DeploymentPlanner;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.orchestrator.runtime.PlanExecutor;
import io.skep.orchestrator.runtime.SchedulerActor;
import io.skep.orchestrator.volume.VolumePlanner;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TransferProgress;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.state.LiveView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lists the leader's control loops ("duties"). A duty keeps no state that it cannot rebuild from
 * the view (the swarm's state), so it may stop at any point: when it fails, or when the leader
 * changes. A {@link Term} holds what duties use during one Raft term. A duty's {@code report} shows
 * in {@code skep health}; a {@code failed} callback restarts the duty.
 */
public final class Duties {
  private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofSeconds(3);
  private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(5);
  private static final Duration PACKET_SIZE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETENTION_INTERVAL = Duration.ofSeconds(10);

  private Duties() {}

  /**
   * The parts of this manager that duties need, besides the {@link Term}.
   *
   * @param refusals counts commands that are rejected repeatedly
   * @param trail where a copy of the audit log is written; empty for nowhere
   * @param discovery the backends to which the managers' addresses are published
   * @param output the stored output of failed tasks; completes once that store is open
   * @param questions sends requests to the nodes' agents
   * @param packetSizes creates the check that detects lost large packets (MTU problems)
   */
  public record ManagerContext(
      SwarmJournal journal,
      NodeMonitoring monitoring,
      Agents agents,
      NodeClocks clocks,
      RateLimitedRefusalLog refusals,
      RetentionSettings retention,
      HistoryArchiver.LocalContext archive,
      Optional<AuditTrailConfig> trail,
      List<Discovery> discovery,
      CompletionStage<FailedTaskOutput> output,
      AgentQuestions questions,
      Function<LiveView, Runnable> packetSizes,
      TransferProgress progress) {}

  /**
   * The parts of the Skep daemon that duties need. They outlive its membership in a swarm. {@code
   * metrics} counts each event, on the one manager that has written it. The API renews the {@code
   * leases} of one-off tasks ({@code skep run}). {@code logins} tests registry credentials.
   */
  public record DaemonContext(
      ViewListener metrics,
      Optional<ViewListener> traces,
      Optional<AutomationSources> automation,
      SecretDrivers secretDrivers,
      Leases leases,
      VolumeDrivers volumeDrivers,
      LoginCheck logins) {
    /** No-op dependencies, for a manager that runs without a daemon. */
    public static final DaemonContext NONE =
        new DaemonContext(
            (view, events) -> {},
            Optional.empty(),
            Optional.empty(),
            SecretDrivers.NONE,
            new Leases(System::nanoTime),
            VolumeDrivers.NONE,
            LoginCheck.NONE);
  }

  /** The inputs of the autoscaler, which measures at {@code interval}, and the image tracker. */
  public record AutomationSources(
      Function<LiveView, LoadSource> loads, Duration interval, DigestSource digests) {}

  /** Returns all duties. Event listeners come first, so that they miss no event. */
  public static List<Duty<?>> all(Term term, ManagerContext manager, DaemonContext daemon) {
    List<Duty<?>> all = new ArrayList<>();
    all.add(Duty.listening("metrics", term.view(), daemon.metrics()));
    daemon.traces().ifPresent(traces -> all.add(Duty.listening("traces", term.view(), traces)));
    all.addAll(orchestration(term, manager.monitoring(), manager.agents(), daemon.secretDrivers()));
    all.add(planner("deployments", term, new DeploymentPlanner(term.limits())));
    // replaces Compose's containers
    all.add(nodeWork("take-overs", term, manager, () -> List.of(new ComposeTakeOvers(term))));
    all.add(planner("schedules", term, new CronPlanner(term.limits())));
    daemon.automation().ifPresent(sources -> all.add(autoscaler(term, sources)));
    daemon.automation().ifPresent(sources -> all.add(imageTracker(term, sources)));
    all.add(planner("one-offs", term, daemon.leases().startTerm()));
    all.add(planner("volumes", term, new VolumePlanner()));
    all.add(volumeDrivers(term, manager, daemon));
    all.add(managers(term, manager));
    all.add(clocks(term, manager));
    all.add(refusals(term, manager));
    all.add(retention(term, manager));
    all.add(webhooks(term, manager));
    all.add(failedOutput(manager));
    all.add(packetSizes(term, manager));
    all.add(nodeWork("pulls-ahead", term, manager, () -> List.of(new ImagePrefetcher())));
    // moves local volumes between nodes
    all.add(nodeWork("moves", term, manager, () -> List.of(new DataMoves())));
    all.add(
        nodeWork(
            "image-sender",
            term,
            manager,
            () -> List.of(new ImageSender(), new ImageReplicator())));
    all.add(
        Duty.of(
            "local-volumes",
            _ -> ThreadedDuty.of(failed -> VolumeWatch.start(term, manager.questions(), failed))));
    manager.trail().ifPresent(config -> all.add(auditTrail(term, manager, config)));
    if (!manager.discovery().isEmpty()) {
      all.add(discovery(term, manager));
    }
    return all;
  }

  /** Returns the duties without which no task runs. */
  public static List<Duty<?>> orchestration(Term term, NodeMonitoring monitoring, Agents agents) {
    return orchestration(term, monitoring, agents, SecretDrivers.NONE);
  }

  private static List<Duty<?>> orchestration(
      Term term, NodeMonitoring monitoring, Agents agents, SecretDrivers drivers) {
    return List.of(
        planner(
            "services",
            term,
            new ServicePlanner(() -> new TaskId(term.ids().next()), term.limits())),
        planner("reaper", term, new TaskReaper(term.limits())),
        planner("constraints", term, new ConstraintEnforcer()),
        planner("root-rotation", term, new RootRotationReconciler()),
        Duty.of(
            "scheduler", _ -> SchedulerActor.create(term.view(), term.commands(), term.clock())),
        dispatcher(term, monitoring, agents, drivers));
  }

  private static Duty<?> planner(String name, Term term, Planner<?> planner) {
    return Duty.of(
        name,
        _ ->
            PlanExecutor.create(
                planner, term.view(), term.commands(), term.committed(), term.clock()));
  }

  /** Returns a duty that has the nodes' agents carry out jobs, such as pulling images. */
  private static Duty<?> nodeWork(
      String name, Term term, ManagerContext manager, Supplier<List<NodeWork<?>>> works) {
    return Duty.of(
        name,
        _ ->
            ThreadedDuty.of(
                failed -> {
                  CompletableFuture<Boolean> ended = new CompletableFuture<>();
                  var context =
                      new NodeWorkDriver.Context(
                          term,
                          manager.questions(),
                          manager.progress(),
                          new VirtualThreadWorkers(name, failed, ended));
                  List<Runnable> stopActions =
                      works.get().stream().map(work -> NodeWorkDriver.run(work, context)).toList();
                  return () -> {
                    stopActions.forEach(Runnable::run);
                    ended.complete(true);
                  };
                }));
  }

  private static Duty<?> dispatcher(
      Term term, NodeMonitoring monitoring, Agents agents, SecretDrivers drivers) {
    return new Duty<DispatcherMessage>(
        "dispatcher",
        _ ->
            Dispatcher.create(
                term.view(),
                term.commands(),
                term.clock(),
                term.ids(),
                term.number(),
                term.decrypter(),
                drivers,
                monitoring),
        dispatcher ->
            new Duty.Connection(() -> agents.onLeadership(dispatcher), agents::onLeadershipLost));
  }

  private static Duty<?> autoscaler(Term term, AutomationSources sources) {
    return Duty.of(
        "autoscaler",
        report ->
            AutoscalerActor.create(
                term.view(),
                term.commands(),
                term.clock(),
                term.ids(),
                term.limits(),
                sources.interval(),
                sources.loads().apply(term.view()),
                all -> report.setWaiting(AutomationProblem.summary(all))));
  }

  private static Duty<?> imageTracker(Term term, AutomationSources sources) {
    return Duty.of(
        "image-tracker",
        report ->
            ImageTrackerActor.create(
                term.view(),
                term.commands(),
                term.clock(),
                term.ids(),
                term.decrypter(),
                sources.digests(),
                all -> report.setWaiting(AutomationProblem.summary(all))));
  }

  private static Duty<?> volumeDrivers(Term term, ManagerContext manager, DaemonContext daemon) {
    return Duty.of(
        "volume-drivers",
        _ ->
            VolumeCaller.create(
                term,
                daemon.volumeDrivers(),
                manager.questions(),
                manager.journal()::lastIndexIfLeader));
  }

  private static Duty<?> managers(Term term, ManagerContext manager) {
    return Duty.of(
        "managers",
        _ ->
            RoleManager.create(
                manager.journal().managers(),
                term.view(),
                term.commands(),
                term.clock(),
                term.ids()));
  }

  private static Duty<?> clocks(Term term, ManagerContext manager) {
    WrongClocks wrong = new WrongClocks();
    Runnable compare =
        () -> {
          if (wrong.update(
              manager.clocks().skewedClocks(), new DisplayNames(term.view().current()))) {
            manager.agents().broadcastClockSkew(wrong.current());
          }
        };
    return Duty.of("clocks", _ -> PeriodicDuty.nonBlocking(CLOCK_CHECK_INTERVAL, compare));
  }

  private static Duty<?> packetSizes(Term term, ManagerContext manager) {
    return Duty.of(
        "packet-sizes",
        _ ->
            PeriodicDuty.blocking(
                Thread.ofVirtual().name("packet-sizes"),
                PACKET_SIZE_INTERVAL,
                _ -> manager.packetSizes().apply(term.view())));
  }

  private static Duty<?> refusals(Term term, ManagerContext manager) {
    return Duty.of(
        "refusals",
        _ ->
            PeriodicDuty.nonBlocking(
                RETENTION_INTERVAL,
                () -> manager.refusals().recordRepeated(term.clock().instant())));
  }

  private static Duty<?> retention(Term term, ManagerContext manager) {
    return Duty.of(
        "retention",
        report ->
            PeriodicDuty.blocking(
                Thread.ofPlatform().daemon().name("skep-retention"),
                RETENTION_INTERVAL,
                ended -> {
                  Retention retention =
                      new Retention(
                          manager.journal(),
                          term.view(),
                          term.commandsWithTimeout(),
                          manager.retention(),
                          manager.archive(),
                          term.clock(),
                          ended);
                  return () -> report.setWaiting(retention.runRound());
                }));
  }

  /** A failed webhook delivery restarts alone, so that it does not disturb the others. */
  private static Duty<?> webhooks(Term term, ManagerContext manager) {
    Webhooks.Context context =
        new Webhooks.Context(
            term.view(),
            new EventHistory(manager.journal().log()),
            term.commandsWithTimeout(),
            term.decrypter(),
            term.clock(),
            term.ids());
    return Duty.of(
        "webhooks",
        report ->
            ThreadedDuty.of(
                _ -> {
                  Webhooks webhooks = new Webhooks(context, report::recordFailure);
                  webhooks.start();
                  return webhooks::stop;
                }));
  }

  private static Duty<?> failedOutput(ManagerContext manager) {
    return Duty.of(
        "last-output",
        _ ->
            ThreadedDuty.of(
                failed -> {
                  CompletionStage<Runnable> stopAction =
                      manager.output().thenApply(output -> output.startOnLeader(failed));
                  return () -> stopAction.thenAccept(Runnable::run);
                }));
  }

  private static Duty<?> auditTrail(Term term, ManagerContext manager, AuditTrailConfig config) {
    return Duty.of(
        "trail",
        report ->
            ThreadedDuty.of(
                failed -> {
                  AuditTrail trail =
                      new AuditTrail(config, manager.journal().log(), term.view(), term.clock());
                  trail.start(report::setWaiting, failed);
                  return trail::stop;
                }));
  }

  private static Duty<?> discovery(Term term, ManagerContext manager) {
    DiscoveryPublisher publisher = new DiscoveryPublisher(term.view(), manager.discovery());
    return Duty.of(
        "discovery",
        report ->
            PeriodicDuty.blocking(
                Thread.ofVirtual().name("discovery"),
                DISCOVERY_INTERVAL,
                _ -> () -> report.setWaiting(publisher.announce())));
  }
}
