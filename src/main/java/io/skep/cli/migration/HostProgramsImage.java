package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Lets a temporary container run the host's own {@code sleep} and {@code cat}, so that a migration
 * needs no registry: provides an empty image, and read-only mounts of the host's programs.
 */
record HostProgramsImage(ApiClient engine) {
  /** Marks the empty image, and by inheritance its containers. */
  static final String LABEL = "io.skep.migration";

  private static final String EMPTY_TAR = "\0".repeat(1024);

  /** Returns the image's ID, creating it if needed. Docker Swarm does not try to pull an ID. */
  String image() {
    return imageIds()
        .findFirst()
        .orElseGet(
            () ->
                engine
                    .call(
                        Method.POST,
                        "/images/create?fromSrc=-&changes="
                            + UrlText.encode("LABEL " + LABEL + "=1"),
                        EMPTY_TAR)
                    .path("status")
                    .asText());
  }

  static ArrayNode mounts() {
    ArrayNode mounts = PlainJson.MAPPER.createArrayNode();
    Stream.of("/bin", "/lib", "/lib64", "/usr")
        .filter(path -> Files.exists(Path.of(path)))
        .forEach(
            path ->
                mounts
                    .addObject()
                    .put("Type", "bind")
                    .put("Source", path)
                    .put("Target", path)
                    .put("ReadOnly", true));
    return mounts;
  }

  /** Removes the image and its containers, including leftovers of an interrupted command. */
  void remove() {
    for (JsonNode container : engine.get("/containers/json?all=1&filters=" + labelFilter())) {
      engine.call(Method.DELETE, "/containers/" + container.path("Id").asText() + "?force=1", "");
    }
    imageIds().forEach(id -> engine.call(Method.DELETE, "/images/" + id, ""));
  }

  private Stream<String> imageIds() {
    return engine
        .get("/images/json?all=1&filters=" + labelFilter())
        .valueStream()
        .map(image -> image.path("Id").asText());
  }

  private static String labelFilter() {
    return UrlText.encode("{\"label\":[\"" + LABEL + "\"]}");
  }
}
