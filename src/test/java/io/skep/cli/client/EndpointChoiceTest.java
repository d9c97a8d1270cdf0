package io.skep.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import com.sun.net.httpserver.HttpServer;
import io.skep.cli.Main;
import io.skep.model.json.PlainJson;
import io.skep.testbed.JsonServer;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.PrivateCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which daemon a command takes. The order is that of the Docker CLI 28. */
final class EndpointChoiceTest {
  private static final String USUAL = "unix:///run/skep/skep.sock";

  private final Map<String, String> environment = new HashMap<>();

  @TempDir Path home;

  @BeforeEach
  void useAContext() throws Exception {
    environment.put("HOME", home.toString());
    context("prod", "ssh://prod", false);
    context("test", "ssh://test", false);
    Files.writeString(home.resolve(".docker/config.json"), "{\"currentContext\": \"prod\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "  ,        , ,                                   ssh://prod (context prod)",
    "  ,        , DOCKER_HOST= DOCKER_CONTEXT=,       ssh://prod (context prod)",
    "  ,        , DOCKER_CONTEXT=test,                ssh://test (context test)",
    "  ,        , DOCKER_CONTEXT=default,             " + USUAL,
    "  ,        , DOCKER_CONFIG=elsewhere,            " + USUAL,
    "  ,        , DOCKER_HOST=/d DOCKER_CONTEXT=test, unix:///d",
    "  ,        , DOCKER_HOST=/d SKEP_HOST=/s,        unix:///s",
    "  , test   , DOCKER_HOST=/d SKEP_HOST=/s,        ssh://test (context test)",
    "  , default, DOCKER_HOST=/d,                     unix:///d",
    "  , default, DOCKER_CONTEXT=test,                " + USUAL,
    "/h,        , SKEP_HOST=/s DOCKER_CONTEXT=test,   unix:///h",
    "h:2375,    , ,                                   tcp://h:2375"
  })
  void theFirstThatIsSetCounts(
      @Nullable String host, @Nullable String context, @Nullable String variables, String chosen) {
    if (variables != null) {
      for (String variable : variables.split(" ", -1)) {
        environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
      }
    }
    assertThat(new EndpointChoice(host, context, environment).resolve()).hasToString(chosen);
  }

  @Test
  void aDoubtIsAnErrorAndNeverThisHostsSwarm() {
    assertThatThrownBy(() -> new EndpointChoice("/h", "test", environment).resolve())
        .hasMessage("--host with --context (expected: one of them)");
    environment.put("DOCKER_CONTEXT", "gone");
    assertThatThrownBy(this::current).hasMessageStartingWith("context: gone (expected");
    assertThatThrownBy(() -> Endpoint.at("ssh://me:secret@h", environment))
        .hasMessageStartingWith("host: ssh://me:PASSWORD@h (expected");
  }

  @Test
  void damagedSettingsMatterOnlyIfTheyNameAContext() throws IOException {
    Path file = home.resolve(".docker/config.json");
    Files.writeString(file, "{\"currentContext\": \"prod\",}");
    assertThatThrownBy(this::current).hasMessageStartingWith(file + " is not JSON");
    Files.writeString(file, "{\"auths\": {},}");
    assertThat(current()).hasToString(USUAL);
  }

  @Test
  void aContextForThisHostsEngineIsPassedOver() throws Exception {
    try (JsonServer engine = new JsonServer()) {
      context("prod", engine.url().replace("http:", "tcp:"), false);
      assertThat(current()).hasToString(USUAL);
    }
    context("prod", "unix://" + home + "/docker.sock", false);
    assertThat(current()).as("an engine that is stopped").hasToString(USUAL);
    context("prod", "unix://" + home + "/tunnel.sock", false);
    assertThat(current().socket()).contains(home.resolve("tunnel.sock"));
  }

  @Test
  void aCommandForThisHostIgnoresTheCurrentContextAndRefusesAnotherHost() {
    assertThat(new EndpointChoice(null, null, environment).resolveLocal()).hasToString(USUAL);
    assertThatThrownBy(() -> new EndpointChoice(null, "test", environment).resolveLocal())
        .hasMessageContaining("run this command on the node itself");
  }

  @Test
  void theOptionsMayStandBeforeTheSubcommand() throws IOException {
    try (JsonServer daemon = new JsonServer()) {
      String host = daemon.url().replace("http:", "tcp:");
      LocalDaemon.run(Main.commandLine(), "-H", host, "access", "whoami").orThrow();
      assertThat(daemon.requests("/skep/v1/access/self")).hasSize(1);
      assertThat(LocalDaemon.run(Main.commandLine(), "-c", "a", "ps", "-H", host).err())
          .contains("--host with --context");
    }
  }

  @Test
  void aContextBringsItsCertificates() throws Exception {
    try (PrivateCa server = new PrivateCa("127.0.0.1", true);
        PrivateCa stranger = new PrivateCa("127.0.0.1", true)) {
      String address = "tcp://" + server.url().getAuthority();
      Path tls = Files.createDirectories(context("tls", address, false));
      PrivateCa.Issued own = server.issue(Set.of());
      Files.writeString(tls.resolve("cert.pem"), own.certificate());
      Files.writeString(tls.resolve("key.pem"), own.key());
      Files.writeString(tls.resolve("ca.pem"), server.certificate());
      assertThat(status("tls")).isEqualTo(204);

      Files.writeString(tls.resolve("ca.pem"), stranger.certificate());
      assertThatThrownBy(() -> status("tls")).hasMessageContaining("(context tls)");
      context("tls", address, true);
      assertThat(status("tls")).isEqualTo(204);
    }
  }

  /** buildx sends no headers from Docker's settings, so a build with a token was refused. */
  @Test
  void anotherProgramSendsTheTokenWithoutKnowingIt() throws IOException {
    HttpServer daemon =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    daemon.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] seen =
                PlainJson.MAPPER.writeValueAsBytes(
                    exchange.getRequestHeaders().get("Authorization"));
            exchange.sendResponseHeaders(200, seen.length);
            exchange.getResponseBody().write(seen);
          }
        });
    daemon.start();
    Endpoint endpoint =
        Endpoint.at("127.0.0.1:" + daemon.getAddress().getPort(), Map.of("SKEP_TOKEN", "t"));
    try (DockerEnvironment docker = new DockerEnvironment(endpoint, Map.of())) {
      ProcessBuilder program = new ProcessBuilder();
      docker.applyTo(program);
      URI host = URI.create(Objects.requireNonNull(program.environment().get("DOCKER_HOST")));
      try (ApiClient client = ApiClient.at(host, Map.of())) {
        assertThat(client.get("/first")).hasToString("[\"Bearer t\"]");
        assertThat(client.get("/second")).hasToString("[\"Bearer t\"]");
      }
    } finally {
      daemon.stop(0);
    }
  }

  private int status(String context) {
    try (ApiClient client = ApiClient.at(new EndpointChoice(null, context, environment).resolve());
        Response response = client.open("/")) {
      return response.getStatusCode();
    }
  }

  private Endpoint current() {
    return new EndpointChoice(null, null, environment).resolve();
  }

  /** Writes what {@code docker context create} does; returns the folder for certificates. */
  private Path context(String name, String host, boolean skipsVerification)
      throws IOException, NoSuchAlgorithmException {
    String id =
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8)));
    Files.writeString(
        Files.createDirectories(home.resolve(".docker/contexts/meta/" + id)).resolve("meta.json"),
        "{\"Endpoints\":{\"docker\":{\"Host\":\"%s\",\"SkipTLSVerify\":%s}}}"
            .formatted(host, skipsVerification));
    return home.resolve(".docker/contexts/tls/" + id + "/docker");
  }
}
