package io.skep.api.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.api.GoldenSwarm;
import io.skep.api.SkepApiRoutes;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.Facade;
import io.skep.api.http.FakeEngine;
import io.skep.api.http.RawClient;
import io.skep.audit.history.EventHistory;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.model.Cause;
import io.skep.model.ConfigId;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import io.skep.model.spec.PayloadSpec;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.InMemoryLog;
import io.skep.testdata.Life;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subscriber gets each event until it has acknowledged it, and none about subscriptions. */
final class SubscriptionRoutesTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PATH = "/skep/v1/subscriptions";
  private static final String BATCH = "application/cloudevents-batch+json";

  @TempDir private Path folder;

  private final SwarmLifecycle lifecycle = GoldenSwarm.founded();
  private final ActiveSwarm swarm = lifecycle.activeSwarm().orElseThrow();
  private FakeEngine engine;
  private Facade facade;

  @BeforeEach
  void start() throws IOException {
    InMemoryLog log = new InMemoryLog((InMemoryCommands) swarm.commands());
    AuditSource audit = new AuditSource(new EventHistory(log), swarm.view(), log::lastIndex);
    engine = FakeEngine.start(folder);
    facade =
        Facade.start(
            folder,
            engine.address(),
            (routes, local) -> {
              SkepApiRoutes.add(routes, lifecycle, Duration.ofHours(24), Runnable::run);
              new AuditRoutes(lifecycle, () -> Optional.of(audit), Runnable::run).addTo(routes);
            });
  }

  @AfterEach
  void stop() throws IOException {
    facade.close();
    engine.close();
  }

  @Test
  void anEventIsReturnedUntilItIsAcknowledged() throws IOException {
    write("before");
    assertThat(send("POST", PATH, "{\"name\":\"ci\"}").status()).isEqualTo(201);
    long first = write("a");
    long second = write("b");
    assertThat(unread("ci")).containsExactly(first, second);
    assertThat(unread("ci")).containsExactly(first, second);

    assertThat(send("POST", PATH + "/ci/ack?index=" + first, "").status()).isEqualTo(204);
    assertThat(unread("ci")).containsExactly(second);
    assertThat(JSON.readTree(send("GET", PATH + "/ci", "").body()).path("cursor").asLong())
        .isEqualTo(first);
  }

  @Test
  void aListSaysHowFarItGoesEvenIfItIsEmpty() throws IOException {
    send("POST", PATH, "{\"name\":\"ci\",\"types\":[\"node\"]}");
    write("a");
    long last = write("b");
    RawClient.Answer answer = send("GET", PATH + "/ci/events", "");

    assertThat(answer.body()).isEqualTo("[]\n");
    assertThat(answer.header("X-Skep-Cursor")).isEqualTo(Long.toString(last));
  }

  @Test
  void theSecretOfAWebhookIsToldOnce() throws IOException {
    String asked = "{\"name\":\"ci\",\"webhook\":{\"url\":\"http://127.0.0.1:1/\"}}";
    String secret = JSON.readTree(send("POST", PATH, asked).body()).path("secret").asText();

    assertThat(secret).startsWith("whsec_");
    String listed = send("GET", PATH, "").body();
    assertThat(listed).contains("http://127.0.0.1:1/").doesNotContain(secret);
    assertThat(send("GET", "/skep/v1/events", "").body()).doesNotContain(secret);
    assertThat(send("POST", PATH, asked).status()).isEqualTo(409);
    assertThat(send("DELETE", PATH + "/ci", "").status()).isEqualTo(204);
    assertThat(send("GET", PATH + "/ci/events", "").status()).isEqualTo(404);
  }

  @Test
  void aWebhookThatHasLostItsSecretIsNotStartedAgain() throws IOException {
    send("POST", PATH, "{\"name\":\"ci\",\"webhook\":{\"url\":\"http://127.0.0.1:1/\"}}");
    var whole = swarm.view().current().shared().subscriptions().values().iterator().next().value();
    var spec = new SubscriptionSpec("old", whole.spec().events(), whole.spec().webhook());
    Meta meta = new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));
    var create = new CreateSubscription(spec, 0, new SealedBytes(new byte[0]));
    assertThat(swarm.commands().subscription(new SubscriptionId("s2"), create, meta)).isCompleted();

    RawClient.Answer answer = send("POST", PATH + "/old/redeliver", "");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body()).contains("lost its signing secret", "skep subscription rm old");
    assertThat(send("POST", PATH + "/ci/redeliver", "").status()).isEqualTo(204);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | name: ",
        "{\"name\":\"a b\"} | name: a b",
        "{\"name\":\"a\",\"types\":[\"cheese\"]} | type: cheese",
        "{\"name\":\"a\",\"after\":99999} | after: 99999",
        "{\"name\":\"a\",\"webhook\":{\"url\":\"ftp://h/\"}} | url: ftp://h/",
        "{\"name\":\"a\",\"webhook\":{\"url\":\"http://h/\",\"retrySeconds\":0}} | retrySeconds: 0",
        "{\"name\":\"a\",\"webhook\":{\"url\":\"http://h/\",\"secret\":\"x\"}} | secret: ",
      })
  void whatMakesNoSenseIsRefused(String asked, String words) throws IOException {
    RawClient.Answer answer = send("POST", PATH, asked);
    assertThat(answer.status()).isEqualTo(400);
    assertThat(JSON.readTree(answer.body()).path("message").asText())
        .startsWith(words.strip())
        .contains("expected: ");
  }

  @Test
  void whatDoesNotExistYetCannotBeAcknowledged() throws IOException {
    send("POST", PATH, "{\"name\":\"ci\"}");
    assertThat(send("POST", PATH + "/ci/ack?index=99999", "").status()).isEqualTo(400);
    assertThat(send("POST", PATH + "/ci/ack", "").status()).isEqualTo(400);
    assertThat(send("POST", PATH + "/ci/redeliver", "").status()).isEqualTo(400);
    assertThat(send("POST", PATH + "/other/ack?index=1", "").status()).isEqualTo(404);
  }

  private List<Long> unread(String name) throws IOException {
    JsonNode events = JSON.readTree(send("GET", PATH + "/" + name + "/events", "").body());
    return events.valueStream().map(event -> event.path("id").asLong()).toList();
  }

  private long write(String name) {
    ConfigId id = new ConfigId(name);
    PayloadSpec spec = new PayloadSpec(name, Map.of(), null, null);
    Meta meta = new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));
    assertThat(
            swarm
                .commands()
                .config(id, new CreatePayload(spec, new SealedBytes(new byte[] {1})), meta))
        .isCompleted();
    return swarm.view().current().index();
  }

  private RawClient.Answer send(String method, String path, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    try (RawClient client = facade.client()) {
      client.send(
          "%s %s HTTP/1.1\r\nHost: d\r\nAccept: %s\r\nContent-Type: application/json\r\n"
                  .formatted(method, path, BATCH)
              + "Content-Length: %d\r\n\r\n".formatted(bytes.length));
      client.write(bytes);
      return client.answer(method);
    }
  }
}
