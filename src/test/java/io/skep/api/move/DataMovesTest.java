package io.skep.api.move;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that move data, with three daemons whose engines keep volumes in folders. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DataMovesTest {
  private Path folder;
  private final Map<String, LocalDaemon> nodes = new LinkedHashMap<>();
  private final Map<String, String> ids = new HashMap<>();
  private LocalDaemon manager;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    folder = temporary;
    String address = "";
    for (String name : List.of("m", "a", "b")) {
      LocalDaemon node = new LocalDaemon(folder.resolve(name));
      nodes.put(name, node);
      node.engine().withVolumes(Files.createDirectory(folder.resolve(name + "-volumes")));
      if (manager == null) {
        manager = node;
        address = node.init();
      } else {
        node.join(manager, address, "Worker");
      }
      manager.get("/nodes").findValuesAsText("ID").stream()
          .filter(id -> !ids.containsValue(id))
          .forEach(id -> ids.put(name, id));
    }
  }

  @AfterAll
  void stop() {
    new ArrayList<>(nodes.values()).reversed().forEach(LocalDaemon::close);
  }

  @AfterEach
  void clear() {
    manager
        .get("/services")
        .forEach(it -> manager.skep("api", "DELETE", "/services/" + it.path("ID").asText()));
    await().until(() -> manager.get("/tasks").isEmpty());
    // A cancelled move claims its volumes until the new node has discarded the copy.
    await()
        .until(
            () ->
                List.of("done", "failed")
                    .containsAll(manager.get("/skep/v1/moves").findValuesAsText("phase")));
    available("a", "active");
  }

  private void available(String node, String availability) {
    String path = "/nodes/" + ids.get(node);
    String spec =
        "{\"Role\":\"%s\",\"Availability\":\"%s\"}"
            .formatted(node.equals("m") ? "manager" : "worker", availability);
    await()
        .until(
            () ->
                manager
                        .skep(
                            "api",
                            "POST",
                            path + "/update?version=" + manager.get(path).at("/Version/Index"),
                            "-d",
                            spec)
                        .exit()
                    == 0);
  }

  /** Runs a service on node a, which may also run on b. */
  private void serve(String name, String volume, String mode) {
    manager.post(
        "/services/create",
        ("{'Name':'%s','Labels':{'io.skep.data.on':'%s'},'Mode':%s,'TaskTemplate':{"
                + "'Placement':{'Constraints':['node.role==worker']},'ContainerSpec':{'Image':'a:1',"
                + "'Mounts':[{'Type':'volume','Source':'%s','Target':'/d'}]}}}")
            .formatted(name, ids.get("a"), mode, volume));
    await().until(() -> nodesOf(name).equals(List.of(ids.get("a"))));
  }

  private void serve(String name, String volume) {
    serve(name, volume, "{'Replicated':{'Replicas':1}}");
  }

  private List<String> nodesOf(String service) {
    String id = manager.get("/services/" + service).path("ID").asText();
    return manager
        .get("/tasks")
        .valueStream()
        .filter(task -> task.path("ServiceID").asText().equals(id))
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .map(task -> task.path("NodeID").asText())
        .toList();
  }

  private Path file(String node, String volume) {
    return folder.resolve(node + "-volumes").resolve(volume).resolve("_data/rows");
  }

  private void write(String node, String volume, String rows) throws IOException {
    nodes.get(node).engine().volumes().create(volume, Map.of(), Map.of());
    Files.writeString(file(node, volume), rows);
  }

  @Test
  void slotsThatShareAVolumeMoveTogetherAndTheOldCopyGetsAnotherName() throws IOException {
    write("a", "files", "one");
    serve("web", "files");
    serve("worker", "files");

    Ran unasked = manager.skep("data", "move", "web");
    assertThat(unasked.out()).startsWith("web.1, worker.1: from ").contains("  volume files, ");
    assertThat(unasked.err()).contains("nothing was changed; add --yes");
    JsonNode move =
        LocalDaemon.json(manager.skep("data", "move", "web.1", "--yes", "--json").orThrow());

    assertThat(List.of(nodesOf("web"), nodesOf("worker"))).containsOnly(List.of(ids.get("b")));
    assertThat(file("b", "files")).hasContent("one");
    assertThat(file("a", "files")).doesNotExist();
    assertThat(file("a", move.at("/parts/0/oldCopies/0").asText())).hasContent("one");
    assertThat(manager.skep("log", "--object", "worker").orThrow()).contains("counts from now on");
    assertThat(manager.skep("why", "worker").orThrow()).contains("data were moved from ");
    assertThat(manager.skep("data", "cancel", "web").err()).contains("too late to cancel");
  }

  @Test
  void aNewSlotOfAServiceWithALabelGoesWhereTheDataHaveMoved() throws IOException {
    write("a", "uploads", "one");
    serve("site", "uploads");
    manager.skep("data", "move", "site", "--yes").orThrow();

    JsonNode service = manager.get("/services/site");
    ObjectNode spec = service.path("Spec").deepCopy();
    spec.withObject("/Mode/Replicated").put("Replicas", 2);
    manager.post("/services/site/update?version=" + service.at("/Version/Index"), spec.toString());

    await().until(() -> nodesOf("site").size() == 2);
    assertThat(nodesOf("site")).containsOnly(ids.get("b"));
  }

  @Test
  void aSpecFromBeforeTheMoveWaitsForTheDataToComeBack() throws IOException {
    write("a", "orders", "one");
    serve("till", "orders");
    manager.skep("data", "move", "till", "--yes").orThrow();

    JsonNode service = manager.get("/services/till");
    ObjectNode spec = service.path("Spec").deepCopy();
    spec.withObject("/Labels").put("io.skep.data.move", "1s");
    spec.withArray("/TaskTemplate/Placement/Constraints").add("node.id==" + ids.get("a"));
    manager.post("/services/till/update?version=" + service.at("/Version/Index"), spec.toString());
    await()
        .until(
            () ->
                manager.get("/tasks").toString().contains("move them back")
                    && nodesOf("till").isEmpty());
    manager.skep("data", "move", "till", "--yes").orThrow();

    assertThat(nodesOf("till")).containsExactly(ids.get("a"));
    assertThat(file("a", "orders")).hasContent("one");
  }

  @Test
  void aDrainWaitsForTheDataAndRefusesIfSomeCannotMove() throws IOException {
    write("a", "rows", "mine");
    write("a", "taken", "mine");
    write("b", "taken", "somebody else's");
    serve("db", "rows");
    serve("stuck", "taken");

    Ran refused = manager.skep("drain", "--move-data", "--yes", ids.get("a"));
    assertThat(refused.out())
        .contains("stuck.1 cannot move", "volume taken exists there with other data");
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(nodesOf("db")).containsExactly(ids.get("a"));
    String out =
        manager.skep("drain", "--move-data", "--leave-data", "--yes", ids.get("a")).orThrow();

    assertThat(out).contains("db.1: its data is on").endsWith("is drained\n");
    assertThat(nodesOf("db")).containsExactly(ids.get("b"));
    assertThat(file("b", "rows")).hasContent("mine");
    assertThat(file("b", "taken")).hasContent("somebody else's");
  }

  @ParameterizedTest
  @ValueSource(strings = {"it was cancelled", "the node was made active"})
  void aCancelledMoveLeavesTheNodeActiveAndItsTaskRunning(String how) throws IOException {
    write("a", "books", "one");
    serve("shop", "books");
    serve("report", "books", "{'ReplicatedJob':{}}");
    String task = manager.get("/tasks").findValuesAsText("ID").toString();

    manager.skep("drain", "--move-data", "--yes", "--detach", ids.get("a")).orThrow();
    assertThat(manager.skep("data", "ls").orThrow()).contains("report has to finish first");
    assertThat(manager.skep("data", "move", "shop", "--yes").out()).contains("is part of the move");
    if (how.contains("active")) {
      JsonNode node = manager.get("/nodes/" + ids.get("a"));
      manager.post(
          "/nodes/" + ids.get("a") + "/update?version=" + node.at("/Version/Index"),
          node.path("Spec").toString());
    } else {
      manager.skep("data", "cancel", "shop").orThrow();
    }

    assertThat(manager.skep("data", "watch", "shop").err())
        .contains(how + "; the data of report, shop.1 are still on", "was not drained");
    assertThat(manager.get("/nodes/" + ids.get("a")).at("/Spec/Availability").asText())
        .isEqualTo("active");
    assertThat(manager.get("/tasks").findValuesAsText("ID").toString()).isEqualTo(task);
  }

  @Test
  void badRequestsAreRefusedWithWhatWasExpected() {
    serve("cache", "pages");
    manager.create("plain");
    String moves = "/skep/v1/nodes/" + ids.get("a") + "/moves";

    assertThat(manager.skep("data", "move", "cache.7").err()).contains("such as cache.1");
    assertThat(manager.skep("data", "move", "plain").err())
        .contains("has no data in local volumes");
    assertThat(manager.skep("data", "move", "nobody").err()).contains("nobody not found");
    assertThat(manager.skep("data", "move", "cache", "--to", ids.get("a")).out())
        .contains("there already");
    assertThat(manager.skep("data", "move", "cache", "--to", ids.get("m")).out())
        .contains("constraints");
    assertThat(manager.skep("api", "POST", moves, "-d", "{\"slots\":\"x\"}").err())
        .contains("invalid body");
    assertThat(
            manager
                .skep("api", "POST", moves, "-d", "{\"drain\":true,\"deadline\":\"soon\"}")
                .err())
        .contains("deadline: \"soon\" (expected");
  }
}
