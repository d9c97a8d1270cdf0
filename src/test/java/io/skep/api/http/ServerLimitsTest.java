package io.skep.api.http;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server's limits, as seen by clients on real sockets. */
final class ServerLimitsTest {
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "limits",
          ConfigFactory.parseString(
                  """
              pekko { actor.provider = local, daemonic = on }
              skep.limits {
                request-bytes = 100 B, json-depth = 3, json-values = 5
                client-connections = 2, client-streams = 1
              }
              """)
              .withFallback(ConfigFactory.load()));

  private final CompletableFuture<ApiRequest> asked = new CompletableFuture<>();
  private final CompletableFuture<ApiResponse> answer = new CompletableFuture<>();
  private final AtomicInteger endedStreams = new AtomicInteger();
  private ApiServer server;
  private RawClient client;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Router routes =
        Router.builder()
            .post("/body", request -> CompletableFuture.completedFuture(ApiResponse.empty(200)))
            .get(
                "/stream",
                request ->
                    CompletableFuture.completedFuture(
                        ApiResponse.stream(200, Optional.empty(), endless())))
            .get(
                "/long",
                request -> {
                  request.requireConnected();
                  asked.complete(request);
                  return answer;
                })
            .build();
    server =
        ApiServer.start(
            SYSTEM,
            List.of(new ListenAddress.Unix(folder.resolve("skep.sock"))),
            routes,
            new NotFoundHandler(),
            RequestFilter.NONE);
    client = connect();
  }

  private RawClient connect() throws IOException {
    return RawClient.connect(server.addresses().getFirst());
  }

  private Source<ByteString, ?> endless() {
    return Source.<ByteString>never()
        .watchTermination((nothing, end) -> end.thenRun(endedStreams::incrementAndGet));
  }

  private static RawClient.Answer post(RawClient client, String body) throws IOException {
    return client
        .send(
            "POST /body HTTP/1.1\r\nHost: d\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body)
        .answer("POST");
  }

  @AfterEach
  void stop() {
    answer.complete(ApiResponse.empty(200));
    client.close();
    server.close();
  }

  @AfterAll
  static void terminate() {
    SYSTEM.terminate();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[[[1,2]]] | 200 | ''",
        "no JSON [[[[[[ | 200 | ''",
        "[[[[]]]] | 400 | 4 (expected: at most 3; see the setting skep.limits.json-depth)",
        "[1,2,3,4,5,6] | 413 | 7 (expected: at most 5; see the setting skep.limits.json-values)"
      })
  void jsonIsCheckedBeforeAnyHandler(String body, int status, String words) throws IOException {
    RawClient.Answer got = post(client, body);
    assertThat(got.status()).isEqualTo(status);
    assertThat(got.body()).contains(words);
  }

  @Test
  void aLargeBodyIsRefusedBeforeItIsSent() throws IOException {
    RawClient.Answer got =
        client.send("POST /body HTTP/1.1\r\nHost: d\r\nContent-Length: 101\r\n\r\n").answer("POST");
    assertThat(got.status()).isEqualTo(413);
    assertThat(got.body()).contains("101 (expected: at most 100;", "skep.limits.request-bytes");
  }

  @Test
  void aConnectionTooManyIsToldSo() throws IOException {
    try (RawClient second = connect()) {
      assertThat(post(client, "").status()).isEqualTo(200);
      assertThat(post(second, "").status()).isEqualTo(200);
      // Such a connection is closed if its request takes seconds to arrive.
      RawClient.Answer got =
          await()
              .ignoreExceptions()
              .until(
                  () -> {
                    try (RawClient third = connect()) {
                      return post(third, "");
                    }
                  },
                  any -> true);
      assertThat(got.status()).isEqualTo(429);
      assertThat(got.body()).contains("skep.limits.client-connections");
    }
  }

  @Test
  void aStreamTooManyIsRefusedAndItsSourceEnded() throws IOException {
    assertThat(client.request("GET", "/stream").head().status()).isEqualTo(200);
    try (RawClient second = connect()) {
      RawClient.Answer got = second.get("/stream");
      assertThat(got.status()).isEqualTo(429);
      assertThat(got.body()).contains("skep.limits.client-streams");
    }
    await().until(() -> endedStreams.get() == 1);
  }

  @Test
  void longWorkLearnsThatItsClientHasLeft() throws IOException {
    client.request("GET", "/long");
    ApiRequest request = asked.join();
    assertThat(request.clientLeft().getAsBoolean()).isFalse();

    client.close();

    await().until(request.clientLeft()::getAsBoolean);
  }

  @Test
  void aConnectionThatWasWatchedServesTheNextRequest() throws IOException {
    answer.complete(ApiResponse.empty(200));
    assertThat(client.get("/long").status()).isEqualTo(200);
    assertThat(client.get("/long").status()).isEqualTo(200);
    assertThat(post(client, "[1]").status()).isEqualTo(200);
  }
}
