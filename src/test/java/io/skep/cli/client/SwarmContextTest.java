package io.skep.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.cli.tunnel.SshAddress;
import io.skep.cli.tunnel.SshTunnel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A context with several hosts, and files that name a context. */
final class SwarmContextTest {
  /** Stands in for ssh. Each host answers a ping with the headers in the file of its name. */
  private static final String SSH =
      """
      #!/bin/sh
      [ "$1" != -G ] || exit 0
      while [ "$1" != -- ]; do shift; done
      [ -e "${0%/*}/$2" ] || { echo "connect to host $2: Connection timed out" >&2; exit 255; }
      cr=$(printf '\\r')
      while IFS= read -r line; do
        [ "$line" = "$cr" ] || continue
        printf 'HTTP/1.1 200 OK\\r\\nServer: Skep/0.5.0\\r\\nContent-Length: 0\\r\\nX-Host: %s\\r\\n%b\\r\\n\\r\\n' \\
          "$2" "$(cat "${0%/*}/$2")"
      done
      """;

  private static final String MANAGER = "Swarm: active/manager\\r\\nSkep-Swarm-Id: ";

  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path home;

  @BeforeEach
  void saveTheContext() throws IOException {
    environment.put("HOME", home.toString());
    environment.put("PATH", home + ":" + System.getenv("PATH"));
    Files.setPosixFilePermissions(
        Files.writeString(home.resolve("ssh"), SSH), PosixFilePermissions.fromString("rwx------"));
    List<SwarmContext.Host> hosts =
        Stream.of("a", "b", "c")
            .map(
                name ->
                    new SwarmContext.Host(
                        SshAddress.parseUserAndHost("root@" + name).orElseThrow(), name))
            .toList();
    new SwarmContext("prod", "ours", hosts).save(DockerConfig.of(environment));
  }

  private void host(String name, String state) throws IOException {
    if (!state.equals("off")) {
      Files.writeString(
          home.resolve(name), state.matches("ours|other") ? MANAGER + state : "Swarm: " + state);
    }
  }

  private String answering(boolean anyManager) {
    Endpoint endpoint = new EndpointChoice(null, "prod", "", anyManager, environment).resolve();
    try (SshTunnel _ = endpoint.tunnel().orElseThrow();
        ApiClient api = ApiClient.at(endpoint);
        var answer = api.open("/_ping")) {
      return answer.getHeader("X-Host");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ours, ours, ours, a",
    "off, ours, ours, b",
    "off, active/worker, ours, c",
    "locked, off, ours, c",
    "inactive, ours, off, b",
    "other, ours, ours, b",
    "other, locked, off, b"
  })
  void theFirstManagerOfTheSameSwarmAnswers(String a, String b, String c, String chosen)
      throws IOException {
    host("a", a);
    host("b", b);
    host("c", c);

    assertThat(answering(true)).isEqualTo(chosen);
  }

  @Test
  void anotherSwarmIsNeverUsed() throws IOException {
    host("b", "other");

    assertThatThrownBy(() -> answering(true))
        .hasMessageContaining("root@a does not answer")
        .hasMessageContaining("root@b belongs to another swarm");
  }

  @Test
  void aCommandForOneNodeTakesNoOtherHost() throws IOException {
    host("b", "ours");

    assertThatThrownBy(() -> answering(false)).hasMessageContaining("Connection timed out");
  }

  @ParameterizedTest
  @CsvSource({
    ",,, true",
    ", prod,, true",
    "ssh://root@b,,, true",
    ", test,, false",
    ", default,, false",
    "/run/skep/skep.sock,,, false",
    ",, DOCKER_HOST=ssh://root@d, false",
    ",, DOCKER_CONTEXT=test, false"
  })
  void filesWithAContextGoNowhereElse(
      String host, String context, String variable, boolean isAllowed) {
    if (variable != null) {
      environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    EndpointChoice choice = new EndpointChoice(host, context, "prod", true, environment);

    if (isAllowed) {
      choice.requireProjectContext();
      assertThat(choice.resolve().toString()).startsWith("ssh://root@");
    } else {
      assertThatThrownBy(choice::requireProjectContext)
          .hasMessageContaining("the files are for the context prod");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x-skep-context: prod\n",
        "x-skep-context:\u00A0prod\u00A0\n",
        "\uFEFFx-skep-context: 'prod'  # ours\r\nservices: {}\r\n",
        "# x-skep-context: test\n\"x-skep-context\":   \"prod\""
      })
  void otherCommandsFindTheContextOfTheProjectAbove(String text) throws IOException {
    Files.writeString(home.resolve("docker-compose.yml"), text);

    assertThat(ProjectContext.in(Files.createDirectory(home.resolve("src")))).contains("prod");
  }
}
