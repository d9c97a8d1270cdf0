package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.journal.EventSerializer;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The API returns every field of a spec that a client has set, such as {@code ForceRotate} of a new
 * swarm.
 *
 * <p>The specs have all fields set; {@code fields-1.55.txt} lists those in Docker's OpenAPI
 * document of that version, so that none is missing.
 */
final class SpecsComeBackTest extends ApiBench {
  private static final Path SPECS = Path.of("src/test/resources/specs");
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** Fields that are not in the specs, and why. */
  private static final Map<String, String> APART =
      Map.of(
          "service.tasktemplate.pluginspec", "such services are refused",
          "service.tasktemplate.networkattachmentspec", "only Swarm itself makes such tasks",
          "swarm.caconfig.signingcacert", "taken, not kept: the swarm's TLSInfo shows it",
          "swarm.caconfig.signingcakey", "a key is never shown",
          "secret.driver", "needs a plugin: SecretDriversTest has it",
          "network.configonly", "such a network is its node's own, not the swarm's",
          "network.ingress", "there is one only, and it cannot be attachable",
          "network.enableipv4", "the swarm's networks always have it");

  @BeforeEach
  void answerAsAnEngineWithoutNetworks() {
    engine.does(GoldenWireTest::withoutNetworks);
  }

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    NetworkRoutes.add(routes, local, world);
    super.serve(routes, local);
  }

  private static JsonNode spec(String name) throws IOException {
    return JSON.readTree(Files.readString(SPECS.resolve(name + ".json")));
  }

  @Test
  void everyFieldThatDockerDocumentsIsFilled() throws IOException {
    Set<String> filled = new TreeSet<>();
    try (Stream<Path> files = Files.list(SPECS)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".json")).toList()) {
        String name = file.getFileName().toString().replaceFirst("[-.].*", "");
        collect(name, JSON.readTree(Files.readString(file)), filled);
      }
    }
    List<String> forgotten =
        Files.readAllLines(SPECS.resolve("fields-1.55.txt")).stream()
            .map(field -> field.toLowerCase(Locale.ROOT))
            .filter(field -> !filled.contains(field))
            .filter(field -> APART.keySet().stream().noneMatch(field::startsWith))
            .toList();
    assertThat(forgotten).isEmpty();
  }

  private static void collect(String path, JsonNode node, Set<String> into) {
    into.add(path.toLowerCase(Locale.ROOT));
    if (node.isArray()) {
      node.forEach(each -> collect(path, each, into));
    }
    node.properties().forEach(each -> collect(path + "." + each.getKey(), each.getValue(), into));
  }

  @Test
  void ofASwarmMadeAndChanged() throws IOException {
    send("POST", "/swarm/leave?force=1", "");
    String init = "{\"ListenAddr\":\"127.0.0.1:2377\",\"Spec\":%s}".formatted(spec("swarm"));
    send("POST", "/swarm/init", init);
    assertThat(get("/swarm").path("Spec")).isEqualTo(spec("swarm"));

    String changed = spec("swarm").toString().replace("\"1m\"", "\"2m\"");
    long version = get("/swarm").at("/Version/Index").asLong();
    send("POST", "/swarm/update?version=" + version, changed);
    assertThat(get("/swarm").path("Spec")).isEqualTo(JSON.readTree(changed));
    readsBackFromTheLog();
  }

  @Test
  void ofANode() throws IOException {
    JsonNode node = get("/nodes").get(0);
    String path = "/nodes/" + node.path("ID").asText();
    long version = node.at("/Version/Index").asLong();
    send("POST", path + "/update?version=" + version, spec("node").toString());
    assertThat(get(path).path("Spec")).isEqualTo(spec("node"));
    readsBackFromTheLog();
  }

  @Test
  void ofSecretsAndConfigs() throws IOException {
    create("secrets", spec("secret"));
    create("configs", spec("config"));
    ObjectNode shown = (ObjectNode) spec("secret");
    shown.remove("Data");
    assertThat(get("/secrets/s").path("Spec")).isEqualTo(shown);
    assertThat(get("/configs/c").path("Spec")).isEqualTo(spec("config"));
    readsBackFromTheLog();
  }

  @ParameterizedTest
  @ValueSource(strings = {"network", "network-configured", "network-bridge"})
  void ofANetwork(String name) throws IOException {
    ObjectNode sent = (ObjectNode) spec(name);
    create("networks", sent);
    JsonNode shown = get("/networks/" + sent.path("Name").asText());
    sent.properties()
        .forEach(
            field -> {
              JsonNode back = shown.path(field.getKey());
              if (field.getValue().isObject()) {
                // The swarm adds options.
                assertThat(back.properties()).as(field.getKey()).isNotEmpty();
                assertThat(flat(back)).containsAll(flat(field.getValue()));
              } else {
                assertThat(back).as(field.getKey()).isEqualTo(field.getValue());
              }
            });
    readsBackFromTheLog();
  }

  private static Set<String> flat(JsonNode node) {
    Set<String> leaves = new TreeSet<>();
    flatten("", node, leaves);
    return leaves;
  }

  private static void flatten(String path, JsonNode node, Set<String> into) {
    if (node.isValueNode()) {
      into.add(path + "=" + node);
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      flatten(path + "/" + i, node.get(i), into);
    }
    node.properties().forEach(each -> flatten(path + "/" + each.getKey(), each.getValue(), into));
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "service-global", "service-job", "service-global-job"})
  void ofAServiceMadeAndChanged(String name) throws IOException {
    String text =
        spec(name)
            .toString()
            .replace("\"SECRET\"", "\"" + create("secrets", spec("secret")) + "\"")
            .replace("\"CONFIG\"", "\"" + create("configs", spec("config")) + "\"")
            .replace("\"NETWORK\"", "\"" + create("networks", spec("network")) + "\"");
    JsonNode sent = JSON.readTree(text);
    String path = "/services/" + create("services", sent);
    assertThat(get(path).path("Spec")).isEqualTo(sent);

    JsonNode changed = JSON.readTree(text.replace("busybox:1", "busybox:2"));
    long version = get(path).at("/Version/Index").asLong();
    send("POST", path + "/update?version=" + version, changed.toString());
    assertThat(get(path).path("Spec")).isEqualTo(changed);
    assertThat(get(path).path("PreviousSpec")).isEqualTo(sent);
    readsBackFromTheLog();
  }

  private String create(String kind, JsonNode spec) throws IOException {
    JsonNode made = JSON.readTree(send("POST", "/" + kind + "/create", spec.toString()));
    return made.path(made.has("ID") ? "ID" : "Id").asText();
  }

  private JsonNode get(String path) throws IOException {
    RawClient.Answer answer = client.get(path);
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return JSON.readTree(answer.body());
  }

  private String send(String method, String path, String body) throws IOException {
    RawClient.Answer answer = client.ask(method, path, body);
    assertThat(answer.status()).as(answer.body()).isBetween(200, 299);
    return answer.body();
  }

  /** Reads the state from the bytes of the log, and compares it with the response. */
  private void readsBackFromTheLog() throws IOException {
    EventSerializer form = new EventSerializer();
    for (LoggedEvent event : world.activeSwarm().orElseThrow().history().eventsAfter(0, 1000)) {
      Recorded<?> written = event.recorded();
      assertThat(form.fromBinary(form.toBinary(written), form.manifest(written)))
          .isEqualTo(written);
    }
  }
}
