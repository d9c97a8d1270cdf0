package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The past of a service is streamed if it is large, and is the same JSON either way. */
final class LargeRevisionsTest extends ApiBench {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String REVISIONS = "/skep/v1/services/web/revisions";
  private static final String HISTORY = "/skep/v1/history/service/web";
  private static final String LARGE = "x".repeat(1_800_000);

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    SkepApiRoutes.add(routes, world, KEYS_KEPT, Thread::startVirtualThread);
    super.serve(routes, local);
  }

  @Test
  void aLargePastIsStreamed() throws IOException {
    post("/services/create", 1);
    assertThat(get(REVISIONS, false).path("revisions").size()).isOne();
    assertThat(get(HISTORY, false).size()).isOne();
    for (int revision = 2; revision <= 7; revision++) {
      var services = world.activeSwarm().orElseThrow().view().current().services();
      post("/services/web/update?version=" + services.values().iterator().next().index(), revision);
    }

    JsonNode all = get(REVISIONS, true);

    assertThat(all.path("name").asText()).isEqualTo("web");
    assertThat(all.findValuesAsText("revision")).containsExactly("1", "2", "3", "4", "5", "6", "7");
    assertThat(all.at("/revisions/6/changed").asText()).isEqualTo("image a:6 -> a:7");
    assertThat(all.at("/revisions/6/spec/Labels/large").asText().length())
        .isEqualTo(LARGE.length());
    assertThat(get(HISTORY, true).size()).isEqualTo(7);
  }

  private JsonNode get(String target, boolean streamed) throws IOException {
    RawClient.Answer answer = client.get(target);
    assertThat(answer.head().headers().value("Transfer-Encoding").isPresent()).isEqualTo(streamed);
    return JSON.readTree(answer.body());
  }

  private void post(String target, int revision) throws IOException {
    String spec =
        """
        {"Name":"web","Labels":{"large":"%s"},"TaskTemplate":{"ContainerSpec":{"Image":"a:%d"}}}\
        """
            .formatted(LARGE, revision);
    assertThat(client.ask("POST", target, spec).status()).isBetween(200, 201);
  }
}
