package io.skep.leader;

import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.leader.term.Term;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.VolumeFinding;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.data.RecordUpdates;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the nodes to check their local volumes during one leader term, and stores the events that
 * {@link RecordUpdates} derives from the answers. A node is asked periodically, and immediately
 * after an event that affects its volumes. A {@link VolumeRecord} is what the swarm's state (the
 * view) knows of a volume; a home is the node that has a service replica's data. Thread-safe.
 */
final class VolumeWatch implements ViewListener {
  private static final Principal PRINCIPAL = Principal.system("volume-watch");
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration FAST_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_DELAY = Duration.ofMillis(100);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

  /** The number of fast checks after an event, because a new, empty volume soon gets files. */
  private static final int FAST_CHECKS = 10;

  /** The latest check of a node; only the thread of {@link #run} replaces it. */
  private record Check(Thread thread, long startedAt, int fastChecksLeft) {}

  private final Term term;
  private final AgentQuestions agents;
  private final Consumer<Throwable> onFailure;
  private final Instant leaderSince;
  private final Thread thread;
  private final Map<NodeId, Check> checks = new HashMap<>();
  private final Set<NodeId> changedNodes = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  private VolumeWatch(Term term, AgentQuestions agents, Consumer<Throwable> onFailure) {
    this.term = term;
    this.agents = agents;
    this.onFailure = onFailure;
    this.leaderSince = term.clock().instant();
    this.thread = threadBuilder().unstarted(this::run);
  }

  /** Starts the checks, and returns an action that stops them. */
  static Runnable start(Term term, AgentQuestions agents, Consumer<Throwable> onFailure) {
    VolumeWatch watch = new VolumeWatch(term, agents, onFailure);
    var _ = term.view().addListener(watch);
    watch.thread.start();
    return () -> {
      watch.stopped = true;
      term.view().removeListener(watch);
      LockSupport.unpark(watch.thread);
    };
  }

  private Thread.Builder threadBuilder() {
    return Thread.ofVirtual()
        .name("volume-watch")
        .uncaughtExceptionHandler((_, why) -> onFailure.accept(why));
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    if (!view.shared().localVolumes().byName().isEmpty()
        || !view.shared().homes().services().isEmpty()) {
      events.forEach(event -> affectedNodes(view, event).forEach(changedNodes::add));
      if (!changedNodes.isEmpty()) {
        LockSupport.unpark(thread);
      }
    }
  }

  private static Stream<NodeId> affectedNodes(SwarmView view, LoggedEvent logged) {
    LocalData localData = new LocalData(view);
    return switch (logged.recorded().event()) {
      case TaskEvent.TaskStatusChanged _ ->
          view.task(new TaskId(logged.id())).map(Versioned::value).stream()
              .filter(
                  task ->
                      view.shared()
                          .localVolumes()
                          .namesByService()
                          .containsKey(OneOffNames.realServiceName(task.serviceName())))
              .filter(task -> task.status().isWaiting() || task.state().isAfter(TaskState.READY))
              .flatMap(task -> Stream.ofNullable(task.nodeId()));
      case NodeEvent.NodeStatusChanged _ -> Stream.of(new NodeId(logged.id()));
      case DataEvent.OfVolume it -> Stream.of(it.target().host().id());
      case ServiceEvent.ServiceRemoved _, MoveEvent _, DataEvent _ ->
          view.nodes().keySet().stream();
      case ServiceEvent _ ->
          view.service(new ServiceId(logged.id())).stream()
              .map(service -> service.value().name())
              .flatMap(
                  name ->
                      Stream.concat(
                          localData.recordsOf(name).stream()
                              .map(record -> localData.currentNode(record.host())),
                          view.shared().homes().of(name).values().stream()
                              .flatMap(slot -> slot.homes().stream())
                              .map(localData::currentNode)));
      default -> Stream.empty();
    };
  }

  private void run() {
    while (!stopped) {
      Set<NodeId> due = new HashSet<>(changedNodes);
      changedNodes.removeAll(due);
      SwarmView view = term.view().current();
      Map<NodeId, List<VolumeRecord>> records = RecordUpdates.byNode(view);
      checks.keySet().removeIf(node -> !RecordUpdates.canBeQueried(view, node));
      // A node whose last volume record was deleted gets one more check, with an empty list.
      List.copyOf(checks.keySet()).forEach(node -> records.putIfAbsent(node, List.of()));
      // Volumes without a record on a node, which a prune or a script there may still affect.
      Map<NodeId, List<ExpectedVolume>> unrecorded =
          new ExpectedVolumes(new LocalData(view)).unrecorded();
      records.forEach(
          (node, nodeRecords) ->
              checkIfDue(
                  view,
                  node,
                  nodeRecords,
                  unrecorded.getOrDefault(node, List.of()),
                  due.contains(node)));
      try {
        TimeUnit.NANOSECONDS.sleep(MIN_DELAY.toNanos());
      } catch (InterruptedException e) {
        return;
      }
      if (changedNodes.isEmpty()) {
        LockSupport.parkNanos(
            (checks.isEmpty() ? INTERVAL : FAST_INTERVAL).minus(MIN_DELAY).toNanos());
      }
    }
  }

  private void checkIfDue(
      SwarmView view,
      NodeId node,
      List<VolumeRecord> records,
      List<ExpectedVolume> unrecorded,
      boolean isChanged) {
    Check last = checks.get(node);
    if (last != null && last.thread().isAlive()) {
      if (isChanged) {
        changedNodes.add(node);
      }
      return;
    }
    boolean isFast =
        last != null
            && last.fastChecksLeft() > 0
            && records.stream().anyMatch(it -> it.state() == CopyState.EMPTY);
    if (last == null
        || isChanged
        || System.nanoTime() - last.startedAt()
            >= (isFast ? FAST_INTERVAL : INTERVAL).minus(MIN_DELAY).toNanos()) {
      List<ExpectedVolume> expected =
          new ExpectedVolumes(new LocalData(view)).forNode(node, records, unrecorded);
      Thread checker = threadBuilder().start(() -> check(node, records, expected, view.index()));
      int fastChecksLeft =
          last == null || isChanged ? FAST_CHECKS : Math.max(0, last.fastChecksLeft() - 1);
      if (expected.isEmpty()) {
        checks.remove(node);
      } else {
        checks.put(node, new Check(checker, System.nanoTime(), fastChecksLeft));
      }
    }
  }

  /** Checks one node. After a timeout or a rejected event, the next check tries again. */
  private void check(
      NodeId node, List<VolumeRecord> records, List<ExpectedVolume> expected, long index) {
    Optional<AgentAnswer> answer =
        agents
            .ask(node, new AgentQuestion.CheckVolumes(expected), REPLY_TIMEOUT)
            .toCompletableFuture()
            .join();
    if (!stopped
        && answer.orElse(null) instanceof AgentAnswer.VolumesFound(List<VolumeFinding> findings)) {
      Instant now = term.clock().instant();
      for (DataEvent event :
          new RecordUpdates(new LocalData(term.view().current()), node, leaderSince, now)
              .eventsFor(records, findings)) {
        var _ =
            term.commandsWithTimeout()
                .recordVolumeData(
                    term.ids().next(), event, new Meta(now, PRINCIPAL, Cause.event(index)))
                .toCompletableFuture()
                .join();
      }
    }
  }
}
