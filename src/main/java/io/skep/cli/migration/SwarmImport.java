package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.ImportPlan;
import io.skep.migration.ImportStep;
import io.skep.migration.ImportStep.CreateConfig;
import io.skep.migration.ImportStep.CreateNetwork;
import io.skep.migration.ImportStep.CreateSecret;
import io.skep.migration.ImportStep.CreateService;
import io.skep.migration.ImportStep.LabelNode;
import io.skep.migration.Inventory;
import io.skep.model.UrlText;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls for an {@link ImportPlan}.
 *
 * @param secrets a folder with the content of secrets
 */
record SwarmImport(ApiClient source, ApiClient target, @Nullable Path secrets) {
  /**
   * Returns a row for each step of the plan.
   *
   * @param named the services to copy; empty for the usual ones
   * @param detached the cluster volumes that the user knows to be attached to no node
   * @param forReal whether to carry the steps out
   */
  ArrayNode run(Set<String> named, Set<String> detached, boolean forReal) {
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (ImportStep step : plan(named, detached)) {
      ObjectNode row =
          rows.addObject()
              .put("action", step.action().name().toLowerCase(Locale.ROOT))
              .put("kind", step.kind().toString())
              .put("name", step.name())
              .put("note", note(step));
      try {
        if (forReal && step.work() != null) {
          carryOut(step.work());
        }
      } catch (CommandFailed e) {
        row.put("action", "failed").put("note", e.getMessage());
      }
    }
    return rows;
  }

  private List<ImportStep> plan(Set<String> named, Set<String> detached) {
    Inventory old = SwarmReader.inventory(source, true);
    for (String name : named) {
      if (!old.services().containsKey(name)) {
        throw new CommandFailed(
            "--service: " + name + " (expected: one of " + old.services().keySet() + ")");
      }
    }
    for (String name : detached) {
      if (!old.volumes().containsKey(name)) {
        throw new CommandFailed(
            "--detached: " + name + " (expected: one of " + old.volumes().keySet() + ")");
      }
    }
    Set<String> supplied =
        old.secrets().keySet().stream()
            .filter(name -> file(name).isPresent())
            .collect(Collectors.toSet());
    Inventory present = SwarmReader.inventory(target, !old.volumes().isEmpty());
    return new ImportPlan(old, present, supplied, named, detached).steps();
  }

  private static String note(ImportStep step) {
    return step.work() instanceof LabelNode node
        ? ApiClient.JSON.valueToTree(node.labels()).toString()
        : step.note();
  }

  private void carryOut(ImportStep.Work work) {
    switch (work) {
      case LabelNode node -> label(node);
      case CreateNetwork network ->
          target.post("/networks/create", SpecJson.tree(NetworkRequest.of(network.spec())));
      case CreateSecret(PayloadSpec spec) when spec.hasDriver() ->
          target.post("/secrets/create", json(spec));
      case CreateSecret(PayloadSpec spec) ->
          target.post(
              "/secrets/create", json(spec).put("Data", content(String.valueOf(spec.name()))));
      case CreateConfig(Inventory.Config config) ->
          target.post("/configs/create", json(config.spec()).put("Data", config.data()));
      case ImportStep.CreateVolume(VolumeSpec spec) ->
          target.post("/volumes/create", SpecJson.tree(spec));
      case CreateService(ServiceSpec spec) ->
          target.post(
              "/services/create",
              SpecJson.tree(
                  spec.withPayloadIds(
                      (old, name) -> id("/secrets/", name), (old, name) -> id("/configs/", name))));
    }
  }

  private void label(LabelNode node) {
    String path = "/nodes/" + node.id();
    JsonNode now = target.get(path);
    ObjectNode labels = now.withObject("/Spec/Labels");
    node.labels().forEach((key, value) -> labels.putIfAbsent(key, labels.textNode(value)));
    target.post(path + "/update?version=" + now.at("/Version/Index"), now.path("Spec"));
  }

  private String id(String objects, String name) {
    return target.get(objects + UrlText.encode(name)).path("ID").asText();
  }

  private static ObjectNode json(PayloadSpec spec) {
    return (ObjectNode) SpecJson.tree(spec);
  }

  private Optional<Path> file(String secret) {
    return Optional.ofNullable(secrets)
        .filter(folder -> !secret.contains("/"))
        .map(folder -> folder.resolve(secret))
        .filter(Files::isRegularFile);
  }

  private byte[] content(String secret) {
    try {
      return Files.readAllBytes(
          file(secret).orElseThrow(() -> new CommandFailed("its file is gone")));
    } catch (IOException e) {
      throw new CommandFailed(e.toString());
    }
  }
}
