package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The past is shown exactly as it was shown then, and cannot be taken for the present. */
final class AsOfTest extends ApiBench {
  private static final List<String> READ =
      List.of("/services", "/tasks", "/nodes", "/secrets", "/configs", "/networks", "/swarm");
  private static final String SPEC =
      """
      {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"%s"}},\
      "Mode":{"Replicated":{"Replicas":2}}}\
      """;

  /** What each path answered right after an event. */
  private final Map<Long, Map<String, String>> shown = new LinkedHashMap<>();

  @BeforeEach
  void answerAsAnEngineWithoutNetworks() {
    engine.does(GoldenWireTest::withoutNetworks);
  }

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    NetworkRoutes.add(routes, local, world);
    super.serve(routes, local);
  }

  @Test
  void everyMomentIsShownAsItWasShownThen() throws IOException {
    remember();
    change("POST", "/services/create", SPEC.formatted("web", "a:1"));
    change("POST", "/services/create", SPEC.formatted("db", "b:1"));
    change("POST", "/services/web/update?version=" + version("web"), SPEC.formatted("web", "a:2"));
    change("POST", "/secrets/create", "{\"Name\":\"s\",\"Data\":\"eA==\"}");
    change("POST", "/configs/create", "{\"Name\":\"c\",\"Data\":\"eA==\"}");
    change("POST", "/networks/create", "{\"Name\":\"n\",\"Driver\":\"overlay\"}");
    change("DELETE", "/services/db", "");
    change("DELETE", "/configs/c", "");
    change("DELETE", "/networks/n", "");

    assertThat(shown).hasSize(10);
    for (Map.Entry<Long, Map<String, String>> moment : shown.entrySet()) {
      for (Map.Entry<String, String> path : moment.getValue().entrySet()) {
        RawClient.Answer then = facade.ask("GET", path.getKey() + "?asOf=" + moment.getKey(), "");
        assertThat(then.body())
            .as("%s after %d", path.getKey(), moment.getKey())
            .isEqualTo(path.getValue());
      }
    }
  }

  @Test
  void theRetentionLeavesAllMomentsFromItsHorizonOn() throws IOException {
    remember();
    change("POST", "/services/create", SPEC.formatted("gone", "a:1"));
    change("DELETE", "/services/gone", "");
    change("POST", "/services/create", SPEC.formatted("web", "a:1"));
    long horizon = List.copyOf(shown.keySet()).get(2);
    ActiveSwarm swarm = world.activeSwarm().orElseThrow();
    ((MemoryCommands) swarm.commands())
        .removeHistory(
            (int) horizon,
            new Meta(
                Instant.parse("2026-01-31T10:00:00Z"),
                Principal.system("retention"),
                Cause.command("r", "retention")));

    RawClient.Answer before = facade.ask("GET", "/services?asOf=" + (horizon - 1), "");
    assertThat(before.status()).isEqualTo(410);
    assertThat(before.body())
        .contains("expected: event " + horizon + " of 2026-01-31T10:00:00Z, or later");
    for (long moment : List.copyOf(shown.keySet()).subList(2, 4)) {
      for (String path : READ) {
        assertThat(facade.ask("GET", path + "?asOf=" + moment, "").body())
            .as("%s after %d", path, moment)
            .isEqualTo(shown.get(moment).get(path));
      }
    }
  }

  private void remember() throws IOException {
    world.settle();
    long index = world.activeSwarm().orElseThrow().view().current().index();
    Map<String, String> answers = new LinkedHashMap<>();
    for (String path : READ) {
      answers.put(path, facade.ask("GET", path, "").body());
    }
    shown.put(index, answers);
  }

  private void change(String method, String target, String body) throws IOException {
    assertThat(facade.ask(method, target, body).status()).isBetween(200, 299);
    remember();
  }

  private long version(String service) {
    return world.activeSwarm().orElseThrow().view().current().services().values().stream()
        .filter(each -> each.value().name().equals(service))
        .findFirst()
        .orElseThrow()
        .index();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET    | /services?asOf=soon                 | 400 | asOf: 'soon' (expected: the index of",
        "GET    | /services?asOf=999999               | 400 | event 999999 does not exist yet"
            + " (expected: at most ",
        "GET    | /services?asOf=0                    | 404 | there was no swarm at this moment",
        "GET    | /services?asOf=2001-01-01T00:00:00Z | 404 | there was no swarm at this moment",
        "GET    | /services?asOf=2999-01-01T00:00:00Z | 400 | has not come yet",
        "DELETE | /services/web?asOf=3                | 400 | the past cannot be changed (DELETE",
        "GET    | /containers/json?asOf=3             | 400 | is only known for the present",
      })
  void whatCannotBeAnsweredIsRefused(String method, String target, int status, String words)
      throws IOException {
    RawClient.Answer answer = facade.ask(method, target, "");
    assertThat(answer.body()).contains(words);
    assertThat(answer.status()).isEqualTo(status);
  }
}
