package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.api.domain.DomainRoutes;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.Handler;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A list has only the objects that its client may read; the others are not even rendered. */
final class LimitedListsTest extends ApiBench {
  private static final Rights TEAM = new Rights(List.of(Rule.parse("read:*:team=a")));
  private static final Path ROUTES = Path.of("src/main/resources/io/skep/api/access/routes.txt");

  private volatile Rights shown = Rights.ALL;

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    Router.Builder all = Router.builder();
    NetworkRoutes.add(all, local, world);
    new DomainRoutes(new ManagerGate(world)).addTo(all);
    super.serve(all, local);
    routes.include(all.build(), (method, handler) -> limited(handler));
  }

  @Test
  void everyListIsFilteredForThePresentAndThePast() throws IOException {
    engine.does(GoldenWireTest::withoutNetworks);
    world.addWorker("other");
    for (String team : List.of("a", "b")) {
      String named = "{'Name':'" + team + "','Labels':{'team':'" + team + "'},";
      post("/services/create", named + "'TaskTemplate':{'ContainerSpec':{'Image':'app'}}}");
      post("/secrets/create", named + "'Data':'eA=='}");
      post("/configs/create", named + "'Data':'eA=='}");
      post("/networks/create", named + "'Driver':'overlay'}");
    }
    world.settle();
    JsonNode node = get("/nodes").path(0);
    post(
        "/nodes/" + node.path("ID").asText() + "/update?version=" + node.at("/Version/Index"),
        node.path("Spec").toString().replace("\"Labels\":{", "'Labels':{'team':'a'"));
    String past = "?asOf=" + world.activeSwarm().orElseThrow().view().current().index();

    List<String> lists =
        Files.readAllLines(ROUTES).stream()
            .filter(row -> row.matches("GET +\\S+ +list .*"))
            .map(row -> row.split(" +")[1])
            .filter(
                path ->
                    !path.matches(
                        ".*/(volumes|data|domains)")) // no arrays; see TeamVolumesTest and
            // TeamDataTest
            .toList();
    assertThat(lists).hasSizeGreaterThanOrEqualTo(6);
    for (String list : lists) {
      for (String path : List.of(list, list + past)) {
        shown = Rights.ALL;
        JsonNode all = get(path);
        String service = get("/services/a").path("ID").asText();
        shown = TEAM;
        assertThat(all).as(path).hasSizeGreaterThan(1);
        assertThat(get(path))
            .as(path)
            .hasSize(1)
            .containsExactlyElementsOf(
                all.valueStream()
                    .filter(
                        each ->
                            each.findPath("team").asText().equals("a")
                                || each.path("ServiceID").asText().equals(service))
                    .toList());
      }
    }
  }

  @Test
  void theDomainsAreThoseOfReadableServices() throws IOException {
    for (String team : List.of("a", "b")) {
      post(
          "/services/create",
          ("{'Name':'%1$s','TaskTemplate':{'ContainerSpec':{'Image':'app'}},'Labels':{'team':'%1$s',"
                  + "'traefik.enable':'true','traefik.http.routers.%1$s.rule':'Host(`%1$s.example.com`)'}}")
              .formatted(team));
    }
    assertThat(get("/skep/v1/domains").findValuesAsText("domain")).hasSize(2);
    shown = TEAM;
    assertThat(get("/skep/v1/domains").findValuesAsText("domain")).containsExactly("a.example.com");
  }

  @Test
  void joinTokensAreBlank() throws IOException {
    assertThat(get("/swarm").at("/JoinTokens/Manager").asText()).startsWith("SWMTKN");
    shown = TEAM;
    assertThat(get("/swarm").path("JoinTokens")).hasToString("{\"Worker\":\"\",\"Manager\":\"\"}");
  }

  private JsonNode get(String path) throws IOException {
    return new JsonMapper().readTree(client.get(path).body());
  }

  private void post(String path, String body) throws IOException {
    RawClient.Answer answer = client.ask("POST", path, body.replace('\'', '"'));
    assertThat(answer.status()).as(answer.body()).isBetween(200, 201);
  }

  private Handler limited(Handler handler) {
    return sent -> handler.handle(sent.withReadRights(shown));
  }
}
