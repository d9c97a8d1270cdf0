package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.compose.ComposeStack;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackPayload;
import io.skep.model.stack.StackSpec;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.JsonServer;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Skep makes of a stack file what the stock {@code docker stack deploy} sends to a swarm. */
@Tag("integration")
final class StackDeploySamenessTest {
  private static final String STACK = "Shop";
  private static final Path FIXTURES = Path.of("src/test/resources/compose").toAbsolutePath();
  private static final Path EVERY_KEY = FIXTURES.resolve("every-key/stack.yaml");

  @TempDir Path home;

  static List<Path> stackFiles() throws IOException {
    List<Path> files = new ArrayList<>(List.of(Path.of("src/test/resources/specs/migration.yaml")));
    for (String root : List.of("deploy", "multi-jvm-tests/stacks")) {
      try (Stream<Path> all = Files.walk(Path.of(root))) {
        all.filter(file -> file.endsWith("stack.yaml")).sorted().forEach(files::add);
      }
    }
    assertThat(files).hasSizeGreaterThan(10);
    return files.stream().map(Path::toAbsolutePath).toList();
  }

  @ParameterizedTest
  @MethodSource("stackFiles")
  void everyStackOfTheRepository(Path file) throws IOException {
    Workstation user = Workstation.complete(home);
    assertSame(user, file);
    assertThat(user.warnings).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("stackFiles")
  @Tag("exhaustive")
  void everyStackAsAnHttpClientSendsIt(Path file) throws IOException {
    Workstation user = Workstation.complete(home);
    ObjectNode body = user.read(STACK, "--read-as=stack", "-c", file.toString());
    body.set(
        "compose",
        LocalDaemon.json(
            run(
                user,
                "docker-compose",
                List.of(
                    "-p",
                    "other",
                    "-f",
                    file.toString(),
                    "--all-resources",
                    "config",
                    "--format",
                    "json"))));
    assertSent(user, ComposeStack.of(STACK, body).spec(), List.of("-c", file.toString()));
  }

  @Test
  void everyKey() throws IOException {
    assertSame(Workstation.complete(home), EVERY_KEY);
  }

  @Test
  void everyKeyWithoutCompose() throws IOException {
    assertSame(new Workstation(home).withCli(), EVERY_KEY);
  }

  @Test
  void whereComposeMergesAndInterpolatesDifferently() throws IOException {
    Workstation user = Workstation.complete(home);
    user.variables.put("RELEASE", "2");
    assertSame(
        user, FIXTURES.resolve("merged/stack.yaml"), FIXTURES.resolve("merged/override.yaml"));
    assertThat(user.warnings)
        .singleElement()
        .asString()
        .contains(
            "web.command",
            "web.environment.QUOTED",
            "web.environment.HASH",
            "web.ports",
            "web.read_only",
            "web.volumes.bind.selinux",
            "networks.front.attachable")
        .doesNotContain("KEPT", "image");
  }

  @Test
  void whereComposeRefusesTheFile() throws IOException {
    Workstation user = Workstation.complete(home);
    assertSame(user, FIXTURES.resolve("only-stack/stack.yaml"));
    assertThat(String.join("\n", user.warnings))
        .contains("although Compose refuses", "services.a.oom_score_adj", "services.b.entrypoint");
  }

  @Test
  @Tag("exhaustive")
  void withNothingButComposeOne() throws IOException {
    String program = System.getProperty("skep.compose1", "/usr/bin/docker-compose");
    assumeTrue(Files.exists(Path.of(program)), "needs Debian's docker-compose");
    Workstation user =
        new Workstation(home).withScript("docker-compose", "exec '" + program + "' \"$@\"");
    for (Path file : stackFiles()) {
      assertSame(user, file);
    }
    for (String name : List.of("stack.yaml", "web.env", "password.txt")) {
      user.write(name, Files.readString(EVERY_KEY.resolveSibling(name)).replace(", pids: 100", ""));
    }
    assertSame(user, home.resolve("stack.yaml"));
  }

  private static void assertSame(Workstation user, Path... files) throws IOException {
    List<String> options = Stream.of(files).map(file -> "--compose-file=" + file).toList();
    String[] all =
        Stream.concat(options.stream(), Stream.of("--read-as=stack")).toArray(String[]::new);
    assertSent(user, user.stack(STACK, all), options);
  }

  private static void assertSent(Workstation user, StackSpec ours, List<String> options)
      throws IOException {
    try (JsonServer swarm = swarmFor(ours)) {
      List<String> deploy =
          new ArrayList<>(
              List.of(
                  "-H",
                  swarm.url().replace("http", "tcp"),
                  "stack",
                  "deploy",
                  "--resolve-image=never"));
      deploy.addAll(options);
      deploy.add(STACK);
      run(user, "docker", deploy);

      assertThat(ours.services())
          .map(service -> comparable(SpecJson.tree(service.spec())))
          .containsExactlyInAnyOrderElementsOf(
              sent(swarm, "/services/create").map(StackDeploySamenessTest::comparable).toList());
      assertThat(ours.networks())
          .containsExactlyInAnyOrderElementsOf(
              sent(swarm, "/networks/create")
                  .map(
                      network ->
                          SpecJson.read(
                              network.<ObjectNode>without(List.of("Scope", "CheckDuplicate")),
                              NetworkRequest.class))
                  .toList());
      assertThat(ours.secrets()).containsExactlyInAnyOrderElementsOf(payloads(swarm, "secrets"));
      assertThat(ours.configs()).containsExactlyInAnyOrderElementsOf(payloads(swarm, "configs"));
    }
  }

  /** A swarm without services, in which the objects that they refer to exist. */
  private static JsonServer swarmFor(StackSpec stack) throws IOException {
    JsonServer swarm = new JsonServer();
    swarm.answer("/info", "{'Swarm': {'ControlAvailable': true}}");
    swarm.answer("/services", "[]");
    swarm.answer("/networks", "[]");
    JsonNode all = SpecJson.tree(stack);
    all.findValuesAsText("Target")
        .forEach(name -> swarm.answer("/networks/" + name, "{'Scope': 'swarm'}"));
    Map.of("/secrets", "SecretName", "/configs", "ConfigName")
        .forEach(
            (path, field) -> {
              swarm.answer(
                  path,
                  all.findValuesAsText(field).stream()
                      .map("{'ID': 'id', 'Spec': {'Name': '%s'}}"::formatted)
                      .toList()
                      .toString());
              all.findValuesAsText("Name")
                  .forEach(name -> swarm.answer(path + "/" + name, "{'ID': 'id'}"));
            });
    return swarm;
  }

  /** Leaves out ids, and fills in what a swarm would. */
  private static ServiceSpec comparable(JsonNode spec) {
    Stream.of("SecretID", "ConfigID")
        .forEach(
            id -> spec.findParents(id).forEach(reference -> ((ObjectNode) reference).remove(id)));
    for (JsonNode port : spec.at("/EndpointSpec/Ports")) {
      ((ObjectNode) port)
          .put("Protocol", port.path("Protocol").asText("tcp"))
          .put("PublishMode", port.path("PublishMode").asText("ingress"));
    }
    return SpecJson.read(spec, ServiceSpec.class);
  }

  private static List<StackPayload> payloads(JsonServer swarm, String kind) {
    assertThat(swarm.requests("/" + kind + "//update")).isEmpty();
    return sent(swarm, "/" + kind + "/id/update")
        .map(
            json ->
                new StackPayload(
                    SpecJson.read(json, PayloadSpec.class), json.path("Data").asText()))
        .toList();
  }

  private static Stream<ObjectNode> sent(JsonServer swarm, String path) {
    return swarm.requests(path).stream()
        .map(request -> request.substring(path.length()).getBytes(ISO_8859_1))
        .map(body -> (ObjectNode) LocalDaemon.json(new String(body, UTF_8)));
  }

  private static String run(Workstation user, String tool, List<String> arguments) {
    ProcessBuilder command = new ProcessBuilder(ComposeTools.directory().resolve(tool).toString());
    command.command().addAll(arguments);
    command.environment().clear();
    command.environment().putAll(user.variables);
    return Ran.of(command).orThrow();
  }
}
