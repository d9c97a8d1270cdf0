package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.api.http.Facade;
import io.skep.api.http.FakeEngine;
import io.skep.api.http.RawClient;
import io.skep.api.network.NetworkRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How clients with different versions of the API see the objects of a swarm. */
final class ApiVersionsTest {
  private static final String DIGEST = "sha256:" + "ab".repeat(32);

  @TempDir Path folder;
  private final GoldenWorld world = new GoldenWorld();
  private final List<String> lookedUp = new CopyOnWriteArrayList<>();
  private FakeEngine engine;
  private Facade facade;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    engine = FakeEngine.start(folder);
    engine.does(this::registry);
    facade =
        Facade.start(
            folder,
            engine.address(),
            (routes, local) -> {
              NetworkRoutes.add(routes, local, world);
              SwarmApi.addTo(routes, local, world, Duration.ofHours(24));
            });
    client = facade.client();
    GoldenWireTest.found(world);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    facade.close();
    engine.close();
  }

  /** Simulates a registry with one image, which requires a password. */
  private void registry(FakeEngine.Conversation asked) throws IOException {
    String target = asked.request().target();
    if (!target.contains("/distribution/")) {
      GoldenWireTest.withoutNetworks(asked);
      return;
    }
    String auth = asked.request().headers().value("X-Registry-Auth").orElse("none");
    lookedUp.add(target + " " + auth);
    if (target.contains("/app:1/") && auth.equals("cGFzcw==")) {
      asked.answer(200, "{\"Descriptor\":{\"digest\":\"" + DIGEST + "\"}}");
    } else {
      asked.answer(401, "{\"message\":\"unauthorized\"}");
    }
  }

  private JsonNode post(int status, String target, String headers, String body) throws IOException {
    RawClient.Answer answer =
        client
            .send(
                "POST %s HTTP/1.1\r\nHost: d\r\nContent-Type: application/json\r\n%s"
                        .formatted(target, headers)
                    + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body))
            .answer("POST");
    assertThat(answer.status()).as(answer.body()).isEqualTo(status);
    return new JsonMapper().readTree(answer.body());
  }

  private JsonNode get(String target) throws IOException {
    return new JsonMapper().readTree(client.get(target).body());
  }

  private static String service(String name, String image, String resources) {
    return "{\"Name\":\"%s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"%s\"},\"Resources\":%s}}"
        .formatted(name, image, resources);
  }

  @Test
  void swapIsOfferedFromVersion52OnAndNotShownBelow() throws IOException {
    String swap =
        "{\"Limits\":{\"MemoryBytes\":8388608},\"SwapBytes\":1024,\"MemorySwappiness\":0}";
    String id =
        post(201, "/v1.52/services/create", "", service("new", "busybox", swap))
            .path("ID")
            .asText();
    world.settle();
    for (String path : List.of("/services/" + id, "/services", "/tasks")) {
      assertThat(get("/v1.52" + path).toString())
          .contains("\"SwapBytes\":1024,\"MemorySwappiness\":0");
      assertThat(get("/v1.51" + path).toString())
          .contains("\"MemoryBytes\":8388608")
          .doesNotContain("Swap");
    }
    post(201, "/v1.51/services/create", "", service("old", "busybox", swap));
    assertThat(get("/services/old").toString()).contains("8388608").doesNotContain("Swap");
    assertThat(
            post(400, "/services/create", "", service("bad", "busybox", "{\"SwapBytes\":1024}"))
                .path("message")
                .asText())
        .isEqualTo("memory swap provided, but no memory-limit was set");
  }

  @Test
  void aNetworkTellsFromVersion52OnHowFullItIs() throws IOException {
    post(
        201,
        "/networks/create",
        "",
        """
        {"Name":"n","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.9.0.0/24",\
        "IPRange":"10.9.0.128/25"}]}}\
        """);
    assertThat(get("/v1.51/networks/n").has("Status")).isFalse();
    assertThat(get("/v1.48/networks/n").path("EnableIPv4").asBoolean()).isTrue();
    assertThat(get("/v1.47/networks/n").has("EnableIPv4")).isFalse();
    // The first and the last address and the gateway are in use; the range does not contain the
    // last.
    assertThat(get("/v1.52/networks/n").path("Status").toString())
        .isEqualTo(
            "{\"IPAM\":{\"Subnets\":{\"10.9.0.0/24\":"
                + "{\"IPsInUse\":3,\"DynamicIPsAvailable\":127}}}}");
  }

  /**
   * Clients since API 1.30 resolve the digest of an image themselves. For older ones the manager
   * must do it, or nodes could run different images of the same name.
   */
  @Test
  void theImageOfAnOldClientIsPinnedForIt() throws IOException {
    String auth = "X-Registry-Auth: cGFzcw==\r\n";
    String path = "/v1.41/distribution/host:5000/app:1/json cGFzcw==";
    String spec = service("a", "host:5000/app:1", "{}");
    JsonNode made = post(201, "/v1.29/services/create", auth, spec);
    assertThat(made.has("Warnings")).isFalse();
    JsonNode service = get("/services/a");
    String image = "/Spec/TaskTemplate/ContainerSpec/Image";
    assertThat(service.at(image).asText()).isEqualTo("host:5000/app:1@" + DIGEST);
    // An update without credentials uses those of the service.
    post(
        200,
        "/v1.24/services/a/update?version=" + service.at("/Version/Index").asLong(),
        "",
        spec.replace("\"Resources\":{}", "\"ForceUpdate\":1"));
    assertThat(get("/services/a").at(image).asText()).isEqualTo("host:5000/app:1@" + DIGEST);
    assertThat(lookedUp).containsExactly(path, path);
    post(201, "/v1.30/services/create", auth, service("b", "host:5000/app:1", "{}"));
    assertThat(get("/services/b").at(image).asText()).isEqualTo("host:5000/app:1");
    assertThat(lookedUp).hasSize(2);
  }

  @Test
  void anOldClientIsToldWhereTheDigestIsNotKnown() throws IOException {
    String words =
        """
        image app:1 could not be accessed on a registry to record
        its digest. Each node will access app:1 independently,
        possibly leading to different nodes running different
        versions of the image.
        """;
    JsonNode made = post(201, "/v1.24/services/create", "", service("a", "app:1", "{}"));
    assertThat(made.at("/Warnings/0").asText()).isEqualTo(words);
    long version = get("/services/a").at("/Version/Index").asLong();
    JsonNode updated =
        post(
            200,
            "/v1.29/services/a/update?version=" + version,
            "",
            service("a", "app:1", "{\"Limits\":{\"MemoryBytes\":8388608}}"));
    assertThat(updated.at("/Warnings/0").asText()).isEqualTo(words);
    String pinned = service("b", "app@" + DIGEST, "{}");
    assertThat(post(201, "/v1.24/services/create", "", pinned).has("Warnings")).isFalse();
  }
}
