package io.skep.api.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tools that others have written accept the document, and make a client of it that works. */
@Tag("integration")
final class GeneratedClientTest {
  private static final Path SOURCE = Path.of("src/test/resources/client");
  private static final Path BUILD = Path.of("target/client");

  @TempDir Path folder;

  @BeforeAll
  static void install() throws IOException {
    assumeTrue(Ran.isOnPath("npm"), "npm is not installed");
    Files.createDirectories(BUILD);
    try (Stream<Path> files = Files.list(SOURCE)) {
      for (Path file : files.toList()) {
        Files.copy(file, BUILD.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    run(
        Map.of(),
        "npm install --engine-strict --prefer-offline --no-audit --no-fund --ignore-scripts");
  }

  @Test
  void theDocumentPassesRedoclysRules() throws IOException {
    Files.write(BUILD.resolve("linted.json"), OpenApi.document().toArray());
    assertThat(run(Map.of(), "node lint.mjs linted.json")).isEmpty();
  }

  @Test
  void aGeneratedClientDoesADaysWork() throws IOException {
    String address = "127.0.0.1:" + FreePorts.next();
    try (LocalDaemon manager =
        new LocalDaemon(folder.resolve("data"), "skep.tls.listen = \"" + address + "\"")) {
      Files.writeString(
          BUILD.resolve("openapi.json"),
          manager.skep("api", "GET", "/skep/v1/openapi.json").orThrow());
      run(Map.of(), "node node_modules/.bin/openapi-typescript openapi.json -o schema.d.ts");
      run(Map.of(), "node node_modules/.bin/tsc");

      manager.init();
      manager.post("/skep/v1/access/enable", "{}");
      manager.post("/skep/v1/access/grants", "{'subject':'alice','roles':['admin']}");
      JsonNode issued =
          manager.post("/skep/v1/access/credentials", "{'subject':'alice','ttlSeconds':3600}");
      Path ca = Files.writeString(folder.resolve("ca.pem"), issued.path("ca").asText());
      Map<String, String> environment =
          Map.of(
              "SKEP_URL", "https://" + address,
              "SKEP_TOKEN", issued.path("token").asText(),
              "NODE_EXTRA_CA_CERTS", ca.toString());

      assertThat(run(environment, "node day.ts").lines()).endsWith("removeWithApproval");
    }
  }

  private static String run(Map<String, String> environment, String command) {
    ProcessBuilder prepared = new ProcessBuilder(List.of(command.split(" ")));
    prepared.directory(BUILD.toFile()).environment().putAll(environment);
    return Ran.of(prepared).orThrow();
  }
}
