package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes a zip file that describes a swarm. Copies only the listed fields, because users put
 * passwords into variables, arguments, labels and driver options, which Docker's errors repeat.
 */
final class SupportBundle {
  private static final Map<String, List<String>> FIELDS =
      Map.of(
          "nodes",
              List.of(
                  "ID",
                  "Spec/Role",
                  "Spec/Availability",
                  "Description/Hostname",
                  "Description/Platform",
                  "Description/Resources",
                  "Description/Engine/EngineVersion",
                  "Status",
                  "ManagerStatus"),
          "services",
              List.of(
                  "ID",
                  "Spec/Name",
                  "Spec/Mode",
                  "Spec/TaskTemplate/ContainerSpec/Image",
                  "Spec/TaskTemplate/Resources",
                  "Spec/UpdateConfig",
                  "Endpoint",
                  "UpdateStatus/State"),
          "tasks",
              List.of(
                  "ID",
                  "ServiceID",
                  "NodeID",
                  "Slot",
                  "DesiredState",
                  "Status/State",
                  "Status/Timestamp",
                  "Status/ContainerStatus"),
          "networks", List.of("Id", "Name", "Driver", "Scope", "IPAM/Config"));

  private SupportBundle() {}

  /** Writes the file. An entry whose request fails contains the error instead. */
  static void write(Path file, ApiClient api, JsonNode report) {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      add(zip, "doctor.json", report::toPrettyString);
      add(zip, "version.json", () -> api.get("/version").toPrettyString());
      add(zip, "upgrade.json", () -> api.get("/skep/v1/upgrade").toPrettyString());
      add(zip, "metrics.txt", () -> metrics(api));
      for (Map.Entry<String, List<String>> kind : FIELDS.entrySet()) {
        add(
            zip,
            kind.getKey() + ".json",
            () -> select(api.get("/" + kind.getKey()), kind.getValue()));
      }
    } catch (IOException e) {
      throw new CommandFailed("--bundle: " + e);
    }
  }

  private static String metrics(ApiClient api) {
    try (Response response = api.open("/skep/v1/metrics")) {
      return new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new CommandFailed(e.toString());
    }
  }

  private static String select(JsonNode objects, List<String> fields) {
    ArrayNode all = PlainJson.MAPPER.createArrayNode();
    for (JsonNode object : objects) {
      ObjectNode copy = all.addObject();
      fields.forEach(field -> copy.set(field, object.at("/" + field)));
    }
    return all.toPrettyString();
  }

  private static void add(ZipOutputStream zip, String name, Supplier<String> content)
      throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    try {
      zip.write(content.get().getBytes(StandardCharsets.UTF_8));
    } catch (CommandFailed e) {
      zip.write(
          PlainJson.MAPPER.writeValueAsBytes(
              Map.of("unavailable", String.valueOf(e.getMessage()))));
    }
  }
}
