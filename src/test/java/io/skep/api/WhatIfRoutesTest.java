package io.skep.api;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.whatif.WhatIfRoutes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recorded time is replayed over HTTP, and nothing is written. */
final class WhatIfRoutesTest extends ApiBench {
  private static final String SPEC =
      """
      {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"a:1"}},\
      "Mode":{"Replicated":{"Replicas":%d}}}\
      """;

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    new WhatIfRoutes(new ManagerGate(world), Runnable::run).addTo(routes);
    super.serve(routes, local);
  }

  @Test
  void theReportEndsTheStreamAndNothingIsWritten() throws IOException {
    long start = index();
    assertThat(post("/services/create", SPEC.formatted(2)).status()).isEqualTo(201);
    world.settle();
    long end = index();
    // The replay ends at the time of the request, and its managers need milliseconds to react.
    Instant reacted = Instant.now().plusMillis(100);
    await().until(() -> Instant.now().isAfter(reacted));
    String body =
        """
        {"from":%d,"addNodes":[{"count":2,"nanoCpus":1000000000,"memoryBytes":1024}],\
        "specs":{"web":%s}}\
        """
            .formatted(start, SPEC.formatted(5));
    RawClient.Answer answer = post("/skep/v1/what-if", body);
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    assertThat(answer.body().lines().filter(line -> !line.isEmpty()).toList().getLast())
        .startsWith("data: {\"report\":{")
        .contains("\"was\":{\"nodes\":1,\"placements\":2,")
        .contains("\"would\":{\"nodes\":3,\"placements\":5,")
        .contains("\"node\":\"new-2\"");
    assertThat(index()).isEqualTo(end);
  }

  @Test
  void aJobIsTakenAsInspectShowsItFromBeforeTheSwarmBegan() throws IOException {
    String job = SPEC.formatted(1).replace("Replicated\":{\"Replicas\":1", "ReplicatedJob\":{");
    assertThat(post("/services/create", job).status()).isEqualTo(201);
    world.settle();
    JsonNode shown =
        new JsonMapper()
            .readTree(client.get("/services/web?insertDefaults=true").body())
            .path("Spec");
    assertThat(shown.has("UpdateConfig")).isTrue();
    String body = "{\"from\":\"2001-01-01T00:00:00Z\",\"specs\":{\"web\":%s}}";
    assertThat(post("/skep/v1/what-if", body.formatted(shown)).body()).contains("\"report\":");

    shown.withObject("/UpdateConfig").put("Parallelism", 2);
    assertThat(post("/skep/v1/what-if", body.formatted(shown)).body())
        .contains("spec of web: ", "Jobs may not have an update config");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{}                                         | 400 | from: missing",
        "{\"from\":\"soon\"}                        | 400 | from: 'soon' (expected: the index of",
        "{\"from\":999999}                          | 400 | event 999999 does not exist yet",
        "{\"from\":2,\"to\":1}                      | 400 | (expected: after ",
        "{\"from\":2,\"withoutNodes\":[\"x\"]}      | 404 | node x not found",
        "{\"from\":2,\"withoutNodes\":\"x\"}        | 400 | (expected: a list)",
        "{\"from\":2,\"addNodes\":[{\"count\":0}]}  | 400 | 0 nodes (expected: 1 to 1000 in all;",
        "{\"from\":2,\"specs\":{\"x\":{}}}          | 404 | service x not found",
      })
  void whatCannotBeAnsweredIsRefused(String body, int status, String words) throws IOException {
    RawClient.Answer answer = post("/skep/v1/what-if", body);
    assertThat(answer.body()).contains(words);
    assertThat(answer.status()).isEqualTo(status);
  }

  @Test
  void aMistypedNumberOfReplicasIsRefusedHereAndInADryRun() throws IOException {
    assertThat(post("/services/create", SPEC.formatted(2)).status()).isEqualTo(201);
    String typo = SPEC.formatted(100_000_000);
    for (RawClient.Answer answer :
        List.of(
            post("/skep/v1/what-if", "{\"from\":2,\"specs\":{\"web\":" + typo + "}}"),
            post("/services/create?dryRun=true", typo.replace("web", "other")))) {
      assertThat(answer.body()).contains("replicas: 100000000", "skep.limits.replicas");
      assertThat(answer.status()).isEqualTo(400);
    }
  }

  private long index() {
    return world.activeSwarm().orElseThrow().view().current().index();
  }

  private RawClient.Answer post(String target, String body) throws IOException {
    return facade.ask("POST", target, body);
  }
}
