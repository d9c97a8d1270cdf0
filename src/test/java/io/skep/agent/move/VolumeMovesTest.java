package io.skep.agent.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.Tasks;
import io.skep.agent.copy.IdMapping;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.IdMap;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.external.files.Directories;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AssignedTask;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders that are late, repeated or cut short never cost data, and leave one copy by its name. */
class VolumeMovesTest {
  private static final AgentAnswer DONE = new AgentAnswer.VolumesChanged("", Map.of());
  private static final Map<String, String> LABELS = Map.of("com.docker.compose.project", "shop");

  @TempDir Path folder;
  private final AtomicInteger callsUntilCrash = new AtomicInteger(-1);
  private InMemoryEngine engineA;
  private InMemoryEngine engineB;
  private MovingNode a;
  private MovingNode b;

  @BeforeEach
  void begin() throws IOException {
    engineA = engine("a");
    engineB = engine("b");
    a = new MovingNode(crashing(engineA), folder.resolve("a.moves"));
    b = new MovingNode(crashing(engineB), folder.resolve("b.moves"));
    engineA.volumes().create("db", Map.of(), LABELS);
    write(a, "db", "one");
  }

  @AfterEach
  void end() {
    a.close();
    b.close();
  }

  private InMemoryEngine engine(String name) throws IOException {
    return new InMemoryEngine(InstantSource.fixed(Instant.EPOCH))
        .withImage("db", Program.runsUntilStopped())
        .withVolumes(Files.createDirectory(folder.resolve(name)));
  }

  private Engine crashing(Engine engine) {
    return (Engine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) -> {
              if (callsUntilCrash.getAndDecrement() == 0) {
                throw EngineException.unavailable("crashed");
              }
              return method.invoke(engine, arguments);
            });
  }

  private static void write(MovingNode node, String volume, String text) throws IOException {
    Files.writeString(node.data(volume).resolve("rows"), text);
  }

  private static String read(MovingNode node, String volume) throws IOException {
    return Files.readString(node.data(volume).resolve("rows"));
  }

  private static String run(InMemoryEngine engine, String task, boolean readOnly) {
    AssignedTask assigned =
        Tasks.of(
            task,
            """
            {"Image": "db",
             "Mounts": [{"Type": "volume", "Source": "db", "Target": "/d", "ReadOnly": %s}]}
            """
                .formatted(readOnly));
    String id = engine.create(ContainerRequest.of(assigned, Tasks.container(assigned), List.of()));
    engine.start(id);
    return id;
  }

  private static AgentAnswer aside(String name, String newName) {
    return new AgentAnswer.VolumesChanged("", Map.of(name, newName));
  }

  private List<String> volumesOf(String node) {
    return List.of(folder.resolve(node).toFile().list());
  }

  @Test
  void theCopyGetsNameAndLabelsAndTheOldOneLosesBoth() throws IOException {
    String task = run(engineA, "t1", false);
    a.pass(b, "m1", 1, false, "db");
    assertThat(volumesOf("b")).containsExactly("skep-incoming-m1");
    write(a, "db", "two");
    assertThatThrownBy(() -> a.pass(b, "m1", 2, true, "db"))
        .hasMessageEndingWith("t1 runs with the volume db");
    assertThat(b.adopt("m1", 3, "db").toString()).contains("no complete copy");
    engineA.kill(task);
    run(engineA, "reader", true);
    a.pass(b, "m1", 2, true, "db");

    assertThat(b.adopt("m1", 3, "db")).isEqualTo(DONE);
    assertThat(a.setAside("m1", 4, "db")).isEqualTo(aside("db", "db.moved-m1"));

    assertThat(volumesOf("b")).containsExactly("db");
    assertThat(read(b, "db")).isEqualTo("two");
    assertThat(engineB.volumes().find("db").orElseThrow().labels()).isEqualTo(LABELS);
    assertThat(a.data("db")).isEmptyDirectory();
    assertThat(read(a, "db.moved-m1")).isEqualTo("two");
    assertThat(engineA.volumes().find("db.moved-m1").orElseThrow().labels())
        .containsOnlyKeys("io.skep.move", "io.skep.move.kind", "io.skep.move.volume");
  }

  @Test
  void ordersAndPassesThatComeAgainChangeNothing() throws IOException {
    a.pass(b, "m1", 2, true, "db");
    assertThatThrownBy(() -> a.pass(b, "m1", 1, false, "db")).hasMessageContaining("a later pass");
    b.restart();
    a.pass(b, "m1", 2, true, "db");
    write(a, "db", "behind the leader's back");
    assertThatThrownBy(() -> a.pass(b, "m1", 2, true, "db"))
        .hasMessage("volume db: /rows: it has changed since the last pass");
    b.adopt("m1", 3, "db");
    assertThat(read(b, "db")).isEqualTo("one");
    write(b, "db", "newer");
    b.restart();

    assertThat(b.adopt("m1", 3, "db")).isEqualTo(DONE);
    assertThatThrownBy(() -> a.pass(b, "m1", 2, true, "db")).hasMessage("the move has ended");
    assertThat(b.discard("m1", 2).toString()).contains("a later event");
    assertThat(read(b, "db")).isEqualTo("newer");
    assertThat(volumesOf("b")).containsExactly("db");
  }

  @Test
  void aLateOrderDoesNotSetAsideWhatHasComeBack() throws IOException {
    a.pass(b, "m1", 2, true, "db");
    b.adopt("m1", 3, "db");
    write(b, "db", "newer");
    b.pass(a, "m2", 12, true, "db");
    assertThat(a.adopt("m2", 13, "db")).isEqualTo(aside("db", "db.replaced-m2"));
    a.restart();

    assertThat(a.setAside("m1", 4, "db")).isEqualTo(DONE);
    assertThat(read(a, "db")).isEqualTo("newer");
    assertThat(read(a, "db.replaced-m2")).isEqualTo("one");
  }

  @Test
  void aSwarmThatWasRestoredWithLowerVersionsCanMoveOn() throws IOException {
    a.pass(b, "m1", 100, true, "db");
    b.adopt("m1", 101, "db");
    b.pass(a, "m2", 5, true, "db");
    assertThat(b.setAside("m2", 7, "db")).isEqualTo(aside("db", "db.moved-m2"));
  }

  @Test
  void anAbandonedMoveLeavesNothingUnderTheRealName() throws IOException {
    a.pass(b, "m1", 1, false, "db");
    assertThat(b.discard("m1", 2)).isEqualTo(DONE);
    assertThatThrownBy(() -> a.pass(b, "m1", 1, false, "db")).hasMessage("the move has ended");
    assertThat(volumesOf("b")).isEmpty();

    a.pass(b, "m2", 5, true, "db");
    b.adopt("m2", 6, "db");
    assertThat(b.discard("m2", 7)).isEqualTo(aside("db", "db.abandoned-m2"));
    assertThat(b.adopt("m2", 6, "db").toString()).contains("has ended without a copy");
    assertThat(volumesOf("b")).containsExactly("db.abandoned-m2");
  }

  @Test
  void aLateDiscardSparesWhatALaterMoveHasBrought() throws IOException {
    a.pass(b, "m1", 1, true, "db");
    b.adopt("m1", 2, "db");
    a.pass(b, "m2", 5, true, "db");
    b.adopt("m2", 6, "db");
    assertThat(b.discard("m1", 3)).isEqualTo(DONE);
    assertThat(read(b, "db")).isEqualTo("one");
  }

  @Test
  void anOrderThatIsCutShortAnywhereIsFinishedByItsRepetition() throws IOException {
    boolean crashed = true;
    for (int call = 0; crashed; call++) {
      String move = "m" + call;
      String name = "v" + call;
      engineA.volumes().create(name, Map.of(), LABELS);
      engineB.volumes().create(name, Map.of(), Map.of());
      write(a, name, "moving");
      write(b, name, "was here");
      a.pass(b, move, 1, true, name, "missing");

      crashed =
          repeats(
              call,
              () -> b.adopt(move, 2, name, "missing"),
              aside(name, name + ".replaced-" + move));
      crashed |=
          repeats(
              call,
              () -> a.setAside(move, 3, name, "missing"),
              aside(name, name + ".moved-" + move));

      assertThat(read(b, name)).isEqualTo("moving");
      assertThat(read(b, name + ".replaced-" + move)).isEqualTo("was here");
      assertThat(read(a, name + ".moved-" + move)).isEqualTo("moving");
      assertThat(volumesOf("a")).doesNotContain(name);
      assertThat(volumesOf("b")).hasSize(2 * (call + 1));
    }
  }

  private boolean repeats(int crashAt, Supplier<AgentAnswer> order, AgentAnswer expected) {
    callsUntilCrash.set(crashAt);
    boolean crashed = order.get() instanceof AgentAnswer.Unable;
    callsUntilCrash.set(-1);
    a.restart();
    b.restart();
    assertThat(order.get()).isEqualTo(expected);
    return crashed;
  }

  @Test
  void aVolumeThatHasLeftIsMissedUntilItIsFilledOrBegunAnew() throws IOException {
    a.pass(b, "m1", 1, true, "db");
    a.setAside("m1", 3, "db");
    engineA.volumes().removeIfUnused("db.moved-m1");
    try (MovingNode later = new MovingNode(engineA, folder.resolve("joined-again"))) {
      assertThat(later.files().movedTo("other")).isEmpty();
      assertThat(later.files().movedTo("db")).contains("n2");
      engineA.volumes().create("db", Map.of(), Map.of());
      later.files().mark("db", false);
      assertThat(later.files().movedTo("db")).isEmpty();

      engineA.volumes().create("db", Map.of(), Map.of());
      write(a, "db", "anew");
      later.setAside("m2", 13, "db");
      engineA.volumes().create("db", Map.of(), Map.of());
      assertThat(later.files().movedTo("db")).contains("n2");
      Inventory found =
          new Inventory(
              List.of(new Inventory.Volume("db", false, "")), List.of(), List.of(), List.of());
      assertThat(later.files().movedVolumes().dropMovedVolumes(found).volumes()).isEmpty();
      write(a, "db", "copied back by hand");
      assertThat(later.files().movedVolumes().dropMovedVolumes(found)).isEqualTo(found);
    }
  }

  /** The last pass deleted the copy of a volume that a prune had taken, and reported success. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCopyOfAVolumeThatVanishesDuringAMoveIsKept(boolean madeAnew) throws IOException {
    a.files().mark("db", false);
    a.pass(b, "m1", 1, false, "db");
    engineA.volumes().removeIfUnused("db");
    if (madeAnew) {
      engineA.volumes().create("db", Map.of(), Map.of());
      write(a, "db", "fresh");
    }
    assertThatThrownBy(() -> a.pass(b, "m1", 2, true, "db")).isInstanceOf(IOException.class);
    AgentAnswer kept = new AgentAnswer.VolumesChanged("", Map.of("db", "db.abandoned-m1"));
    assertThat(b.discard("m1", 3)).isEqualTo(kept);
    assertThat(b.discard("m1", 3)).isEqualTo(kept);
    assertThat(read(b, "db.abandoned-m1")).isEqualTo("one");
  }

  @Test
  void aCopyIsKeptIfTheOldNodeDoesNotShowTheOriginal() throws IOException {
    a.pass(b, "m1", 1, false, "db");
    b.discard("m1", 2, "db");
    assertThat(read(b, "db.abandoned-m1")).isEqualTo("one");
  }

  @Test
  void namesDoNotChangeUnderARunningContainer() throws IOException {
    a.pass(b, "m1", 1, true, "db");
    run(engineA, "t1", false);
    run(engineB, "t2", true);
    assertThat(b.adopt("m1", 2, "db")).isInstanceOf(AgentAnswer.Unable.class);
    assertThat(a.setAside("m1", 3, "db")).isInstanceOf(AgentAnswer.Unable.class);
    assertThat(read(a, "db")).isEqualTo("one");
  }

  @Test
  void aSurveyTellsWhatCannotMove() throws IOException {
    run(engineA, "t1", false);
    engineA.volumes().create("share", Map.of("type", "cifs", "o", "password=x"), Map.of());
    engineA.volumes().create("linked", Map.of(), Map.of());
    Directories.delete(a.data("linked"));
    Files.createSymbolicLink(a.data("linked"), a.data("db"));

    VolumeSurvey survey = a.survey("db", "none", "share", "linked", "../db");

    assertThat(
            survey.volumes().stream()
                .map(it -> it.exists() + " " + it.files() + " " + it.obstacle()))
        .containsExactly(
            "true 2 ",
            "false 0 ",
            "true 0 it has driver options (o, type)",
            "true 0 its directory is a link to another place, a mount or a subvolume",
            "true 0 no local volume can have this name");
    assertThat(survey.volumes().getFirst().users())
        .extracting(VolumeSurvey.User::task)
        .containsExactly("t1");
    assertThatThrownBy(() -> a.pass(b, "m1", 1, false, "share"))
        .hasMessageContaining("driver options");
    assertThat(a.setAside("m1", 1, "../db").toString())
        .contains("expected: the name of a local volume");
  }

  @Test
  void containersSeeTheSameOwnersUnderAnotherRemap() {
    IdMap split = IdMap.of(1000, List.of("d:1000:10", "d:5000:10"));
    Confinement remapped = new Confinement(split, IdMap.IDENTITY, false);
    IdMapping in = OwnerShift.between(Confinement.NONE, remapped);
    IdMapping out = OwnerShift.between(remapped, Confinement.NONE);
    assertThat(List.of(0L, 12L, 20L).stream().map(in.users()::applyAsLong))
        .containsExactly(1000L, 5002L, -1L);
    assertThat(List.of(1000L, 5002L, 0L).stream().map(out.users()::applyAsLong))
        .containsExactly(0L, 12L, -1L);
  }
}
