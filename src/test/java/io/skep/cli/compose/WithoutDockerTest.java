package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.cli.client.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What can be checked with scripts in the place of Docker's tools. */
final class WithoutDockerTest {
  @TempDir Path home;

  @Test
  void saysWhatIsMissing() throws IOException {
    Workstation user = new Workstation(home);
    assertThatThrownBy(() -> user.read("shop", "-c", "none.yaml"))
        .hasMessage(home + "/none.yaml cannot be read: no such file");
    user.write("docker-compose.yml", "services: {}");
    assertThatThrownBy(() -> user.read("shop"))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining("docker-compose-plugin");
  }

  @Test
  void aFileWithASyntaxErrorStillNamesItsContext() throws IOException {
    Workstation user = new Workstation(home);
    user.write("compose.yaml", "x-skep-context: prod\nservices:\n\tweb: {image: a}\n");
    assertThatThrownBy(() -> user.read("shop")).isInstanceOf(CommandFailed.class);
    assertThat(user.contexts).containsExactly("prod");
  }

  @Test
  void spellsOutWhatComposeOnePrints() throws IOException {
    JsonNode services =
        composeOnePrinting(
                """
        services:
          debug: {image: a, profiles: [debug]}
          web:
            command: |
              sh -c 'echo "$$A"' a\\ b "c\\"d"e "" # remark
            deploy: {labels: [a=b=c]}
            extra_hosts: {db: 10.0.0.1}
            healthcheck: {test: exit 0}
            ports: ['::1:53:54/udp']
            volumes: ['data:/data:ro,nocopy']
        """)
            .read("shop")
            .at("/compose/services");

    assertThat(services)
        .isEqualTo(
            new YAMLMapper()
                .readTree(
                    """
        web:
          command: [sh, -c, 'echo "$$A"', a b, 'c"de', '']
          deploy: {labels: {a: b=c}}
          extra_hosts: ['db:10.0.0.1']
          healthcheck: {test: [CMD-SHELL, exit 0]}
          ports: [{host_ip: '::1', published: '53', target: 54, protocol: udp}]
          volumes:
            - {type: volume, source: data, target: /data, read_only: true, volume: {nocopy: true}}
        """));
  }

  @Test
  void sendsEachRegistryOnlyItsOwnLoginAndOnlyIfAsked() throws IOException {
    Workstation user =
        composeOnePrinting(
            """
        services:
          a: {image: team/a}
          b: {image: 'one.example:5000/b:1'}
          c: {image: two.example/c}
          d: {image: one.example/d}
        """);
    user.write(
        ".docker/config.json",
        """
        {"auths": {"https://index.docker.io/v1/": {"auth": "bWU6YTpi"}},
         "credHelpers": {"one.example:5000": "test", "two.example": "test"}}
        """);
    user.withScript(
        "docker-credential-test",
        """
        read -r server
        [ "$server" = one.example:5000 ] || { echo credentials not found in keychain; exit 1; }
        echo '{"Username": "<token>", "Secret": "t"}'
        """);

    assertThat(user.read("shop").has("registryAuth")).isFalse();
    assertThat(user.read("shop", "--with-registry-auth").path("registryAuth").properties())
        .map(
            each ->
                each.getKey()
                    + new String(Base64.getUrlDecoder().decode(each.getValue().asText()), UTF_8)
                        .replace("\"", ""))
        .containsExactly(
            "team/a{username:me,password:a:b,serveraddress:https://index.docker.io/v1/}",
            "one.example:5000/b:1{identitytoken:t,serveraddress:one.example:5000}");
    assertThat(user.warnings).hasSize(2).allMatch(line -> line.startsWith("no login for"));
  }

  private Workstation composeOnePrinting(String model) throws IOException {
    Workstation user = new Workstation(home);
    user.write("compose.yaml", model);
    return user.withScript(
        "docker-compose",
        "if [ \"$1\" = version ]; then echo 1.29.2; else /bin/cat compose.yaml; fi");
  }
}
