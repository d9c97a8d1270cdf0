package io.skep.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.api.http.Json;
import io.skep.api.service.ServiceStatus;
import io.skep.audit.history.EventJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The OpenAPI document of the API.
 *
 * <p>Its operations are written in YAML files next to this class, one for each subject. The schemas
 * of events and specs are derived from their records. For those, the files have only descriptions:
 * schemas without a {@code type}.
 */
public final class OpenApi {
  private static final List<String> SUBJECTS =
      List.of(
          "common",
          "services",
          "tasks",
          "run",
          "plans",
          "domains",
          "moves",
          "data",
          "canaries",
          "drains",
          "overview",
          "health",
          "output",
          "deployments",
          "networks",
          "volumes",
          "events",
          "event-types",
          "history",
          "what-if",
          "subscriptions",
          "proof",
          "operations",
          "access",
          "docker-services",
          "docker-swarm",
          "docker-payloads",
          "docker-networks",
          "docker-volumes",
          "docker-specs");

  /** The records that operations refer to, besides events. */
  private static final List<Class<?>> SPECS =
      List.of(
          ServiceSpec.class,
          ServiceStatus.class,
          NodeSpec.class,
          SwarmSpec.class,
          NetworkRequest.class,
          ClusterVolumeSpec.class,
          VolumeInfo.class);

  private static @Nullable ByteString cached;

  private OpenApi() {}

  public static synchronized ByteString document() {
    if (cached == null) {
      cached = Json.line(build());
    }
    return cached;
  }

  public static ObjectNode build() {
    YAMLMapper yaml = new YAMLMapper();
    ObjectNode document = Json.object();
    SUBJECTS.forEach(subject -> merge(document, read(yaml, subject + ".yaml"), ""));

    ObjectNode schemas = document.withObject("/components/schemas");
    RecordSchemas records = new RecordSchemas(EventJson.mapper());
    EventSchemas.addTo(schemas, records);
    SPECS.forEach(records::reference);
    merge(schemas, records.all(), "/components/schemas");

    CommonDefinitions.addTo(document);
    return document;
  }

  private static JsonNode read(YAMLMapper yaml, String file) {
    try (InputStream in = Objects.requireNonNull(OpenApi.class.getResourceAsStream(file), file)) {
      return yaml.readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(file, e);
    }
  }

  private static void merge(ObjectNode target, JsonNode source, String path) {
    for (Map.Entry<String, JsonNode> field : source.properties()) {
      String fieldPath = path + "/" + field.getKey();
      JsonNode existing = target.putIfAbsent(field.getKey(), field.getValue());
      if (existing instanceof ObjectNode object && field.getValue().isObject()) {
        merge(object, field.getValue(), fieldPath);
      } else if (existing != null) {
        throw new IllegalStateException(fieldPath + " is defined twice in the OpenAPI document");
      }
    }
  }
}
