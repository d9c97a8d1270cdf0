package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.EventFilter.Category;
import io.skep.audit.history.EventFilter.Query;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskDesired;
import io.skep.model.Cause;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Life;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The filter selects exactly the requested events. */
final class EventFilterTest {
  private static final Cause COMMAND = Cause.command("r1", "test");
  private static final Principal ROOT = Principal.user("root", 0);
  private static final Principal EVE = Principal.user("eve", 1000);

  private static final Optional<String> NONE = Optional.empty();

  private final MemoryLog log = new MemoryLog();

  @BeforeEach
  void write() {
    log.write("service|s1", new ServiceCreated(Specs.service("web", 1)), ROOT, COMMAND);
    log.write("service|s2", new ServiceCreated(Specs.service("shop", 1)), EVE, COMMAND);
    log.write("task|t1", created("s1", "web"), Cause.event(1));
    log.write("task|t2", created("s2", "shop"), Cause.event(2));
    log.write("task|t1", new TaskDesired(TaskState.SHUTDOWN), Cause.event(3));
    log.write("refusal|r2", new CommandRefused("service", "web", "no"), EVE, COMMAND);
    log.write("node|n1", joined("m0"), Principal.node(new NodeId("n1")), COMMAND);
    log.write("service|s1", new ServiceRemoved(), EVE.viaManager(new NodeId("m2")), COMMAND);
  }

  @Test
  void withoutAQuestionAllIsShown() {
    assertThat(shown(null, null, null)).hasSize(8);
  }

  @Test
  void aServiceIsItsOwnEventsItsTasksAndItsRefusals() {
    assertThat(shown("web", null, null)).containsExactly(1L, 3L, 5L, 6L, 8L);
    assertThat(shown("s1", null, null)).containsExactly(1L, 3L, 5L, 8L);
    assertThat(shown("shop", null, null)).containsExactly(2L, 4L);
    assertThat(shown("we", null, null)).isEmpty();
    assertThat(shown("", null, null)).isEmpty();
  }

  /** Clients send the name or the id of the object that they want to change. */
  @Test
  void anObjectIsFoundByNameSlotOrIdWithItsRefusals() {
    log.write("refusal|r3", new CommandRefused("service", "s1", "no"), EVE, COMMAND);
    log.write("node|abcdefghi", joined("m1"), ROOT, COMMAND);
    log.write("refusal|r4", new CommandRefused("node", "abcdefghi", "no"), EVE, COMMAND);
    assertThat(about("web")).containsExactly(1L, 6L, 8L, 9L);
    assertThat(about("web.1")).containsExactly(3L, 5L);
    assertThat(about("t1")).containsExactly(3L, 5L);
    assertThat(about("m1")).containsExactly(10L, 11L);
    assertThat(about("abcdefg")).containsExactly(10L, 11L);
    assertThat(about("abc")).isEmpty();
    assertThat(shown("web", null, null)).containsExactly(1L, 3L, 5L, 6L, 8L, 9L);
  }

  private List<Long> about(String object) {
    return shown(
        new Query(
            NONE,
            Optional.of(object),
            NONE,
            Optional.empty(),
            Optional.empty(),
            NONE,
            Category.ALL));
  }

  @Test
  void aPrincipalIsFoundByAnyOfItsNames() {
    assertThat(shown(null, "root", null)).containsExactly(1L);
    assertThat(shown(null, "root(0)", null)).containsExactly(1L);
    assertThat(shown(null, "user:root(0)", null)).containsExactly(1L);
    assertThat(shown(null, "unix:eve", null)).containsExactly(2L, 6L, 8L);
    assertThat(shown(null, "eve", null)).containsExactly(2L, 6L, 8L);
    assertThat(shown(null, "user:eve(1000)", null)).containsExactly(2L, 6L, 8L);
    assertThat(shown(null, "user:eve(1000)@m2", null)).containsExactly(8L);
    assertThat(shown(null, "node:n1", null)).containsExactly(7L);
    assertThat(shown(null, "m0", null)).containsExactly(7L);
    assertThat(shown(null, "nobody", null)).isEmpty();
  }

  @Test
  void sinceATimeIsFromThatTimeOn() {
    assertThat(shown(null, null, 6)).containsExactly(6L, 7L, 8L);
  }

  @Test
  void allThatIsAskedMustHold() {
    assertThat(shown("web", "eve", 7)).containsExactly(8L);
  }

  @Test
  void untilATimeIsUpToThatTime() {
    Optional<Instant> third = Optional.of(Life.START.plusSeconds(3));
    assertThat(shown(new Query(NONE, NONE, NONE, Optional.empty(), third, NONE, Category.ALL)))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void aRequestIsWhatItDidAndAllThatFollowedFromIt() {
    log.write("service|s3", new ServiceCreated(Specs.service("db", 1)), Cause.command("r7", "x"));
    log.write("task|t3", created("s3", "db"), Cause.event(9));
    log.write("task|t4", created("s2", "shop"), Cause.event(2));
    log.write("task|t3", new TaskDesired(TaskState.SHUTDOWN), Cause.event(10));
    assertThat(shown(ofRequest("r7"))).containsExactly(9L, 10L, 12L);
    assertThat(shown(ofRequest("r"))).isEmpty();
  }

  private static Query ofRequest(String id) {
    return new Query(
        NONE, NONE, NONE, Optional.empty(), Optional.empty(), Optional.of(id), Category.ALL);
  }

  @Test
  void refusedCommandsCanBeShownAlone() {
    assertThat(
            shown(
                new Query(
                    NONE, NONE, NONE, Optional.empty(), Optional.empty(), NONE, Category.REFUSED)))
        .containsExactly(6L);
  }

  @Test
  void whatUsersDidCanBeShownAlone() {
    assertThat(
            shown(
                new Query(
                    NONE, NONE, NONE, Optional.empty(), Optional.empty(), NONE, Category.COMMANDS)))
        .containsExactly(1L, 2L, 8L);
  }

  private List<Long> shown(
      @Nullable String service, @Nullable String principal, @Nullable Integer second) {
    return shown(
        new Query(
            Optional.ofNullable(service),
            NONE,
            Optional.ofNullable(principal),
            Optional.ofNullable(second).map(Life.START::plusSeconds),
            Optional.empty(),
            NONE,
            Category.ALL));
  }

  private List<Long> shown(Query query) {
    EventHistory eventHistory = new EventHistory(log);
    EventFilter filter = new EventFilter(query, eventHistory);
    return eventHistory.eventsAfter(0, 100).stream()
        .filter(filter)
        .map(LoggedEvent::index)
        .toList();
  }

  private static NodeJoined joined(String hostname) {
    return new NodeJoined(
        Specs.node("active"),
        new NodeDescription(hostname, null, null, null, null),
        new NodeStatus(NodeState.READY, null, null),
        null);
  }

  private static TaskCreated created(String service, String name) {
    return new TaskCreated(
        new ServiceId(service),
        name,
        Map.of(),
        1,
        null,
        1,
        Specs.task("alpine"),
        null,
        TaskState.RUNNING,
        null,
        null);
  }
}
