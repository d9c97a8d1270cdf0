package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.data.Program;
import io.skep.model.data.VolumeWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the {@code Config} of a container or an image in Docker's API. */
public final class ContainerConfigs {
  private ContainerConfigs() {}

  /** Returns the container with this name as a writer of volumes. */
  public static VolumeWriter writer(String name, JsonNode config) {
    Map<String, String> labels = new TreeMap<>();
    config
        .path("Labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    return new VolumeWriter(name, TaskLabels.current(name, labels), program(config, ""));
  }

  /** Returns the program, with the ID of its image if that is known. */
  public static Program program(JsonNode config, String imageId) {
    return new Program(
        config.path("Image").asText(),
        imageId,
        words(config.path("Entrypoint")),
        words(config.path("Cmd")));
  }

  /** The API takes a single string in place of a list. */
  private static List<String> words(JsonNode value) {
    return value.isTextual()
        ? List.of(value.asText())
        : value.valueStream().map(JsonNode::asText).toList();
  }
}
