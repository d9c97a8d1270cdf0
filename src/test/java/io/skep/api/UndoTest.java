package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.undo.UndoRoutes;
import io.skep.model.Cause;
import io.skep.model.spec.NetworkSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Undo takes back exactly what was asked for, and refuses to touch what others have done since. */
final class UndoTest extends ApiBench {
  private static final JsonMapper JSON = new JsonMapper();

  @BeforeEach
  void answerAsAnEngineWithoutNetworks() {
    engine.does(GoldenWireTest::withoutNetworks);
  }

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    new UndoRoutes(new ManagerGate(world)).addTo(routes);
    NetworkRoutes.add(routes, local, world);
    super.serve(routes, local);
  }

  @Test
  void anUpdateIsTakenBackAndLaterOnesStay() throws IOException {
    change("POST", "/services/create", spec("web", "a:1", 1, "x"));
    String updated = change("POST", update("web"), spec("web", "a:2", 1, "x"));
    change("POST", update("web"), spec("web", "a:2", 5, "x"));

    assertThat(undo(updated)).containsExactly("update web: image a:2 -> a:1");
    assertThat(service("web").at("/Mode/Replicated/Replicas").asInt()).isEqualTo(5);
    assertThat(service("web").at("/TaskTemplate/ContainerSpec/Image").asText()).isEqualTo("a:1");
    assertThat(undo(updated)).isEmpty();
  }

  @Test
  void whatWasChangedAgainIsAConflict() throws IOException {
    change("POST", "/services/create", spec("web", "a:1", 1, "x"));
    String updated = change("POST", update("web"), spec("web", "a:2", 1, "x"));
    change("POST", update("web"), spec("web", "a:3", 1, "x"));

    assertThat(plan(updated).path("conflicts").toString())
        .isEqualTo("[\"service web has another /TaskTemplate/ContainerSpec/Image since\"]");
  }

  @Test
  void whatWasCreatedIsRemovedUnlessItHasChanged() throws IOException {
    String network = change("POST", "/networks/create", "{\"Name\":\"n\",\"Driver\":\"overlay\"}");
    String web = change("POST", "/services/create", spec("web", "a:1", 1, "n"));
    assertThat(undo(network, web)).containsExactly("remove web: ", "remove n: ");
    assertThat(view().services()).isEmpty();

    String db = change("POST", "/services/create", spec("db", "a:1", 1, "x"));
    change("POST", update("db"), spec("db", "a:1", 2, "x"));
    assertThat(plan(db).path("conflicts").toString())
        .isEqualTo("[\"service db was changed since: replicas 1 -> 2\"]");
  }

  @Test
  void whatWasRemovedIsCreatedAgainWithWhatItNeeds() throws IOException {
    change("POST", "/networks/create", "{\"Name\":\"n\",\"Driver\":\"overlay\"}");
    String id =
        view().shared().networks().entrySet().stream()
            .filter(each -> each.getValue().value().name().equals("n"))
            .findFirst()
            .orElseThrow()
            .getKey()
            .value();
    change("POST", "/services/create", spec("web", "a:1", 3, id));
    String service = change("DELETE", "/services/web", "");
    world.settle();
    String network = change("DELETE", "/networks/n", "");

    assertThat(undo(service, network)).containsExactly("create n: ", "create web: ");
    String target = service("web").at("/TaskTemplate/Networks/0/Target").asText();
    assertThat(target).isNotEqualTo(id);
    assertThat(view().shared().networks().keySet()).extracting(Object::toString).contains(target);
    assertThat(service("web").at("/Mode/Replicated/Replicas").asInt()).isEqualTo(3);
  }

  /** After the rename of a stack, the old database came back beside the new one. */
  @Test
  void aServiceDoesNotComeBackToAVolumeThatItsSuccessorHas() throws IOException {
    String mount = "\"Mounts\":[{\"Type\":\"volume\",\"Source\":\"v\",\"Target\":\"/d\"}],\"Image";
    change("POST", "/services/create", spec("db", "a:1", 1, "x").replace("\"Image", mount));
    String removed = change("DELETE", "/services/db", "");
    change("POST", "/services/create", spec("pg", "a:2", 1, "x").replace("\"Image", mount));
    assertThat(plan(removed).path("conflicts").toString())
        .contains("db: it would write to v beside pg");

    change("DELETE", "/services/pg", "");
    assertThat(undo(removed)).containsExactly("create db: ");
  }

  @Test
  void aServiceThatIsCreatedAgainNeedsItsConfigs() throws IOException {
    String config = "{\"Name\":\"c\",\"Data\":\"eA==\"}";
    change("POST", "/configs/create", config);
    change(
        "POST",
        "/services/create",
        spec("web", "a:1", 1, "x")
            .replace(
                "\"Image\":\"a:1\"",
                "\"Image\":\"a:1\",\"Configs\":[{\"ConfigName\":\"c\",\"ConfigID\":\""
                    + configId()
                    + "\",\"File\":{\"Name\":\"/c\",\"UID\":\"0\",\"GID\":\"0\",\"Mode\":292}}]"));
    String removed = change("DELETE", "/services/web", "");
    change("DELETE", "/configs/c", "");
    assertThat(plan(removed).path("conflicts").toString())
        .isEqualTo(
            "[\"service web needs config c, which is gone; create it again: docker config create c FILE\"]");

    change("POST", "/configs/create", config);
    assertThat(undo(removed)).containsExactly("create web: ");
    assertThat(service("web").at("/TaskTemplate/ContainerSpec/Configs/0/ConfigID").asText())
        .isEqualTo(configId());
  }

  @Test
  void aRepeatedDeployIsPassedOverAndAnUndoIsOneCommand() throws IOException {
    String label = "{\"Labels\":{\"com.docker.stack.namespace\":\"shop\"},";
    change("POST", "/networks/create", "{\"Name\":\"x\",\"Driver\":\"overlay\"}");
    change("POST", "/services/create", label + spec("old", "a:1", 1, "x").substring(1));
    change("POST", "/services/create", label + spec("web", "a:1", 1, "x").substring(1));
    String web = label + spec("web", "a:2", 1, "x").substring(1);
    change("DELETE", "/services/old", "");
    change("POST", "/configs/create", label + "\"Name\":\"c\",\"Data\":\"eA==\"}");
    change("POST", "/services/create", label + spec("new", "a:1", 1, "x").substring(1));
    change("POST", update("web"), web);
    change("POST", update("web"), web);

    assertThat(undo(lastOfShop().path("id").asText()))
        .containsExactly(
            "remove new: ", "update web: image a:2 -> a:1", "create old: ", "remove c: ");
    assertThat(lastOfShop().path("requests")).hasSize(4);
  }

  private JsonNode lastOfShop() throws IOException {
    return JSON.readTree(facade.ask("GET", "/skep/v1/undo?stack=shop", "").body()).at("/stacks/0");
  }

  /** It went in a circle: the config stayed a conflict after it was created again. */
  @Test
  void aRemovedStackComesBackByItsName() throws IOException {
    String label = "{\"Labels\":{\"com.docker.stack.namespace\":\"shop\"},";
    String config = label + "\"Name\":\"c\",\"Data\":\"eA==\"}";
    String network = label + "\"Name\":\"n\",\"Driver\":\"overlay\"}";
    change("POST", "/networks/create", network);
    change("POST", "/configs/create", config);
    change("POST", "/services/create", label + spec("web", "a:1", 1, "n").substring(1));
    change("DELETE", "/services/web", "");
    world.settle();
    change("DELETE", "/configs/c", "");
    change("DELETE", "/networks/n", "");

    JsonNode plan = JSON.readTree(facade.ask("GET", "/skep/v1/undo?stack=shop", "").body());
    assertThat(plan.at("/stacks/0/requests")).hasSize(3);
    assertThat(plan.at("/conflicts/0").asText())
        .endsWith("docker config create --label com.docker.stack.namespace=shop c FILE");

    change("POST", "/networks/create", network);
    change("POST", "/configs/create", config);
    assertThat(undo(plan.at("/stacks/0/id").asText())).containsExactly("create web: ");
    assertThat(view().shared().networks().keySet())
        .extracting(Object::toString)
        .contains(service("web").at("/TaskTemplate/Networks/0/Target").asText());
  }

  @Test
  void aLaterChangeOfAnotherVariableStays() throws IOException {
    String web = spec("web", "a:1", 1, "x").replace("\"Image", "\"Env\":[\"A=1\",\"B=1\"],\"Image");
    change("POST", "/services/create", web);
    String first = change("POST", update("web"), web.replace("A=1", "A=2"));
    change("POST", update("web"), web.replace("=1", "=2"));
    assertThat(undo(first)).containsExactly("update web: env A 2 -> 1");
  }

  /** Without its scope, it came back as a network of one engine. */
  @Test
  void aNetworkComesBackWithItsWholeSpec() throws IOException {
    change(
        "POST",
        "/networks/create",
        """
        {"Name":"n","Driver":"macvlan","Scope":"swarm","Options":{"parent":"eth9"},\
        "IPAM":{"Config":[{"Subnet":"192.0.2.0/24"}]}}\
        """);
    List<NetworkSpec> before = networks();
    assertThat(undo(change("DELETE", "/networks/n", ""))).containsExactly("create n: ");
    assertThat(networks()).containsExactlyInAnyOrderElementsOf(before);
  }

  private List<NetworkSpec> networks() {
    return view().shared().networks().values().stream().map(each -> each.value().spec()).toList();
  }

  private String configId() {
    return view().shared().configs().keySet().iterator().next().value();
  }

  @Test
  void aRequestThatChangedNothingIsNotFound() throws IOException {
    RawClient.Answer answer = facade.ask("GET", "/skep/v1/undo?request=nosuch", "");
    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.body()).contains("request nosuch changed nothing, or does not exist");
  }

  private static String spec(String name, String image, int replicas, String network) {
    String networks = network.equals("x") ? "" : ",\"Networks\":[{\"Target\":\"" + network + "\"}]";
    return """
    {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"%s"}%s},\
    "Mode":{"Replicated":{"Replicas":%d}}}\
    """
        .formatted(name, image, networks, replicas);
  }

  private SwarmView view() {
    return world.activeSwarm().orElseThrow().view().current();
  }

  private String update(String service) {
    long version =
        view().services().values().stream()
            .filter(each -> each.value().name().equals(service))
            .findFirst()
            .orElseThrow()
            .index();
    return "/services/" + service + "/update?version=" + version;
  }

  private JsonNode service(String name) throws IOException {
    return JSON.readTree(facade.ask("GET", "/services/" + name, "").body()).path("Spec");
  }

  /** Returns the id of the request. */
  private String change(String method, String target, String body) throws IOException {
    long before = view().index();
    RawClient.Answer answer = facade.ask(method, target, body);
    assertThat(answer.status()).as(answer.body()).isBetween(200, 299);
    return world.activeSwarm().orElseThrow().history().eventsAfter(before, 100).stream()
        .map(LoggedEvent::recorded)
        .map(recorded -> recorded.meta().cause())
        .map(Cause::toString)
        .filter(cause -> cause.startsWith("command:"))
        .map(cause -> cause.substring("command:".length()).split(" ", 2)[0])
        .findFirst()
        .orElseThrow();
  }

  private JsonNode plan(String... requests) throws IOException {
    return JSON.readTree(
        facade
            .ask("GET", "/skep/v1/undo?request=" + String.join("&request=", requests), "")
            .body());
  }

  /** Does what the plan says, as the command does; returns the steps. */
  private List<String> undo(String... requests) throws IOException {
    JsonNode plan = plan(requests);
    assertThat(plan.path("conflicts")).as(plan.toString()).isEmpty();
    List<String> steps = new ArrayList<>();
    String old = "none";
    String renewed = "none";
    for (JsonNode step : plan.path("steps")) {
      String body = step.path("body").toString().replace(old, renewed);
      RawClient.Answer answer =
          facade.ask(step.path("method").asText(), step.path("path").asText(), body);
      assertThat(answer.status()).as(answer.body()).isBetween(200, 299);
      if (step.path("kind").asText().equals("network") && answer.status() == 201) {
        old = step.path("id").asText();
        renewed = JSON.readTree(answer.body()).path("Id").asText();
      }
      steps.add(
          "%s %s: %s"
              .formatted(
                  step.path("action").asText(),
                  step.path("name").asText(),
                  step.path("changed").asText()));
    }
    return steps;
  }
}
