package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.access.Rights;
import io.skep.api.health.Health;
import io.skep.api.health.HealthRoutes;
import io.skep.api.health.HealthVisibility;
import io.skep.api.health.Metrics;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The health check must fail on a locked manager, and if the engine does not respond. So it has to
 * check these itself, and not only what the daemon has noticed before.
 */
final class HealthTest extends ApiBench {
  private Map<String, String> inside = Map.of("journal", Health.OK);

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    Health health = new Health(world, local, () -> inside);
    new HealthRoutes(
            health,
            new Metrics(new NoSwarm()),
            List::of,
            List::of,
            new HealthVisibility(Optional::empty, _ -> Rights.ALL))
        .addTo(routes);
  }

  private JsonNode health(int status) throws IOException {
    RawClient.Answer answer = client.get("/skep/v1/health");
    assertThat(answer.status()).as(answer.body()).isEqualTo(status);
    return new ObjectMapper().readTree(answer.body());
  }

  @Test
  void allPartsOfAManagerAreWell() throws IOException {
    engine.does(conversation -> conversation.answer(200, "OK"));

    JsonNode told = health(200);

    assertThat(told.path("status").asText()).isEqualTo("ok");
    assertThat(told.path("parts").properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("api", "engine", "journal", "leader", "swarm");
    assertThat(told.path("parts")).allMatch(words -> words.asText().equals("ok"));
  }

  @Test
  void aNodeThatOpensAtAnotherAddressIsNotWellYet() throws IOException {
    engine.does(conversation -> conversation.answer(200, "OK"));
    world.reopening = true;

    assertThat(health(503).at("/parts/swarm").asText())
        .contains("changing its role or its address");
  }

  @Test
  void aDeadEngineIsNamedWithItsAddress() throws IOException {
    engine.close();

    assertThat(health(503).at("/parts/engine").asText())
        .startsWith("Cannot connect to the Docker daemon at " + engine.address());
  }

  @Test
  void aLockedManagerIsToldHowToUnlock() throws IOException {
    world.restartLocked();

    JsonNode told = health(503);

    assertThat(told.at("/parts/swarm").asText()).contains("locked", "docker swarm unlock");
    assertThat(told.path("message").asText()).contains("docker swarm unlock");
    assertThat(told.path("parts").has("leader")).isFalse();
  }

  @Test
  void whatTheDaemonSeesInsideCountsToo() throws IOException {
    inside = Map.of("journal", "The disk is full: make room.");

    assertThat(health(503).path("message").asText()).isEqualTo("The disk is full: make room.");
  }
}
