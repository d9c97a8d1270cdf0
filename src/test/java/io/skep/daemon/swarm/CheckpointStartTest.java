package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.external.files.Directories;
import io.skep.testbed.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager that starts from a checkpoint answers as before, about the present and the past. */
@Tag("integration")
final class CheckpointStartTest {
  private static final int SERVICES = 20;

  @TempDir Path folder;

  @Test
  void answersStayTheSameWithCheckpointsAndWithout() throws IOException {
    Path settings =
        Files.writeString(folder.resolve("skep.conf"), "skep.checkpoints.distance = 10");
    Path data = folder.resolve("data");
    try (SwarmMember manager =
        SwarmMember.founder(data, TestSettings.of(Files.readString(settings)))) {
      String secret =
          manager.post("/secrets/create", "{\"Name\":\"s\",\"Data\":\"eA==\"}").get("ID").asText();
      for (int service = 0; service < SERVICES; service++) {
        manager.post(
            "/services/create",
            """
            {"Name":"web%d","TaskTemplate":{"ContainerSpec":{"Image":"a:1"}}}
            """
                .formatted(service));
      }
      manager.delete("/secrets/" + secret);
      long half = manager.manager().system().view().current().index() / 2;
      List<String> paths =
          List.of("/services", "/services?asOf=" + half, "/secrets?asOf=" + half, "/swarm");
      Map<String, JsonNode> before = answers(manager, paths);
      assertThat(before.get("/services")).hasSize(SERVICES);
      await().until(() -> !views(data).isEmpty());

      manager.restart();
      assertThat(answers(manager, paths)).isEqualTo(before);

      for (Path view : views(data)) {
        Files.delete(view);
      }
      manager.restart();
      assertThat(answers(manager, paths)).isEqualTo(before);
    }
  }

  @Test
  void managersFindTheSameStateInTheirLogs() throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("skep.conf"), "skep.checkpoints { distance = 5, rest = 0 }");
    try (SwarmMember first =
            SwarmMember.founder(
                folder.resolve("first"), TestSettings.of(Files.readString(settings)));
        SwarmMember second = first.joinedBy(folder.resolve("second"), "Manager")) {
      AtomicInteger configs = new AtomicInteger();
      await()
          .until(
              () -> {
                first.post(
                    "/configs/create",
                    "{\"Name\":\"c%d\",\"Data\":\"eA==\"}".formatted(configs.incrementAndGet()));
                return first.manager().replayStatus().checks() > 0
                    && second.manager().replayStatus().compared() > 0;
              });
      assertThat(first.manager().replayStatus().difference()).isEmpty();
      assertThat(second.manager().replayStatus().difference()).isEmpty();
    }
  }

  private static Map<String, JsonNode> answers(SwarmMember manager, List<String> paths) {
    Map<String, JsonNode> answers = new TreeMap<>();
    paths.forEach(path -> answers.put(path, manager.get(path)));
    return answers;
  }

  private static List<Path> views(Path data) throws IOException {
    return Directories.walk(data).stream()
        .filter(file -> file.toString().endsWith(".view"))
        .toList();
  }
}
