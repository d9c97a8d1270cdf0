package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventFilter;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.ObjectNames;
import io.skep.audit.history.ServiceRevisions;
import io.skep.audit.history.ViewDiff;
import io.skep.audit.undo.UndoPlan;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import io.skep.testdata.RemovedHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Notes the state of a simulated swarm after each write, and later holds the answers that are read
 * from the log against these notes.
 */
final class Witness {
  private static final int SAMPLES = 8;

  private final TreeMap<Long, SwarmView> views = new TreeMap<>(Map.of(0L, SwarmView.empty()));
  private final Map<ServiceId, TreeMap<Long, ServiceSpec>> revisions = new LinkedHashMap<>();
  private final Map<TaskId, Task> tasks = new LinkedHashMap<>();
  private final Map<String, String> nodes = new LinkedHashMap<>();
  private final List<LoggedEvent> events = new ArrayList<>();
  private final LiveView live;

  Witness(LiveView live) {
    this.live = live;
    live.addListener(this::note);
  }

  private void note(SwarmView view, List<LoggedEvent> written) {
    views.put(view.index(), view);
    events.addAll(written);
    for (LoggedEvent event : written) {
      ServiceId id = new ServiceId(event.id());
      view.service(id)
          .ifPresent(
              service ->
                  revisions
                      .computeIfAbsent(id, first -> new TreeMap<>())
                      .putIfAbsent(service.value().revision(), service.value().spec()));
      TaskId task = new TaskId(event.id());
      view.task(task).ifPresent(known -> tasks.put(task, known.value()));
      if (event.kind() == EntityKind.NODE) {
        view.nodes()
            .forEach(
                (node, known) ->
                    nodes.putIfAbsent(node.value(), new DisplayNames(view).node(node)));
      }
    }
  }

  List<LoggedEvent> events() {
    return List.copyOf(events);
  }

  /** Asks for statistics, timelines and undo, of the whole log and of what a retention leaves. */
  void checkReports(List<Restore> restores, TimelineServer server, RandomGenerator random) {
    Past past = new Past(views, events(), restores);
    FinishedLog whole = new FinishedLog(events);
    new RestoreWitness(past, whole).check();
    StatisticsWitness statistics = new StatisticsWitness(past);
    long horizon = views.lowerKey(past.anyFrom(2, random));
    for (FinishedLog log : List.of(whole, FinishedLog.retained(events, (int) horizon))) {
      statistics.check(log, random);
      new TimelineWitness(past, server).check(log, random);
      new UndoWitness(past, log).check(random);
    }
  }

  /** Asks about the past in a log; throws {@link AssertionError} at the first false answer. */
  void check(List<LoggedEvent> log, RandomGenerator random) {
    EventHistory history = new FinishedLog(log).history();
    ObjectNames names = new ObjectNames(history, live.current());
    revisions.keySet().forEach(id -> checkService(history, names, log, id));
    nodes.forEach(
        (id, name) ->
            assertThat(names.find(List.of(EntityKind.NODE), name).map(NamedObject::id))
                .contains(id));
    List<TaskId> all = List.copyOf(tasks.keySet());
    List<Long> moments = List.copyOf(views.keySet());
    for (int i = 0; i < SAMPLES; i++) {
      if (!all.isEmpty()) {
        checkTask(history, names, log, all.get(random.nextInt(all.size())));
      }
      checkMoments(
          history,
          moments.get(1 + random.nextInt(moments.size() - 1)),
          moments.get(random.nextInt(moments.size())));
    }
  }

  /**
   * After the retention, all from its horizon on is as it was, and no name leads to what it took.
   */
  void checkRetained(RandomGenerator random) {
    List<Long> moments = List.copyOf(views.keySet());
    long horizon = moments.get(1 + random.nextInt(moments.size() - 1));
    List<LoggedEvent> left = RemovedHistory.of(events, (int) horizon);
    SwarmView now = SwarmView.empty().applyAll(left);
    EventHistory history = new FinishedLog(left).history();
    ObjectNames names = new ObjectNames(history, now);
    for (ServiceId id : revisions.keySet()) {
      NamedObject found = names.find(List.of(EntityKind.SERVICE), id.value()).orElseThrow();
      boolean isLost = found.isRemoved() && found.lastIndex() <= horizon;
      assertThat(found.isRemoved()).isEqualTo(live.current().service(id).isEmpty());
      assertThat(found.name()).isEqualTo(isLost ? "" : nameOf(id));
      CauseReport why =
          CauseReport.ofService(
              now,
              new CauseChain(history).chain(now, found),
              index -> history.viewBefore(live, index),
              SecretMasking.ON);
      assertThat(why.subject())
          .isEqualTo("service " + (isLost ? DisplayNames.shortId(id.value()) : nameOf(id)));
      assertThat(why.state()).isEqualTo(found.isRemoved() ? "removed" : "");
    }
  }

  private String nameOf(ServiceId id) {
    return revisions.get(id).firstEntry().getValue().name();
  }

  private void checkService(
      EventHistory history, ObjectNames names, List<LoggedEvent> log, ServiceId id) {
    SwarmView now = live.current();
    List<String> namesakes =
        revisions.keySet().stream()
            .filter(each -> nameOf(each).equals(nameOf(id)))
            .map(ServiceId::value)
            .toList()
            .reversed();
    assertThat(names.find(List.of(EntityKind.SERVICE), nameOf(id)).map(NamedObject::id))
        .contains(namesakes.getFirst());
    NamedObject found =
        names.find(ObjectNames.KINDS, DisplayNames.shortId(id.value())).orElse(null);
    assertThat(found).isNotNull();
    assertThat(found.isRemoved()).isEqualTo(now.service(id).isEmpty());
    assertThat(names.previousNamesakes(found).stream().map(NamedObject::id))
        .containsExactlyElementsOf(
            namesakes.stream().skip(namesakes.indexOf(id.value()) + 1L).limit(5).toList());

    ServiceRevisions read =
        ServiceRevisions.of(history.eventsOf(found.persistenceId()), now, id).orElseThrow();
    assertThat(read.newest()).as("revisions").isEqualTo(revisions.get(id).lastKey());
    revisions
        .get(id)
        .forEach(
            (number, spec) -> assertThat(read.get(number).map(it -> it.spec())).contains(spec));

    Set<String> own = new HashSet<>(Set.of(id.value()));
    tasks.forEach(
        (task, known) -> own.add(known.serviceId().equals(id) ? task.value() : id.value()));
    assertThat(
            selected(history, log, Optional.of(DisplayNames.shortId(id.value())), Optional.empty()))
        .isEqualTo(indexesOf(own));

    CauseReport why =
        CauseReport.ofService(
            now,
            new CauseChain(history).chain(now, found),
            index -> history.viewBefore(live, index),
            SecretMasking.ON);
    assertThat(why.subject()).isEqualTo("service " + nameOf(id));
    assertThat(why.state()).isEqualTo(found.isRemoved() ? "removed" : "");
    if (found.isRemoved()) {
      UndoPlan plan =
          UndoPlan.of(
              history.get(found.lastIndex()).stream(),
              index -> history.viewBefore(live, index),
              views.get(found.lastIndex()),
              views.get(found.lastIndex()),
              SecretMasking.ON);
      assertThat(plan.steps())
          .extracting(UndoPlan.Step::action, UndoPlan.Step::name)
          .containsExactly(tuple(UndoPlan.Action.CREATE, nameOf(id)));
    }
  }

  private void checkTask(
      EventHistory history, ObjectNames names, List<LoggedEvent> log, TaskId id) {
    SwarmView now = live.current();
    Task task = tasks.get(id);
    for (String name : List.of(id.value(), DisplayNames.shortId(id.value()), task.name(id))) {
      assertThat(names.find(ObjectNames.KINDS, name).map(NamedObject::id))
          .as(name)
          .contains(id.value());
      assertThat(selected(history, log, Optional.empty(), Optional.of(name)))
          .as(name)
          .isEqualTo(indexesOf(Set.of(id.value())));
    }
    List<LoggedEvent> chain = new CauseChain(history).chain(now, "any", id.value());
    assertThat(chain.getFirst().index()).isEqualTo(indexesOf(Set.of(id.value())).getLast());
    assertThat(chain.getLast().recorded().meta().cause().requestId())
        .as("the command behind %s", chain.getLast())
        .isPresent();
    CauseReport why =
        CauseReport.of(now, chain, index -> history.viewBefore(live, index), SecretMasking.ON);
    boolean isVanished = now.task(id).isEmpty() && !task.state().isTerminal();
    assertThat(why.state()).isEqualTo(isVanished ? "removed" : task.state().toString());
    List<String> replaced =
        events.stream()
            .filter(event -> event.id().equals(id.value()))
            .flatMap(
                event ->
                    event.recorded().event() instanceof TaskCreated created
                        ? Stream.ofNullable(created.replaces())
                        : Stream.empty())
            .map(old -> DisplayNames.shortId(old.value()))
            .toList();
    why.causes().stream()
        .map(CauseReport.Line::text)
        .filter(line -> line.startsWith("it replaced "))
        .forEach(line -> assertThat(line.split("[ ,]")[2]).as(line).isIn(replaced));
  }

  private void checkMoments(EventHistory history, long one, long other) {
    SwarmView then = SwarmView.empty().applyAll(history.eventsAfter(0, (int) one));
    assertThat(then.equals(views.get(one))).as("the swarm after event %d", one).isTrue();
    Instant time = events.get((int) one - 1).recorded().meta().time();
    long found =
        EventTimes.lastIndexAt(after -> history.eventsAfter(after, 1), events.size(), time);
    assertThat(events.get((int) found - 1).recorded().meta().time()).isBeforeOrEqualTo(time);
    assertThat(found).as("the last event of its time").isGreaterThanOrEqualTo(one);

    SwarmView later = views.get(other);
    List<String> changed =
        ViewDiff.of(then, history.viewBefore(live, other + 1)).stream()
            .filter(change -> change.kind().equals("service"))
            .map(ViewDiff.Change::id)
            .toList();
    for (ServiceId id : revisions.keySet()) {
      if (then.service(id).equals(later.service(id))) {
        assertThat(changed).doesNotContain(id.value());
      } else if (then.service(id).isPresent() != later.service(id).isPresent()) {
        assertThat(changed).contains(id.value());
      }
    }
  }

  private List<Long> indexesOf(Set<String> ids) {
    return events.stream()
        .filter(event -> ids.contains(event.id()))
        .map(LoggedEvent::index)
        .toList();
  }

  private static List<Long> selected(
      EventHistory history,
      List<LoggedEvent> log,
      Optional<String> service,
      Optional<String> object) {
    var query =
        new EventFilter.Query(
            service,
            object,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            EventFilter.Category.ALL);
    return log.stream().filter(new EventFilter(query, history)).map(LoggedEvent::index).toList();
  }
}
