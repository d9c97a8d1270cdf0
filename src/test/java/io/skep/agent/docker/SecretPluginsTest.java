package io.skep.agent.docker;

import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.EnginePlugin;
import io.skep.protocol.secret.SecretAnswer;
import io.skep.protocol.secret.SecretAnswer.Failure;
import io.skep.protocol.secret.SecretAnswer.Value;
import io.skep.protocol.secret.SecretRequest;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of a secret provider, which is a socket in a folder here. "aHVzaA==" is "hush". */
final class SecretPluginsTest {
  private static final Value HUSH = new Value("aHVzaA==");
  private static final List<String> PROVIDER = List.of("docker.secretprovider/1.0");
  private static final String MANAGED = "run/docker/plugins/a1/s";

  @TempDir Path root;
  private final List<ServerSocketChannel> servers = new ArrayList<>();
  private final AtomicInteger hanging = new AtomicInteger();
  private volatile String response = http(200, "{\"Value\":\"aHVzaA==\"}");
  private volatile String offered = "secretprovider";

  @AfterEach
  void close() throws IOException {
    for (ServerSocketChannel server : servers) {
      server.close();
    }
  }

  private SecretPlugins plugins(Duration timeout) {
    List<EnginePlugin> installed =
        List.of(
            new EnginePlugin("a1", "vault:latest", true, PROVIDER, "s", null),
            new EnginePlugin("b2", "off:latest", false, PROVIDER, "s", null),
            new EnginePlugin(
                "c3", "disk:latest", true, List.of("docker.volumedriver/1.0"), "s", null));
    return new SecretPlugins(new PluginLookup(() -> installed, root), timeout);
  }

  private static SecretRequest request(String secret) {
    return new SecretRequest(
        secret, Map.of(), null, "s", "web", Map.of(), "t", "web.1.t", "app", "n", null);
  }

  private SecretAnswer ask(String driver) {
    return plugins(Duration.ofMinutes(1)).getSecret(driver, request("pw")).join();
  }

  private String failure(String driver) {
    return ((Failure) ask(driver)).reason();
  }

  private static String http(int status, String body) {
    return "HTTP/1.0 %d X\r\nContent-Length: %d\r\n\r\n%s".formatted(status, body.length(), body);
  }

  private Path listen(String place) throws IOException {
    Path socket = root.resolve(place);
    Files.createDirectories(socket.getParent());
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    servers.add(server.bind(UnixDomainSocketAddress.of(socket)));
    Thread.startVirtualThread(
        () -> {
          try {
            while (true) {
              SocketChannel client = server.accept();
              Thread.startVirtualThread(() -> serve(client));
            }
          } catch (IOException e) {
            // The test is over.
          }
        });
    return socket;
  }

  /** For the secret "hangs", it waits until the client closes the connection. */
  private void serve(SocketChannel client) {
    ByteBuffer buffer = ByteBuffer.allocate(8192);
    String heard = "";
    boolean hangs = false;
    try (client) {
      while (client.read(buffer) >= 0) {
        heard = new String(buffer.array(), 0, buffer.position(), UTF_8);
        if (heard.contains("Plugin.Activate") && heard.endsWith("\r\n\r\n")) {
          client.write(UTF_8.encode(http(200, "{\"Implements\":[\"" + offered + "\"]}")));
          return;
        } else if (heard.endsWith("}") && heard.contains("hangs")) {
          hangs = true;
          hanging.incrementAndGet();
        } else if (heard.endsWith("}")) {
          Channels.newOutputStream(client).write(response.getBytes(UTF_8));
          return;
        }
      }
    } catch (IOException e) {
      // The client has given up.
    } finally {
      hanging.addAndGet(hangs ? -1 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          200 | {"Err":"sealed\\nagain"}                  | failed: sealed\\nagain
          500 | {"err":"sealed"}                          | failed: sealed
          200 | {"Err":"hush aHVzaA==","Value":"aHVzaA=="} | failed: *** ***
          500 | {"Value":"aHVzaA=="}                      | answered with status 500 and no Err
          404 | hush                                      | answered with status 404 and no Err
          200 | {"Value":"aHVzaA==                        | sent an answer that is no JSON object
          200 | hush                                      | sent an answer that is no JSON object
          200 | {"Err":{"a":"hush"},"Value":"aHVzaA=="}   | sent an Err that is no string
          200 | {"Value":"hush!"}                         | sent a Value that is not base64
          200 | {"Value":1234}                            | sent a Value that is not base64
          200 | {"Value":null}                            | sent no value (expected: from 1 to 511999 bytes)
          """)
  void aBadAnswerIsNamedAndNeverQuoted(int status, String body, String words) throws IOException {
    listen(MANAGED);
    response = http(status, body);
    assertThat(failure("vault")).isEqualTo(words);
  }

  @Test
  void whatIsNoHttpIsNotQuotedEither() throws IOException {
    listen(MANAGED);
    for (String each : List.of("hush\r\n\r\n", "HTTP/1.0 200 OK\r\nhush\r\n\r\n", "")) {
      response = each;
      assertThat(failure("vault"))
          .endsWith("sent no complete HTTP response")
          .doesNotContain("hush");
    }
  }

  @Test
  void aValueHasTheLimitOfAnySecret() throws IOException {
    listen(MANAGED);
    String largest = respondWith(511_999);
    assertThat(ask("vault")).isEqualTo(new Value(largest));
    respondWith(512_000);
    assertThat(failure("vault")).startsWith("sent a value of 512000 bytes");
    respondWith(4_000_000);
    assertThat(failure("vault")).startsWith("sent too long an answer");
  }

  private String respondWith(int size) {
    String base64 = Base64.getEncoder().encodeToString(new byte[size]);
    response = http(200, "{\"value\":\"" + base64 + "\",\"Err\":\"\"}");
    return base64;
  }

  @Test
  void aPluginThatCannotBeUsedIsToldApart() {
    assertThat(ask("none")).isEqualTo(Failure.MISSING);
    assertThat(ask("off")).isEqualTo(Failure.DISABLED);
    assertThat(failure("disk")).startsWith("is no secret provider");
    assertThat(failure("vault")).startsWith("cannot be reached at unix://").contains(MANAGED);

    SecretPlugins plugins = plugins(Duration.ofMinutes(1));
    assertThat(plugins.checkEnabled("vault").join()).isEmpty();
    assertThat(plugins.checkEnabled("none").join()).contains(Failure.MISSING);
  }

  @Test
  void legacyPluginsAreFoundBySocketOrFile() throws IOException {
    Path socket = listen("run/docker/plugins/old.sock");
    Path specs = Files.createDirectories(root.resolve("etc/docker/plugins"));
    Files.writeString(specs.resolve("text.spec"), "unix://" + socket + "\n");
    Files.writeString(specs.resolve("full.json"), "{\"Addr\":\"unix://" + socket + "\"}");
    Files.writeString(
        specs.resolve("tls.json"), "{\"Addr\":\"tcp://127.0.0.1:1\",\"TLSConfig\":{}}");

    assertThat(Stream.of("old", "text", "full").map(this::ask)).containsOnly(HUSH);
    assertThat(failure("tls")).startsWith("has no usable address");
    assertThat(ask("../plugins/old")).isEqualTo(Failure.MISSING);
    offered = "VolumeDriver";
    assertThat(failure("old")).startsWith("is no secret provider");
  }

  @Test
  void aCallThatHangsEndsAtItsDeadline() throws IOException {
    listen(MANAGED);
    assertThat(plugins(Duration.ofSeconds(1)).getSecret("vault", request("hangs")).join())
        .isEqualTo(new Failure("did not answer in 1 s"));
    await().until(() -> hanging.get() == 0);
  }

  @Test
  void callsThatHangAreLimitedAndHoldUpNoOtherSecret() throws IOException {
    listen(MANAGED);
    SecretPlugins plugins = plugins(Duration.ofHours(1));
    List<CompletableFuture<SecretAnswer>> stuck =
        Stream.generate(() -> plugins.getSecret("vault", request("hangs"))).limit(40).toList();
    await().until(() -> hanging.get() >= SecretPlugins.MAX_CALLS_PER_SECRET);

    assertThat(plugins.getSecret("vault", request("pw")).join()).isEqualTo(HUSH);
    assertThat(hanging).hasValue(SecretPlugins.MAX_CALLS_PER_SECRET);

    stuck.forEach(call -> call.cancel(true));
    await().until(() -> hanging.get() == 0);
  }
}
