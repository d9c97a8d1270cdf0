package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerView;
import io.skep.audit.output.OutputFiles;
import io.skep.model.Sealed;
import io.skep.node.NodeKeys;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last output of failed tasks, in whole daemons. */
@Tag("integration")
final class LastOutputTest {
  private static final String OUTPUT = "/skep/v1/services/web/output";

  private final List<LocalDaemon> started = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    started.reversed().forEach(LocalDaemon::close);
  }

  private LocalDaemon start(String name, String... settings) throws IOException {
    started.add(new LocalDaemon(folder.resolve(name), settings));
    return started.getLast();
  }

  @Test
  void itOutlivesTaskNodeAndDaemonAndIsInNoEvent() throws IOException {
    LocalDaemon manager = start("manager");
    LocalDaemon worker = start("worker");
    worker.join(manager, manager.init(), "Worker");
    JsonNode swarm = manager.get("/swarm");
    swarm.withObject("/Spec/Orchestration").put("TaskHistoryRetentionLimit", 1);
    manager.post("/swarm/update?version=" + swarm.at("/Version/Index"), "" + swarm.path("Spec"));
    create(manager, "worker");
    String first = crash(manager, worker, "password=hunter2");
    awaitKept(manager, "password=hunter2");
    await().until(() -> !worker.engine().containers().toString().contains(first));
    String second = crash(manager, worker, "out of \033[31mluck\033[2J");
    awaitKept(manager, "out of luck\uFFFD[2J", "password=hunter2");

    String node = manager.get(OUTPUT).at("/tasks/0/node").asText();
    worker.close();
    manager.skep("api", "DELETE", "/nodes/" + node + "?force=true").orThrow();
    assertThat(manager.skep("why", first).orThrow())
        .contains("Last output of web.1." + first.substring(0, 7), "    | password=hunter2\n")
        .doesNotContain("luck");
    assertThat(manager.skep("why", "web").orThrow())
        .containsSubsequence(
            "An earlier failure", "Last output of web.1." + second.substring(0, 7));
    assertThat(manager.skep("output", first).orThrow()).contains("hunter2").doesNotContain("luck");
    assertThat(manager.skep("output", "web.1").orThrow()).containsSubsequence("hunter2", "luck");
    assertThat(manager.skep("output", "web.1 (" + first.substring(0, 7) + ")").orThrow())
        .contains("hunter2")
        .doesNotContain("luck");
    assertThat(manager.skep("why", second).orThrow())
        .containsPattern("^web.1 \\(\\w+\\) on memory")
        .doesNotContain("docker service logs");
    assertThat(manager.skep("output", "nobody").err()).contains("no service or task is called");
    assertThat(manager.skep("log", "--json").orThrow()).contains(first).doesNotContain("hunter2");
    assertThat(manager.skep("why", first, "--json").orThrow()).doesNotContain("hunter2");
    Files.writeString(folder.resolve("key"), manager.skep("backup", folder + "/file").orThrow());
    manager.close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1).contains("hunter2")).as("" + file).isFalse();
      }
    }

    LocalDaemon.restore(folder.resolve("key"), folder.resolve("restored"), folder + "/file")
        .orThrow();
    LocalDaemon restored = start("restored");
    awaitKept(restored, "out of luck\uFFFD[2J", "password=hunter2");
    assertThat(restored.skep("output", "--remove", "web").orThrow())
        .isEqualTo("Removed the output of 2 tasks.\n");
    assertThat(onDisk("restored")).doesNotContain("hunter2");
    assertThat(restored.skep("why", first).orThrow()).doesNotContain("hunter2");
    await()
        .untilAsserted(
            () ->
                assertThat(restored.skep("log", "--service", "web").orThrow())
                    .contains("last output"));
    restored.skep("api", "DELETE", "/services/web").orThrow();
    assertThat(restored.skep("output", "web").err()).contains("the service is removed");
    await().ignoreExceptions().until(() -> onDisk("restored").isEmpty());
  }

  @Test
  void theLabelAndTheSettingSwitchItOffAndRemoveIt() throws IOException {
    LocalDaemon manager = start("manager");
    manager.init();
    create(manager, "manager");
    crash(manager, manager, "one");
    awaitKept(manager, "one");
    assertThat(label(manager, "no")).contains("io.skep.last-output", "expected: on or off");
    assertThat(label(manager, "off")).isEmpty();
    awaitGone("manager", "\"one\"");
    assertThat(manager.skep("output", "web").orThrow()).contains("io.skep.last-output=off");

    assertThat(label(manager, "on")).isEmpty();
    crash(manager, manager, "two");
    awaitKept(manager, "two");
    manager.close();
    LocalDaemon off = start("manager", "skep.last-output.enabled = off");
    awaitGone("manager", "\"two\"");
    assertThat(off.skep("output", "web").orThrow()).contains("skep.last-output.enabled = off");
  }

  @Test
  void allManagersHaveItAndOneThatWasAwayLearnsOfItsRemoval() throws IOException {
    LocalDaemon first = start("first");
    String address = first.init();
    create(first, "manager");
    crash(first, first, "before they joined");
    LocalDaemon second = start("second");
    second.join(first, address, "Manager");
    start("third").join(first, address, "Manager");
    for (String manager : List.of("second", "third")) {
      await().ignoreExceptions().until(() -> onDisk(manager).contains("before they joined"));
    }

    first.close();
    awaitKept(second, "before they joined");
    JsonNode removal =
        await()
            .ignoreExceptions()
            .until(
                () -> LocalDaemon.json(second.skep("api", "DELETE", OUTPUT).orThrow()),
                answer -> answer.has("pending"));
    assertThat(removal.path("pending")).hasSize(1);
    assertThat(onDisk("second") + onDisk("third")).doesNotContain("before they joined");
    assertThat(onDisk("first")).contains("before they joined");

    start("first");
    awaitGone("first", "before they joined");
    assertThat(onDisk("second") + onDisk("third")).doesNotContain("before they joined");
  }

  @Test
  void aGlobalTaskIsFoundByItsHost() throws IOException {
    LocalDaemon manager = start("manager");
    manager.init();
    manager.post(
        "/services/create",
        "{'Name':'web','Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':{'Image':'a'}}}");
    crash(manager, manager, "everywhere");
    awaitKept(manager, "everywhere");
    assertThat(manager.skep("output", "web.memory").orThrow()).contains("everywhere");
    assertThat(manager.skep("output", "web.other").orThrow()).doesNotContain("everywhere");
  }

  /** A follower once had only the lines of its own node. */
  @Test
  void aFollowerHasTheLinesAndTheOutputOfTasksOnOtherNodes() throws IOException {
    LocalDaemon leader = start("leader");
    String address = leader.init();
    create(leader, "manager");
    crash(leader, leader, "far away");
    awaitKept(leader, "far away");
    LocalDaemon follower = start("follower");
    follower.join(leader, address, "Manager");

    awaitKept(follower, "far away");
    JsonNode page = follower.get("/skep/v1/services/web/lines?search=far");
    assertThat(page.path("missing")).isEmpty();
    assertThat(page.findValuesAsText("text")).containsExactly("far away");
    assertThat(follower.skep("api", "GET", "/skep/v1/services/web/lines?download=true").orThrow())
        .contains("far away");
  }

  private static void create(LocalDaemon manager, String role) {
    manager.post(
        "/services/create",
        """
        {'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'a'},'RestartPolicy':{'Delay':1},
         'Placement':{'Constraints':['node.role==%s']}}}
        """
            .formatted(role));
  }

  /** Lets the running task write a line and fail, and returns its id. */
  private static String crash(LocalDaemon manager, LocalDaemon node, String line) {
    ContainerView container =
        await()
            .until(
                () ->
                    node.engine().containers().stream()
                        .filter(each -> each.phase() == ContainerView.Phase.RUNNING)
                        .toList(),
                running -> running.size() == 1)
            .getFirst();
    manager.awaitRunning(1);
    node.engine().writeOutput(container.name(), true, (line + "\n").getBytes(UTF_8));
    node.engine().crash(container.name(), 1);
    return container.name().substring("web.1.".length());
  }

  /** Returns the error, if there is one. */
  private static String label(LocalDaemon manager, String value) {
    JsonNode service = manager.get("/services/web");
    ObjectNode spec = service.withObject("/Spec");
    spec.withObject("/Labels").put("io.skep.last-output", value);
    String path = "/services/web/update?version=" + service.at("/Version/Index");
    return manager.skep("api", "POST", path, "-d", spec.toString()).err();
  }

  private static void awaitKept(LocalDaemon manager, String... newestFirst) {
    await()
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(manager.get(OUTPUT).findValuesAsText("text"))
                    .containsExactly(newestFirst));
  }

  private void awaitGone(String manager, String text) {
    await().ignoreExceptions().until(() -> !onDisk(manager).contains(text));
  }

  /** All that somebody with the manager's disk and keys can read. */
  private String onDisk(String manager) throws IOException {
    Path swarm = folder.resolve(manager).resolve("swarm");
    var cipher = NodeKeys.open(swarm).secretCipher();
    StringBuilder all = new StringBuilder();
    for (String sealed : new OutputFiles(swarm, cipher).export()) {
      all.append(cipher.decrypt(new Sealed(sealed)));
    }
    return all.toString();
  }
}
