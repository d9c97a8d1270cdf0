package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.memory.Call;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The next image of an update, in whole daemons. */
@Tag("integration")
final class PullsAheadTest {
  private static final Call PULL = new Call(Call.Operation.PULL, "a:1");

  private final Map<String, LocalDaemon> nodes = new LinkedHashMap<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    List.copyOf(nodes.values()).reversed().forEach(LocalDaemon::close);
  }

  @Test
  void nodesPullBeforeTheirTurnUnlessTheyWillNotRunIt() throws IOException {
    LocalDaemon manager = start("manager");
    String address = manager.init();
    start("left").join(manager, address, "Worker");
    String left =
        manager.get("/nodes?filters=%7B%22role%22:%5B%22worker%22%5D%7D").at("/0/ID").asText();
    start("w1").join(manager, address, "Worker");
    start("w2").join(manager, address, "Worker");
    manager.post("/services/create", spec("a", ""));
    manager.awaitRunning(4);
    JsonNode node = manager.get("/nodes/" + left);
    manager.post(
        "/nodes/" + left + "/update?version=" + node.at("/Version/Index"),
        "{'Role':'worker','Availability':'pause'}");

    manager.post(
        "/services/web/update?version=" + manager.get("/services/web").at("/Version/Index"),
        spec("a:1", ",'UpdateConfig':{'Parallelism':1,'Delay':3600000000000}"));

    await()
        .until(
            () ->
                Stream.of("manager", "w1", "w2")
                    .allMatch(name -> nodes.get(name).engine().calls().contains(PULL)));
    assertThat(manager.get("/tasks").findValuesAsText("Image")).containsOnlyOnce("a:1");
    assertThat(nodes.get("left").engine().calls()).doesNotContain(PULL);
  }

  private LocalDaemon start(String name) throws IOException {
    nodes.put(name, new LocalDaemon(folder.resolve(name)));
    return nodes.get(name);
  }

  private static String spec(String image, String more) {
    return "{'Name':'web','Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':{'Image':'%s'}}%s}"
        .formatted(image, more);
  }
}
