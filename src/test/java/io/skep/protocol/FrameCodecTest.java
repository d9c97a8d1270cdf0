package io.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.Tasks;
import io.skep.model.TaskId;
import io.skep.model.image.DiskUse;
import io.skep.model.inventory.BoundPort;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.Frame.Assign;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The format of frames is compatible between versions. */
final class FrameCodecTest {
  private static final TaskEnd END = new TaskEnd("n1", "web.1", "", "", "tcp", 8080);

  private static final NodeDescription DESCRIPTION =
      new NodeDescription("host", new Platform("x86_64", "linux"), null, null, null);
  private static final TaskStatus STATUS =
      new TaskStatus(Instant.EPOCH, TaskState.RUNNING, "started", null, null, null);

  private static AssignedTask task(String id) {
    return Tasks.of(
        id,
        "{\"ContainerSpec\":{\"Image\":\"app\"}}",
        List.of(new PortConfig("web", "tcp", 80, 8080, "host")));
  }

  static Stream<Frame> frames() {
    return Stream.of(
        new Frame.Register(Tasks.NODE, DESCRIPTION, List.of()),
        new Frame.Describe(DESCRIPTION),
        new Frame.Heartbeat(true),
        new Frame.Reports(4, List.of(new TaskReport(new TaskId("t1"), STATUS, 17))),
        new Frame.Leave(false),
        new Frame.Leave(true),
        new Assign(
            3,
            2,
            true,
            false,
            List.of(task("t1").withRegistryAuth(new RegistryAuth("b64"))),
            List.of(new TaskId("t0")),
            null),
        new Frame.Stored(4),
        new Frame.Again(),
        new Frame.Managers(3, "10.0.0.1:2377", "10.0.0.1:7946", List.of("10.0.0.1:2377")),
        new Frame.Managers(3, null, null, List.of()),
        new Frame.Role("worker"),
        new Frame.Logs(
            "l1",
            new TaskId("t1"),
            new LogOptions(true, false, true, Instant.EPOCH, null, -1),
            false),
        new Frame.LogsEnd("l1"),
        new Frame.Register(Tasks.NODE, DESCRIPTION, List.of(new TaskId("t1"))),
        new Frame.Heartbeat(true, Instant.ofEpochMilli(1_700_000_000_123L)),
        new Frame.Clocks(List.of(new Frame.Clock(Tasks.NODE, "m2", -12))),
        new Frame.Ask(
            7,
            new AgentQuestion.OpenPaths(
                4789,
                1450,
                List.of(new NetworkUpdate.Peer("n1", "m1", "10.0.0.1", 1, false, "")),
                null)),
        new Frame.Ask(8, new AgentQuestion.TryPaths(2, List.of("n1"), List.of())),
        new Frame.Ask(9, new AgentQuestion.ClosePaths(2)),
        new Frame.Ask(9, new AgentQuestion.ReadLoad()),
        new Frame.Answer(
            9,
            new HostLoad(List.of(0.5), 1, 2, List.of(new HostLoad.Disk("/d", new DiskUse(3, 4))))),
        new Frame.Ask(9, new AgentQuestion.FinishMigration()),
        new Frame.Answer(9, new AgentAnswer.Done()),
        new Frame.Ask(9, new AgentQuestion.ChangeContainer("c1", 7, true, false, "no", false)),
        new Frame.Answer(9, new AgentAnswer.ContainerChanged("")),
        new Frame.Ask(9, new AgentQuestion.SurveyVolumes(List.of("db"), true)),
        new Frame.Answer(
            9,
            new AgentAnswer.Surveyed(
                new VolumeSurvey(
                    List.of(
                        new VolumeSurvey.Volume(
                            "db",
                            true,
                            false,
                            8192,
                            2,
                            "",
                            List.of(new VolumeSurvey.User("db.1.t1", "t1", true, true)))),
                    900,
                    80,
                    ""))),
        new Frame.Ask(9, new AgentQuestion.AdoptVolumes("m1", 7, List.of("db"))),
        new Frame.Ask(9, new AgentQuestion.SetVolumesAside("m1", 7, List.of("db"), "n2")),
        new Frame.Ask(9, new AgentQuestion.DiscardVolumes("m1", 7, List.of())),
        new Frame.Answer(9, new AgentAnswer.VolumesChanged("", Map.of("db", "db.moved-m1"))),
        new Frame.Ask(9, new AgentQuestion.ReadInventory(InventoryQuery.ofVolumes(List.of("db")))),
        new Frame.Answer(
            9,
            new AgentAnswer.Found(
                new Inventory(
                    List.of(new Inventory.Volume("db", false, "shop")),
                    List.of("/srv"),
                    List.of(
                        new FoundContainer(
                            "c1",
                            "shop-db-1",
                            "db",
                            true,
                            "always",
                            "shop",
                            "/shop",
                            "db",
                            1,
                            List.of(new FoundContainer.Mounted("db", "/data", true)),
                            List.of(new BoundPort("80/tcp", "")))),
                    List.of()))),
        new Frame.Answer(7, new AgentAnswer.PathsOpen(2, "eth0", List.of())),
        new Frame.Answer(
            8,
            new AgentAnswer.PathsTried(
                Map.of("n1", new AgentAnswer.Path(true, 1450, true)), List.of())),
        new Frame.Answer(9, new AgentAnswer.PathsClosed(List.of("n1"), null, List.of())),
        new Frame.Answer(9, new AgentAnswer.Unable("this node lacks the program nft")),
        new Frame.Answer(
            9,
            new AgentAnswer.PathsClosed(
                List.of("n1"), new AgentAnswer.Encryption("", List.of("n1")), List.of())),
        new Frame.Pace(4),
        new Frame.Tunnel("u1", "10.0.0.1:2377"),
        new Frame.Ask(
            7,
            new AgentQuestion.OpenPaths(
                4789, 1450, List.of(), AgentQuestion.OpenPaths.Scope.TASKS)),
        new Frame.Answer(
            8, new AgentAnswer.PathsTried(Map.of(), List.of(new TaskEnd.Lost(END, "", true)))));
  }

  @ParameterizedTest
  @MethodSource("frames")
  void aFrameComesBackAsItWasSent(Frame frame) {
    assertThat(FrameCodec.decode(FrameCodec.encode(frame))).contains(frame);
  }

  @Test
  void theFormNeverChanges() {
    assertThat(frames().map(FrameCodec::encode)).containsExactlyElementsOf(golden());
  }

  private static List<String> golden() {
    try (var in = FrameCodecTest.class.getResourceAsStream("/golden/session/frames-1.jsonl")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void whatIsNotKnownIsPassedOver() {
    assertThat(FrameCodec.decode("{\"t\":\"stored\",\"batch\":4,\"since\":\"tomorrow\"}"))
        .contains(new Frame.Stored(4));
    assertThat(FrameCodec.decode("{\"t\":\"dance\",\"steps\":3}")).isEmpty();
  }

  @Test
  void whatIsNoFrameIsRefusedWithoutShowingIt() {
    assertThatThrownBy(() -> FrameCodec.decode("{\"t\":\"stored\",\"batch\":\"hunter2\"}"))
        .isInstanceOf(FrameException.class)
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(() -> FrameCodec.decode("x")).isInstanceOf(FrameException.class);
    assertThatThrownBy(() -> FrameCodec.decode(" ".repeat(FrameCodec.MAX_FRAME_CHARS + 1)))
        .isInstanceOf(FrameException.class);
  }

  @Test
  void aLargeOrderGoesInPartsAndIsTakenWhole() {
    List<AssignedTask> tasks = IntStream.range(0, 1000).mapToObj(i -> task("t" + i)).toList();
    Assignments order =
        new Assignments(
            3, 9, true, tasks, List.of(new TaskId("gone")), new LogPosition("b1", 40, 100));
    AssignmentAssembler parts = new AssignmentAssembler();
    List<Assignments> taken = new ArrayList<>();
    for (Assign part : FrameCodec.split(order)) {
      Frame read = FrameCodec.decode(FrameCodec.encode(part)).orElseThrow();
      assertThat(part.tasks()).hasSizeLessThanOrEqualTo(FrameCodec.MAX_TASKS_PER_PART);
      Optional<Assignments> whole = parts.add((Assign) read);
      whole.ifPresent(taken::add);
    }
    assertThat(taken).containsExactly(order);
  }

  @Test
  void anEmptyOrderIsOnePart() {
    Assignments order = new Assignments(3, 9, true, List.of(), List.of());
    assertThat(FrameCodec.split(order)).hasSize(1);
    assertThat(new AssignmentAssembler().add(FrameCodec.split(order).getFirst())).contains(order);
  }
}
