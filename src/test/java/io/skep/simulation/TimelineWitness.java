package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.DisplayNames;
import io.skep.cli.audit.TimelineCommand;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Holds {@code skep timeline} against the states that the swarm went through: it has each change of
 * its time once, below its cause, and says what changed.
 */
final class TimelineWitness {
  private static final Pattern LINE =
      Pattern.compile(" *(\\d+)  \\S+ \\S+  ( *)(\\S.*?)(?:  (.*))?");
  private static final int DEEPEST = 10;

  private record Line(long index, int depth, String subject, String what) {
    static Line of(String text) {
      Matcher parts = LINE.matcher(text);
      assertThat(parts.matches()).as(text).isTrue();
      return new Line(
          Long.parseLong(parts.group(1)),
          parts.group(2).length() / 2,
          parts.group(3),
          Objects.toString(parts.group(4), ""));
    }
  }

  private final Past past;
  private final TimelineServer server;

  TimelineWitness(Past past, TimelineServer server) {
    this.past = past;
    this.server = server;
  }

  /** Asks for a random moment, for one of a service, and for that of the last restore. */
  void check(FinishedLog log, RandomGenerator random) {
    check(log, past.anyFrom(log.horizon() + 1, random), Optional.empty(), random);
    long moment = past.anyFrom(log.horizon() + 1, random);
    Optional<String> service = serviceOf(moment);
    if (service.isPresent()) {
      check(log, moment, service, random);
    }
    if (!past.restores().isEmpty() && past.restores().getLast().after() > log.horizon()) {
      check(log, past.restores().getLast().after() + 1, Optional.empty(), random);
    }
  }

  private void check(
      FinishedLog log, long moment, Optional<String> service, RandomGenerator random) {
    int before = random.nextInt(8);
    int after = random.nextInt(8);
    Instant from = past.time(moment).minusSeconds(before);
    Instant to = past.time(moment).plusSeconds(after);
    List<String> options =
        new ArrayList<>(List.of("--at=" + moment, "--before=" + before, "--after=" + after + "s"));
    service.ifPresent(name -> options.add("--service=" + name));
    List<Line> lines = server.timeline(log, options).stream().map(Line::of).toList();
    // Names and states are known only from the horizon on.
    Predicate<Long> isKept = index -> index > log.horizon() && index <= past.events().size();
    assertThat(lines.stream().map(Line::index).filter(isKept).sorted().toList())
        .as("the events of timeline %s, horizon %d", options, log.horizon())
        .isEqualTo(
            past.events().stream()
                .map(LoggedEvent::index)
                .filter(isKept)
                .filter(index -> !past.time(index).isBefore(from) && !past.time(index).isAfter(to))
                .filter(index -> service.isEmpty() || service.equals(serviceOf(index)))
                .toList());
    for (int i = 0; i < lines.size(); i++) {
      if (isKept.test(lines.get(i).index())) {
        checkPlace(lines, i);
        checkWords(lines.get(i));
      }
    }
  }

  /** Returns the name of the service that an event is about, or whose task it is about. */
  private Optional<String> serviceOf(long index) {
    String id = past.event(index).id();
    return Stream.of(past.before(index), past.after(index))
        .flatMap(
            view ->
                Stream.concat(
                    view.task(new TaskId(id)).stream().map(it -> it.value().serviceName()),
                    view.service(new ServiceId(id)).stream().map(it -> it.value().name())))
        .findFirst();
  }

  private void checkPlace(List<Line> lines, int place) {
    Line line = lines.get(place);
    long cause = past.event(line.index()).recorded().meta().cause().eventIndex().orElse(0);
    int parent =
        IntStream.range(0, lines.size())
            .filter(i -> lines.get(i).index() == cause)
            .findFirst()
            .orElse(-1);
    int depth = parent < 0 ? 0 : Math.min(DEEPEST, lines.get(parent).depth() + 1);
    assertThat(line.depth()).as("the depth of %s", line).isEqualTo(depth);
    if (parent >= 0) {
      assertThat(parent).as("the place of the cause of %s", line).isLessThan(place);
      assertThat(lines.subList(parent + 1, place))
          .as("between %s and its cause", line)
          .allMatch(it -> it.depth() >= depth);
    }
  }

  private void checkWords(Line line) {
    LoggedEvent event = past.event(line.index());
    SwarmView before = past.before(line.index());
    SwarmView after = past.after(line.index());
    if (after.index() - before.index() > 1) {
      return; // The states between the events of one write were never seen.
    }
    boolean isFailure =
        switch (event.kind()) {
          case TASK -> task(line, new TaskId(event.id()), before, after);
          case SERVICE -> service(line, new ServiceId(event.id()), before, after);
          case NODE -> node(line, new NodeId(event.id()), before, after);
          default -> false;
        };
    assertThat(TimelineCommand.isFailure(line.what()))
        .as("%s is a failure", line)
        .isEqualTo(isFailure);
  }

  /** Checks the line of a task, and returns whether it failed then. */
  private static boolean task(Line line, TaskId id, SwarmView before, SwarmView after) {
    Task was = Past.task(before, id);
    Task is = Past.task(after, id);
    Task either = is == null ? was : is;
    assertThat(line.subject())
        .startsWith(either.serviceName() + "." + (either.slot() > 0 ? either.slot() + " " : ""))
        .endsWith(" (" + DisplayNames.shortId(id.value()) + ")");
    if (was == null || is == null) {
      says(line, was == null ? "created" : "forgotten");
      return false;
    }
    if (was.desired() != is.desired()) {
      says(line, "desired state: " + is.desired());
    } else if (was.state() != is.state()) {
      says(
          line,
          is.state() == TaskState.ASSIGNED
              ? "placed on " + name(after, is.nodeId())
              : was.state() + " -> " + is.state());
    }
    return was.state() != is.state()
        && Set.of(TaskState.FAILED, TaskState.REJECTED, TaskState.ORPHANED).contains(is.state());
  }

  private static boolean service(Line line, ServiceId id, SwarmView before, SwarmView after) {
    Service was = Past.service(before, id);
    Service is = Past.service(after, id);
    assertThat(line.subject()).isEqualTo("service " + (is == null ? was : is).name());
    if (was == null || is == null) {
      says(line, was == null ? "created" : "removed");
      return false;
    }
    if (was.revision() != is.revision()) {
      says(line, Past.update(is).isEmpty() ? "updated" : "rolled back");
      assertThat(line.what()).contains("(revision " + is.revision() + ")");
      return false;
    }
    boolean changes = !Past.update(was).equals(Past.update(is));
    if (changes) {
      says(
          line,
          (was.updateStatus() == null ? "unchanged" : Past.update(was)) + " -> " + Past.update(is));
    }
    return changes && is.hasPausedUpdate();
  }

  private static boolean node(Line line, NodeId id, SwarmView before, SwarmView after) {
    Node was = Past.node(before, id);
    Node is = Past.node(after, id);
    assertThat(line.subject()).isEqualTo("node " + name(is == null ? before : after, id));
    if (was == null || is == null) {
      says(line, was == null ? "joined" : "removed");
      return false;
    }
    if (!was.status().state().equals(is.status().state())) {
      says(line, was.status().state() + " -> " + is.status().state());
    }
    return is.isDown() && !was.isDown();
  }

  private static String name(SwarmView view, NodeId id) {
    Node node = Past.node(view, id);
    return node == null || node.description() == null
        ? DisplayNames.shortId(id.value())
        : node.description().hostname();
  }

  private static void says(Line line, String start) {
    assertThat(line.what()).as("%s", line).startsWith(start);
  }
}
