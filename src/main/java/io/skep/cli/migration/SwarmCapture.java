package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.ca.SwarmIdentity;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.migration.SavedSwarm.SecretValue;
import io.skep.migration.Inventory;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.validation.PayloadSpecs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Captures a Docker Swarm on a manager for a migration; holds the options for reading secrets. */
final class SwarmCapture {
  @Option(
      names = "--read-secrets",
      description = "read the values of the secrets, by a service that runs for a few seconds")
  boolean readsSecrets;

  @Option(
      names = "--secrets",
      paramLabel = "DIR",
      description =
          "take values of secrets from the files in this directory that are named like them")
  @Nullable Path secretFiles;

  /**
   * Returns the swarm's current state. Reuses the secret values and the identity (CA and join
   * tokens) of a previous capture, because other hosts may already be waiting with those tokens.
   */
  SavedSwarm read(MigratingHost host, Optional<SavedSwarm> previous) throws IOException {
    JsonNode membership = host.dockerSwarm().info();
    if (!membership.path("ControlAvailable").asBoolean()) {
      throw new CommandFailed(
          "this host's engine is %s (expected: a manager of Docker Swarm)"
              .formatted(host.dockerSwarm().isInSwarm() ? "no active manager" : "in no swarm"));
    }
    ApiClient engine = host.engine();
    ObjectNode settings = engine.get("/swarm").deepCopy();
    settings.remove("JoinTokens");
    String id = settings.path("ID").asText();
    Optional<SavedSwarm> sameSwarm = previous.filter(it -> it.id().equals(id));
    Inventory inventory = SwarmReader.importSource(engine);
    Inventory.Node self = inventory.node(membership.path("NodeID").asText()).orElseThrow();
    return new SavedSwarm(
        settings,
        self.id(),
        inventory,
        secrets(host, self, sameSwarm.map(SavedSwarm::secrets).orElse(Map.of())),
        sharedPaths(),
        sameSwarm
            .map(SavedSwarm::identity)
            .filter(JsonNode::isObject)
            .orElseGet(
                () ->
                    PlainJson.MAPPER.valueToTree(
                        SwarmIdentity.create(id, Instant.now(), new SecureRandom()))),
        Map.of());
  }

  private Map<String, SecretValue> secrets(
      MigratingHost host, Inventory.Node self, Map<String, SecretValue> previous) {
    Map<String, String> ids = new TreeMap<>();
    Map<String, String> toRead = new TreeMap<>();
    for (JsonNode secret : host.engine().get("/secrets")) {
      JsonNode spec = secret.path("Spec");
      ids.put(spec.path("Name").asText(), secret.path("ID").asText());
      // Not readable: a templated secret (a task sees only its expansion), or one with a driver.
      if (spec.at("/Templating/Name").asText().isEmpty()
          && spec.at("/Driver/Name").asText().isEmpty()) {
        toRead.put(spec.path("Name").asText(), secret.path("ID").asText());
      }
    }
    Map<String, SecretValue> values = new TreeMap<>(previous);
    values.entrySet().removeIf(each -> !each.getValue().id().equals(ids.get(each.getKey())));
    Map<String, String> newValues =
        new TreeMap<>(SecretReader.fromFiles(secretFiles, ids.keySet()));
    newValues.forEach(
        (name, data) -> {
          int size = Base64.getDecoder().decode(data).length;
          if (size == 0 || size >= PayloadSpecs.SECRET_LIMIT_BYTES) {
            throw new CommandFailed(
                "--secrets: the file %s is %s (expected: 1 to %d bytes)"
                    .formatted(
                        name,
                        size == 0 ? "empty" : "too large",
                        PayloadSpecs.SECRET_LIMIT_BYTES - 1));
          }
        });
    toRead.keySet().removeIf(name -> values.containsKey(name) || newValues.containsKey(name));
    String question = "Read the values of " + toRead.size() + " secrets by a short-lived service?";
    if (!toRead.isEmpty() && (readsSecrets || Consent.agrees(host.progress().out(), question))) {
      if (!self.availability().equals("active")) {
        throw new CommandFailed(
            "this manager's availability is %s, so it cannot read the secrets (expected: active, or --secrets DIR)"
                .formatted(self.availability()));
      }
      newValues.putAll(new SecretReader(host.engine(), self.id(), host.progress()).read(toRead));
    }
    newValues.forEach(
        (name, data) -> values.put(name, new SecretValue(String.valueOf(ids.get(name)), data)));
    return values;
  }

  /** Returns the mount points of file systems that all hosts are assumed to share. */
  private static List<String> sharedPaths() throws IOException {
    return new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.split(" ", -1))
        .filter(mount -> LocalVolumes.isSharedFileSystem(mount[2]))
        .map(mount -> mount[1].replace("\\040", " "))
        .toList();
  }
}
