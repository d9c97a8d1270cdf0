package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.compose.KnownDifference;
import io.skep.model.spec.ComposeLabels;
import io.skep.testbed.ComposeSchema;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs projects with every key under Docker Compose and then under Skep, on one host, and compares
 * the whole of {@code docker inspect}. Only what {@link KnownDifference} lists may differ. {@code
 * KnownDifferenceTest} ensures that the projects have every key.
 */
@EngineTest
@Tag("exhaustive")
final class InspectLikeComposeTest {
  private static final Path PROJECTS = Path.of("src/test/resources/compose/all-keys");

  /** The build of conda-forge does not know its version, for which Compose asks. */
  private static final String BUILDX =
      """
      mkdir -p "$DOCKER_CONFIG/cli-plugins" && cd "$DOCKER_CONFIG/cli-plugins"
      cat >docker-buildx <<END
      #!/bin/sh
      [ "\\$1" != docker-cli-plugin-metadata ] || exec echo '{"SchemaVersion":"0.1.0","Vendor":"Docker Inc.","Version":"v0.30.0"}'
      exec $(command -v docker-buildx) "\\$@"
      END
      chmod +x docker-buildx
      """;

  private final Set<String> seenFields = new TreeSet<>();
  private final List<String> unknown = new ArrayList<>();
  private final List<String> report = new ArrayList<>();
  private ComposeSchema schema;
  private EngineHost host;
  private SkepDaemon daemon;

  /** A container, network or volume, with the section and the key that declare it. */
  private record Declared(String section, String key, String number) {}

  @Test
  void onlyWhatIsListedDiffers() throws IOException {
    schema = ComposeSchema.installed();
    try (EngineHost started = EngineHost.start("keys");
        SkepDaemon skep = SkepDaemon.start(started)) {
      host = started;
      daemon = skep;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Ran.of(List.of("cp", "-r", PROJECTS + "/.", host.folder().toString())).orThrow();
      boolean isRecent =
          host.docker().ok("version", "-f", "{{.Server.APIVersion}}").compareTo("1.48") >= 0;
      run(
          "usual",
          """
          docker network create --subnet 172.31.9.0/24 outer
          docker network create outer-2
          docker volume create outer
          docker volume create outer-2
          """);
      compare("usual", "");
      assertThat(daemon.docker().ok("exec", "usual_confined.1", "ip", "route"))
          .as(KnownDifference.DEFAULT_ROUTE.text())
          .containsPattern("default via .* dev eth(1|gw0)");
      if (isRecent) {
        run("recent", BUILDX);
        compare("recent", "--build");
        aRebuiltImageReplacesTheTaskThatMountsIt();
      }

      Files.write(Path.of("target/inspect-differences.txt"), report);
      assertThat(unknown).as("differences that KnownDifference does not list").isEmpty();
      if (isRecent) {
        assertThat(Stream.of(KnownDifference.values()).flatMap(each -> each.fields().stream()))
            .filteredOn(field -> !seenFields.contains(field))
            .as("listed fields that do not differ")
            .isEmpty();
      }
    }
  }

  private void aRebuiltImageReplacesTheTaskThatMountsIt() {
    assertThat(run("recent", "skep deploy --resolve-image=never recent"))
        .contains("needs no change");
    run("recent", "RELEASE=2 skep deploy --resolve-image=never --build recent");
    assertThat(daemon.docker().ok("exec", "recent_mounting.1", "cat", "/image/release"))
        .isEqualTo("2");
  }

  private void compare(String project, String options) throws IOException {
    run(project, "docker-compose up --detach --wait " + options);
    JsonNode file = new YAMLMapper().readTree(run(project, "docker-compose config"));
    Map<Declared, Set<String>> compose = inspect(file, host.docker());
    run(project, "docker-compose down --volumes --timeout 0 && rm -rf missing");
    run(project, "skep deploy --resolve-image=never " + options + " " + project);
    Map<Declared, Set<String>> skep = inspect(file, daemon.docker());
    assertThat(skep.keySet()).containsExactlyInAnyOrderElementsOf(compose.keySet());

    compose.forEach(
        (object, facts) -> {
          Set<String> keys = keysOf(file, object);
          judge(project, object, keys, "only Compose", facts, skep.get(object));
          judge(project, object, keys, "only Skep", skep.get(object), facts);
        });
  }

  /** Returns the keys of an object's declaration, and for a volume also those of its mounts. */
  private Set<String> keysOf(JsonNode file, Declared object) {
    Set<String> keys =
        schema.keysIn(file.path(object.section()).path(object.key()), object.section() + ".");
    if (object.section().equals("volumes")) {
      file.path("services")
          .valueStream()
          .flatMap(service -> service.path("volumes").valueStream())
          .filter(mount -> mount.path("source").asText().equals(object.key()))
          .forEach(mount -> keys.addAll(schema.keysIn(mount, "services.volumes.")));
    }
    return keys;
  }

  private void judge(
      String project,
      Declared object,
      Set<String> keys,
      String side,
      Set<String> facts,
      Set<String> others) {
    for (String fact : facts) {
      if (!others.contains(fact)) {
        List<String> fields =
            Stream.of(KnownDifference.values())
                .filter(each -> each.keys().isEmpty() || !Collections.disjoint(each.keys(), keys))
                .flatMap(each -> each.fields().stream())
                .filter(field -> matches(field, fact))
                .toList();
        String line = "%s/%s: %s: %s".formatted(project, object.key(), side, fact);
        seenFields.addAll(fields);
        report.add(line + "  " + fields);
        if (fields.isEmpty()) {
          unknown.add(line);
        }
      }
    }
  }

  private static boolean matches(String field, String fact) {
    String pattern = Pattern.quote(field.contains("=") ? field : field + "=*");
    return fact.matches("(?s)" + pattern.replace("*", "\\E.*\\Q"));
  }

  /** Returns the facts of the project's objects. Those of a container come from the engine. */
  private Map<Declared, Set<String>> inspect(JsonNode file, DockerCli tool) throws IOException {
    String project = file.path("name").asText();
    Map<Declared, Set<String>> facts = new HashMap<>();
    List<String> command = new ArrayList<>(List.of("inspect"));
    command.addAll(
        host.docker().lines("ps", "-q", "-f", "label=" + ComposeLabels.PROJECT + "=" + project));
    JsonNode containers = json(host.docker(), command.toArray(String[]::new));
    Map<String, String> names = new TreeMap<>();
    containers.forEach(
        each -> names.put(each.path("Id").asText(), label(each, ComposeLabels.SERVICE)));
    for (JsonNode each : containers) {
      facts.put(
          new Declared(
              "services",
              label(each, ComposeLabels.SERVICE),
              label(each, ComposeLabels.CONTAINER_NUMBER)),
          InspectFacts.of("container", each, names));
    }
    for (String kind : List.of("network", "volume")) {
      for (Map.Entry<String, JsonNode> each : file.path(kind + "s").properties()) {
        JsonNode inspected = json(tool, kind, "inspect", each.getValue().path("name").asText());
        facts.put(
            new Declared(kind + "s", each.getKey(), ""),
            InspectFacts.of(kind, inspected.path(0), names));
      }
    }
    return facts;
  }

  private static String label(JsonNode container, String key) {
    return container.at("/Config/Labels").path(key).asText();
  }

  private static JsonNode json(DockerCli docker, String... arguments) throws IOException {
    return new ObjectMapper().readTree(docker.ok(arguments));
  }

  /** Runs a script on the host, in the folder of a project. */
  private String run(String project, String script) {
    ProcessBuilder shell =
        host.inside(List.of("sh", "-ec", "cd " + host.folder().resolve(project) + "\n" + script));
    Map<String, String> variables = shell.environment();
    variables.keySet().removeIf(name -> name.matches("(DOCKER|COMPOSE)_.*"));
    variables.put("PATH", Path.of("").toAbsolutePath() + ":" + ComposeTools.path());
    variables.put("DOCKER_HOST", host.engineUri().toString());
    variables.put("DOCKER_CONFIG", host.folder() + "/.docker");
    variables.put("SKEP_HOST", daemon.uri().toString());
    variables.put("SKEP_NO_BUILD", "1");
    variables.put("CGROUP", "/" + host.folder().getFileName() + "/own");
    variables.put("RELEASE", "1");
    return Ran.of(shell).orThrow();
  }
}
