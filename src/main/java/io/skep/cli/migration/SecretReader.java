package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.validation.PayloadSpecs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of Docker Swarm's secrets, which its API does not return. A temporary service on
 * this manager ({@code node} is its ID) mounts them, and they are read by {@code exec} so that they
 * reach no log. The service runs the host's own programs, so it needs no registry. {@code progress}
 * polls a function until the list of pending things that it returns is empty.
 */
record SecretReader(ApiClient engine, String node, Progress progress) {
  static final String SERVICE = "skep-secret-reader";

  /** Secrets per service. At their maximum size, more would not fit in one message to the node. */
  private static final int BATCH_SIZE = 50;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int FRAME_HEADER_BYTES = 8;

  /** Reads the files in the directory that are named after these secrets, as Base64. */
  static Map<String, String> fromFiles(@Nullable Path directory, Collection<String> names) {
    Map<String, String> values = new TreeMap<>();
    if (directory == null) {
      return values;
    }
    for (String name : names) {
      Path file = directory.resolve(name);
      if (!name.contains("/") && Files.isRegularFile(file)) {
        // Read one byte over the limit, so that an oversized secret is rejected, not truncated.
        try (InputStream in = Files.newInputStream(file)) {
          values.put(name, base64(in.readNBytes(PayloadSpecs.SECRET_LIMIT_BYTES + 1)));
        } catch (IOException e) {
          throw new CommandFailed("--secrets: " + e);
        }
      }
    }
    return values;
  }

  /** Returns the Base64 values by secret name, given the secret IDs by name. */
  Map<String, String> read(Map<String, String> ids) {
    Map<String, String> values = new TreeMap<>();
    for (List<String> names :
        ids.keySet().stream().gather(Gatherers.windowFixed(BATCH_SIZE)).toList()) {
      removeService();
      try {
        String container = startService(names, ids);
        names.forEach(name -> values.put(name, base64(cat(container, name, ids.get(name)))));
      } finally {
        removeService();
      }
    }
    return values;
  }

  /** Removes the service and its image, including leftovers of an interrupted command. */
  void removeService() {
    for (JsonNode service : engine.get("/services?filters=" + filter("name", SERVICE))) {
      if (service.at("/Spec/Labels").has(HostProgramsImage.LABEL)) {
        engine.call(Method.DELETE, "/services/" + service.path("ID").asText(), "");
      }
    }
    progress.awaitOrFail(
        TIMEOUT,
        () -> {
          new HostProgramsImage(engine).remove();
          return List.of();
        });
  }

  private String startService(List<String> names, Map<String, String> ids) {
    ObjectNode spec = PlainJson.MAPPER.createObjectNode().put("Name", SERVICE);
    spec.withObject("/Labels").put(HostProgramsImage.LABEL, "1");
    ObjectNode task = spec.withObject("/TaskTemplate");
    task.withObject("/RestartPolicy").put("Condition", "none");
    task.withObject("/LogDriver").put("Name", "none");
    task.withObject("/Placement").putArray("Constraints").add("node.id==" + node);
    ObjectNode container =
        task.withObject("/ContainerSpec")
            .put("Image", new HostProgramsImage(engine).image())
            .put("StopSignal", "KILL");
    container.putArray("Command").add("sleep").add("600");
    container.set("Mounts", HostProgramsImage.mounts());
    ArrayNode secrets = container.putArray("Secrets");
    for (String name : names) {
      ObjectNode secret =
          secrets.addObject().put("SecretID", ids.get(name)).put("SecretName", name);
      secret
          .putObject("File")
          .put("Name", ids.get(name))
          .put("UID", "0")
          .put("GID", "0")
          .put("Mode", 0400);
    }
    String id = engine.post("/services/create", spec).path("ID").asText();
    List<JsonNode> statuses = new ArrayList<>();
    Optional<String> _ =
        progress.await(
            TIMEOUT,
            () -> {
              statuses.addFirst(
                  engine.get("/tasks?filters=" + filter("service", id)).at("/0/Status"));
              return statuses.getFirst().path("State").asText().matches("running|failed|rejected")
                  ? List.of()
                  : List.of("the service that reads the secrets");
            });
    JsonNode status = statuses.isEmpty() ? PlainJson.MAPPER.missingNode() : statuses.getFirst();
    if (!status.path("State").asText().equals("running")) {
      throw new CommandFailed(
          "the service that reads the secrets does not run (%s); give --secrets DIR instead"
              .formatted(status.path("Err").asText(status.path("State").asText()).strip()));
    }
    return status.at("/ContainerStatus/ContainerID").asText();
  }

  private byte[] cat(String container, String name, @Nullable String id) {
    ObjectNode request = PlainJson.MAPPER.createObjectNode().put("AttachStdout", true);
    request.putArray("Cmd").add("cat").add("/run/secrets/" + id);
    String exec =
        "/exec/" + engine.post("/containers/" + container + "/exec", request).path("Id").asText();
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    try (Response response = engine.send(Method.POST, exec + "/start", "{}")) {
      InputStream frames = response.getBody();
      for (byte[] header = frames.readNBytes(FRAME_HEADER_BYTES);
          header.length == FRAME_HEADER_BYTES;
          header = frames.readNBytes(FRAME_HEADER_BYTES)) {
        // A frame header of Docker's stream format has the payload length at offset 4.
        value.write(frames.readNBytes(ByteBuffer.wrap(header).getInt(4)));
      }
    } catch (IOException e) {
      throw new CommandFailed("secret " + name + ": " + e);
    }
    progress.awaitOrFail(
        TIMEOUT,
        () -> engine.get(exec + "/json").path("Running").asBoolean() ? List.of("cat") : List.of());
    if (engine.get(exec + "/json").path("ExitCode").asInt(1) != 0 || value.size() == 0) {
      throw new CommandFailed("secret " + name + " cannot be read; give --secrets DIR instead");
    }
    return value.toByteArray();
  }

  private static String filter(String key, String value) {
    return UrlText.encode("{\"%s\":[\"%s\"]}".formatted(key, value));
  }

  private static String base64(byte[] value) {
    return Base64.getEncoder().encodeToString(value);
  }
}
