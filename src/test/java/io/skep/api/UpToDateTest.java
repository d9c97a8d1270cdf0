package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.api.http.RawClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The API uses the same definition of up-to-date tasks as updates do, since clients wait for these
 * tasks.
 */
final class UpToDateTest extends ApiBench {
  /**
   * An update does not replace such a task, so {@code docker service update} would wait for ever.
   */
  @Test
  void aTaskWhoseNodeMeetsTheNewConstraintsIsUpToDate() throws IOException {
    post("/services/create", "[]");
    world.settle();
    List<String> before = upToDate();
    assertThat(before).hasSize(1);

    update("[\"node.role==manager\"]");
    assertThat(upToDate()).isEqualTo(before);
    world.settle();
    assertThat(upToDate()).isEqualTo(before);
  }

  @Test
  void aTaskWhoseNodeDoesNotMeetThemIsNot() throws IOException {
    post("/services/create", "[]");
    world.settle();

    update("[\"node.role==worker\"]");
    assertThat(upToDate()).isEmpty();
  }

  /** Docker Swarm 28 keeps the tasks too. The CLI sends platforms only if it resolves the image. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Platforms':[{'OS':'linux'}]",
        "'MaxReplicas':3",
        "'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]"
      })
  void theRestOfThePlacementReplacesNoTask(String field) throws IOException {
    post("/services/create", "[]");
    world.settle();
    List<String> before = upToDate();

    update("[]," + field.replace('\'', '"'));
    world.settle();
    assertThat(upToDate()).hasSize(1).isEqualTo(before);
  }

  private void update(String constraints) throws IOException {
    long version =
        world
            .activeSwarm()
            .orElseThrow()
            .view()
            .current()
            .services()
            .values()
            .iterator()
            .next()
            .index();
    post("/services/web/update?version=" + version, constraints);
  }

  private void post(String target, String constraints) throws IOException {
    String body =
        ("{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"alpine\"},"
                + "\"Placement\":{\"Constraints\":%s}}}")
            .formatted(constraints);
    RawClient.Answer answer = client.ask("POST", target, body);
    assertThat(answer.status()).as(answer.body()).isLessThan(300);
  }

  private List<String> upToDate() throws IOException {
    String filters =
        URLEncoder.encode(
            "{\"service\":[\"web\"],\"_up-to-date\":[\"true\"]}", StandardCharsets.UTF_8);
    List<String> ids = new ArrayList<>();
    for (JsonNode task :
        new JsonMapper().readTree(client.get("/tasks?filters=" + filters).body())) {
      ids.add(task.path("ID").asText());
    }
    return ids;
  }
}
