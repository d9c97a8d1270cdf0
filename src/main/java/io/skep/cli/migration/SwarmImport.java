package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.FoundData;
import io.skep.migration.ImportPlan;
import io.skep.migration.ImportScope;
import io.skep.migration.ImportStep;
import io.skep.migration.ImportStep.CreateConfig;
import io.skep.migration.ImportStep.CreateNetwork;
import io.skep.migration.ImportStep.CreateSecret;
import io.skep.migration.ImportStep.CreateService;
import io.skep.migration.ImportStep.LabelNode;
import io.skep.migration.Inventory;
import io.skep.model.UrlText;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.json.PlainJson;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Copies the objects of a Docker Swarm into Skep, by making the API calls of an import plan. */
record SwarmImport(
    Inventory source,
    Map<String, String> base64Secrets,
    ImportScope scope,
    ApiClient target,
    Map<String, String> registryAuthByImage) {

  /** Returns a row for each step of the plan; executes the steps only if {@code apply}. */
  ArrayNode run(boolean apply) {
    return run(_ -> apply);
  }

  /** Returns a row for each step of the plan, and executes only the selected steps. */
  ArrayNode run(Predicate<ImportStep> selected) {
    ImportPlan plan =
        new ImportPlan(
            source, SwarmReader.importTarget(target, source), base64Secrets.keySet(), scope);
    ArrayNode rows = PlainJson.MAPPER.createArrayNode();
    for (ImportStep step : plan.steps(findData(plan.dataToLocate()))) {
      ObjectNode row = addRow(rows, step);
      try {
        if (step.work() != null && selected.test(step)) {
          execute(step.work());
        }
      } catch (CommandFailed e) {
        row.put("action", "failed").put("note", e.getMessage());
      }
    }
    return rows;
  }

  static ObjectNode addRow(ArrayNode rows, ImportStep step) {
    return rows.addObject()
        .put("action", step.action().name().toLowerCase(Locale.ROOT))
        .put("kind", step.kind().toString())
        .put("name", step.name())
        .put(
            "note",
            step.work() instanceof LabelNode node
                ? PlainJson.MAPPER.valueToTree(node.labels()).toString()
                : step.note());
  }

  /** Asks which nodes have these volumes and host paths. If that fails, their tasks will wait. */
  private FoundData findData(List<String> volumesAndPaths) {
    if (volumesAndPaths.isEmpty()) {
      return FoundData.EMPTY;
    }
    try {
      List<String> batch = volumesAndPaths.stream().limit(InventoryQuery.MAX_ITEMS).toList();
      return SwarmReader.read(
          target.post(
              "/skep/v1/migration/find-data",
              PlainJson.MAPPER.valueToTree(Map.of("sources", batch))),
          FoundData.class);
    } catch (CommandFailed e) {
      return FoundData.EMPTY;
    }
  }

  private void execute(ImportStep.Work work) {
    switch (work) {
      case LabelNode node -> label(node);
      case ImportStep.LabelService(String id, String key, String value) ->
          SpecUpdates.update(
              target, "/services/" + id, spec -> spec.withObject("/Labels").put(key, value));
      case CreateNetwork network -> create(network.spec());
      case ImportStep.ReplaceIngress ingress -> {
        Optional.ofNullable(ingress.existing())
            .ifPresent(name -> target.call(Method.DELETE, "/networks/" + UrlText.encode(name), ""));
        Optional.ofNullable(ingress.spec()).ifPresent(this::create);
      }
      case CreateSecret(PayloadSpec spec) when spec.hasDriver() ->
          target.post("/secrets/create", json(spec));
      case CreateSecret(PayloadSpec spec) ->
          target.post("/secrets/create", json(spec).put("Data", base64Secrets.get(spec.name())));
      case CreateConfig(Inventory.Config config) ->
          target.post("/configs/create", json(config.spec()).put("Data", config.data()));
      case ImportStep.CreateVolume(VolumeSpec spec) ->
          target.post("/volumes/create", SpecJson.tree(spec));
      case CreateService(ServiceSpec spec) -> create(spec);
    }
  }

  private void create(NetworkSpec network) {
    target.post("/networks/create", SpecJson.tree(NetworkRequest.of(network)));
  }

  private void create(ServiceSpec service) {
    JsonNode body =
        SpecJson.tree(
            service.withPayloadIds(
                (old, name) -> lookUpId("/secrets/", name),
                (old, name) -> lookUpId("/configs/", name)));
    String login = registryAuthByImage.get(service.image());
    target
        .send(
            Method.POST,
            "/services/create",
            body.toString(),
            login == null ? Map.of() : Map.of("X-Registry-Auth", login))
        .close();
  }

  private void label(LabelNode node) {
    SpecUpdates.update(
        target,
        "/nodes/" + node.id(),
        spec -> {
          ObjectNode labels = spec.withObject("/Labels");
          node.labels().forEach((key, value) -> labels.putIfAbsent(key, labels.textNode(value)));
          Optional.ofNullable(node.availability()).ifPresent(it -> spec.put("Availability", it));
        });
  }

  private String lookUpId(String collectionPath, String name) {
    return target.get(collectionPath + UrlText.encode(name)).path("ID").asText();
  }

  private static ObjectNode json(PayloadSpec spec) {
    return (ObjectNode) SpecJson.tree(spec);
  }
}
