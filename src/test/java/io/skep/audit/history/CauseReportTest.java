package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.access.HistoryVisibility;
import io.skep.api.json.DockerMapper;
import io.skep.diagnosis.why.Asking;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.node.NodeEvent.NodeStatusChanged;
import io.skep.entity.node.NodeEvent.NodeUpdated;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.request.RequestServed;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.journal.TermOpened;
import io.skep.model.Cause;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Life;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A report contains names, the reason, the changes and useful next commands, instead of a list of
 * status changes between ids.
 */
final class CauseReportTest {
  private static final String SERVICE = "service|s1";
  private static final String NODE = "node|n1";
  private static final String NO_IMAGE = "No such image: alpine:nosuch";
  private static final Cause COMMAND = Cause.command("r1", "POST /services/s1/update");
  private static final Principal ROOT = Principal.user("root", 0).viaManager(new NodeId("n1"));

  private final MemoryLog log = new MemoryLog();
  private final EventHistory eventHistory = new EventHistory(log);

  @BeforeEach
  void aServiceOnANode() {
    join("n1", "m1");
    log.write(SERVICE, new ServiceCreated(spec("alpine:latest")), ROOT, COMMAND);
  }

  private void join(String id, String hostname) {
    log.write(
        "node|" + id,
        new NodeJoined(
            new NodeSpec(null, Map.of(), "worker", "active"),
            new NodeDescription(hostname, null, null, null, null),
            new NodeStatus(NodeState.READY, null, "10.0.0.1"),
            null),
        COMMAND);
  }

  private static ServiceSpec spec(String image) {
    ServiceSpec one = Specs.service("shop_web", 1);
    ServiceMode mode = one.mode();
    return new ServiceSpec("shop_web", Map.of(), Specs.task(image), mode, null, null, null, null);
  }

  /** Adds the events of a task whose image is not found; returns the index of the last one. */
  private long rejected(String id, @Nullable String replaces, long cause) {
    return rejected(id, replaces, cause, Specs.task("alpine:nosuch"), NO_IMAGE);
  }

  private long rejected(
      String id, @Nullable String replaces, long cause, TaskSpec spec, String error) {
    long created =
        log.write(
            "task|" + id,
            new TaskCreated(
                new ServiceId("s1"),
                "shop_web",
                Map.of(),
                1,
                null,
                2,
                spec,
                null,
                TaskState.RUNNING,
                null,
                replaces == null ? null : new TaskId(replaces)),
            Cause.event(cause));
    long assigned =
        log.write(
            "task|" + id,
            new TaskAssigned(new NodeId("n1"), status(TaskState.ASSIGNED, null), null),
            Cause.event(created));
    return log.write(
        "task|" + id,
        new TaskStatusChanged(status(TaskState.REJECTED, error)),
        Cause.event(assigned));
  }

  private static TaskStatus status(TaskState state, @Nullable String error) {
    return new TaskStatus(Life.START, state, null, error, null, null);
  }

  private List<String> next(String name) {
    return new Asking(log, Life.START, HistoryVisibility.ALL).why(name).nextCommands();
  }

  private CauseReport story(String kind, String name) {
    List<LoggedEvent> chain = new CauseChain(eventHistory).chain(log.view().current(), kind, name);
    return CauseReport.of(
        log.view().current(),
        chain,
        index -> eventHistory.viewBefore(log.view(), index),
        SecretMasking.ON);
  }

  @Test
  void aTaskThatCannotStartIsToldWithReasonChangeAndWayOut() {
    long updated = log.write(SERVICE, new ServiceUpdated(spec("alpine:nosuch")), ROOT, COMMAND);
    long first = rejected("zvhzi2xaaaaaaaaaaaaaaaaaa", null, updated);
    rejected("jf7pk0qaaaaaaaaaaaaaaaaaa", "zvhzi2xaaaaaaaaaaaaaaaaaa", first);

    CauseReport causeReport = story("task", "shop_web.1");

    assertThat(causeReport.subject()).isEqualTo("shop_web.1 (jf7pk0q) on m1");
    assertThat(causeReport.state()).isEqualTo("rejected");
    assertThat(causeReport.reason()).isEqualTo(NO_IMAGE);
    assertThat(causeReport.causes())
        .extracting(CauseReport.Line::text)
        .containsExactly(
            "it replaced zvhzi2x, rejected for the same reason",
            "root updated shop_web: image alpine:latest -> alpine:nosuch (revision 2)");
    assertThat(next("shop_web.1")).contains("skep rollback shop_web --revision 1");
  }

  /** A registry refused the stored password, and the advice was a rollback. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          unauthorized: authentication required | --with-registry-auth
          Head "http://r/v2/a": no basic auth credentials | --with-registry-auth
          denied: Your authorization token has expired | --with-registry-auth
          pull access denied for a, repository does not exist | skep rollback,--image,--with-registry-auth
          manifest for a:2 not found: manifest unknown | skep rollback,--image
          dial tcp: connection refused | skep rollback,docker pull alpine:nosuch
          open /var/lib/docker/tmp: permission denied | skep rollback,docker pull alpine:nosuch
          """)
  void theAdviceFitsTheErrorOfThePull(String answer, String commands) {
    long updated = log.write(SERVICE, new ServiceUpdated(spec("alpine:nosuch")), ROOT, COMMAND);
    String error = NO_IMAGE + PullFailure.SEPARATOR + answer;
    rejected("jf7pk0qaaaaaaaaaaaaaaaaaa", null, updated, Specs.task("alpine:nosuch"), error);

    CauseReport report = story("task", "shop_web.1");

    assertThat(report.reason()).endsWith(answer);
    assertThat(next("shop_web.1"))
        .zipSatisfy(List.of(commands.split(",")), (next, part) -> assertThat(next).contains(part));
  }

  /** After a restore from an export, the earlier revisions lack the content too. */
  @Test
  void aSecretOrConfigWithoutContentIsToBeReplaced() throws IOException {
    ServiceSpec spec =
        DockerMapper.read(
            new ObjectMapper()
                .readTree(
                    """
                {"Name":"shop_web","Mode":{"Replicated":{"Replicas":1}},"TaskTemplate":{"ContainerSpec":{"Image":"a",
                 "Secrets":[{"SecretID":"x","SecretName":"db","File":{"Name":"password"}}],
                 "Configs":[{"ConfigID":"y","ConfigName":"db","File":{"Name":"/my conf"}}]}}}
                """),
            ServiceSpec.class);
    long updated = log.write(SERVICE, new ServiceUpdated(spec), ROOT, COMMAND);
    rejected("t1", null, updated, spec.taskTemplate(), "secret not found: db");
    rejected("t2", null, updated, spec.taskTemplate(), "config not found: db");

    assertThat(next("t1"))
        .containsExactly(
            "docker secret create NEW FILE  # replaces secret db, which has no content",
            "docker service update --secret-rm db --secret-add source=NEW,target=password shop_web");
    assertThat(next("t2").getLast())
        .endsWith("--config-rm db --config-add 'source=NEW,target=/my conf' shop_web");

    log.write(SERVICE, new ServiceUpdated(spec("a")), ROOT, COMMAND);
    assertThat(next("t1")).containsExactly("skep why shop_web  # shows how the service is now");
  }

  @Test
  void aMissingPathIsQuotedForTheShell() {
    rejected(
        "t1",
        null,
        log.lastIndex(),
        Specs.task("alpine:latest"),
        "bind source path does not exist: /a;b");
    assertThat(next("shop_web").getLast()).startsWith("mkdir -p '/a;b'  # on m1");
  }

  @Test
  void aPromotionIsNoOutage() {
    log.write(
        NODE, new NodeStatusChanged(new NodeStatus(NodeState.DOWN, "long ago", null)), COMMAND);
    log.write(NODE, new NodeStatusChanged(new NodeStatus(NodeState.READY, null, null)), COMMAND);
    log.write(
        NODE, new NodeUpdated(new NodeSpec(null, Map.of(), "manager", "active")), ROOT, COMMAND);
    for (NodeState state : List.of(NodeState.UNKNOWN, NodeState.READY)) {
      log.write(NODE, new NodeStatusChanged(new NodeStatus(state, null, null)), COMMAND);
    }
    assertThat(story("node", "m1").causes())
        .extracting(CauseReport.Line::text)
        .containsExactly("root updated node m1: role worker -> manager");
  }

  @ParameterizedTest
  @CsvSource({"-60, asked to join on m1", "60, tried to join on m1"})
  void aSlowJoinIsNoFailure(long secondsAfterJoin, String words) {
    Instant joined = log.view().current().node(new NodeId("n1")).orElseThrow().value().createdAt();
    long index =
        log.write(
            "request|r",
            new RequestServed(
                "join",
                "swarm",
                "",
                "",
                "",
                "",
                "",
                List.of(),
                "n1",
                joined.plusSeconds(secondsAfterJoin),
                503,
                null),
            COMMAND);
    assertThat(
            EventSummary.of(
                    eventHistory.viewBefore(log.view(), index),
                    eventHistory.get(index).orElseThrow())
                .actionAndDetail())
        .startsWith(words);
  }

  @Test
  void aStoppedDaemonIsAFault() {
    log.write(
        NODE,
        new NodeStatusChanged(
            new NodeStatus(
                NodeState.UNKNOWN,
                "its daemon was stopped; " + NodeStatus.DAEMON_DOWN_SUFFIX,
                null)),
        COMMAND);
    assertThat(
            new Asking(log, Life.START, HistoryVisibility.ALL).why("m1").health().needsAttention())
        .isTrue();
    assertThat(next("m1").getLast()).startsWith("systemctl start skep  # on m1");
  }

  @Test
  void aRollbackNamesTheTaskThatFailedAndWhoMadeTheUpdate() {
    long updated = log.write(SERVICE, new ServiceUpdated(spec("alpine:nosuch")), ROOT, COMMAND);
    long failed = rejected("zvhzi2xaaaaaaaaaaaaaaaaaa", null, updated);
    UpdateStatus status =
        new UpdateStatus(UpdateState.ROLLBACK_STARTED, null, null, "update rolled back");
    log.write(
        SERVICE,
        new ServiceRolledBack(spec("alpine:latest"), spec("alpine:nosuch"), status),
        Principal.system("orchestrator"),
        Cause.event(failed));

    assertThat(story("service", "shop_web").causes())
        .extracting(CauseReport.Line::text)
        .containsExactly(
            "orchestrator rolled back shop_web: image alpine:nosuch -> alpine:latest (revision 3)"
                + "  (update rolled back)",
            "shop_web.1 (zvhzi2x)  assigned -> rejected  (" + NO_IMAGE + ")",
            "root updated shop_web: image alpine:latest -> alpine:nosuch (revision 2)");
  }

  @Test
  void manyThatWereReplacedAreCounted() {
    long cause = log.write(SERVICE, new ServiceUpdated(spec("alpine:nosuch")), ROOT, COMMAND);
    String before = null;
    for (String id : List.of("a1", "b2", "c3", "d4")) {
      cause = rejected(id, before, cause);
      before = id;
    }

    assertThat(story("task", "d4").causes())
        .extracting(CauseReport.Line::text)
        .startsWith(
            "it replaced c3, rejected for the same reason", "2 more were replaced before it")
        .hasSize(3);

    log.write(
        "history|archive",
        new HistoryArchived(cause - 1, Life.START, "piece", "swarm", 1, null),
        ROOT,
        COMMAND);
    assertThat(story("task", "d4").causes())
        .extracting(CauseReport.Line::text)
        .contains("at least 2 more were replaced before it");
  }

  @Test
  void aNodeThatFellSilentIsToldSo() {
    log.write(
        NODE,
        new NodeStatusChanged(new NodeStatus(NodeState.DOWN, "silent for 3.1 s", "10.0.0.1")),
        Principal.system("dispatcher"),
        Cause.command("r2", "silence"));

    CauseReport causeReport = story("node", "m1");

    assertThat(causeReport.subject()).isEqualTo("node m1");
    assertThat(causeReport.state()).isEqualTo("down");
    assertThat(causeReport.reason()).isEqualTo("silent for 3.1 s");
    assertThat(causeReport.causes())
        .extracting(CauseReport.Line::text)
        .containsExactly("node m1  ready -> down  (silent for 3.1 s)");
  }

  @Test
  void aNodeThatStaysDownForAnotherReasonIsToldWithTheFirst() {
    for (String reason : List.of("silent for 3.1 s", "went down 2 times of late")) {
      log.write(
          NODE,
          new NodeStatusChanged(new NodeStatus(NodeState.DOWN, reason, null)),
          Cause.command("r2", "silence"));
    }

    assertThat(story("node", "m1").causes())
        .extracting(CauseReport.Line::text)
        .containsExactly(
            "node m1  down  (went down 2 times of late)",
            "node m1  ready -> down  (silent for 3.1 s)");
  }

  /** A new leader is only part of the answer if the node that is down led until then. */
  @Test
  void aLeaderThatFailedIsToldWithTheNextOne() {
    join("n2", "m2");
    log.write(TermOpened.PERSISTENCE_ID, new TermOpened(1, "n1"), Cause.command("r2", "term"));
    log.write(TermOpened.PERSISTENCE_ID, new TermOpened(2, "n2"), Cause.command("r3", "term"));
    Cause silence = Cause.command("r4", "silence");
    for (String node : List.of("n1", "n2")) {
      log.write(
          "node|" + node, new NodeStatusChanged(new NodeStatus(NodeState.DOWN, "", null)), silence);
    }

    assertThat(story("node", "m1").causes())
        .extracting(CauseReport.Line::text)
        .containsExactly("node m1  ready -> down", "swarm  m2 leads (term 2)");
    assertThat(story("node", "m2").causes())
        .extracting(CauseReport.Line::text)
        .containsExactly("node m2  ready -> down");
  }

  @Test
  void whatAnOperatorChangedIsNamedAndTwoNodesOfOneNameAreToldApart() {
    join("n2", "m1");
    long drained =
        log.write(
            NODE, new NodeUpdated(new NodeSpec(null, Map.of(), "worker", "drain")), ROOT, COMMAND);

    EventSummary eventSummary =
        EventSummary.of(
            eventHistory.viewBefore(log.view(), drained), eventHistory.get(drained).orElseThrow());

    assertThat(eventSummary.sentence())
        .isEqualTo("root updated node m1 (n1): availability active -> drain");
    assertThat(eventSummary.actionAndDetail()).isEqualTo("updated: availability active -> drain");
  }
}
