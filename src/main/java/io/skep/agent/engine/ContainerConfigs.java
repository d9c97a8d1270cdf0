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

  /** Returns the container's name, labels and program, for detecting conflicting volume writers. */
  public static VolumeWriter writer(String name, JsonNode config) {
    Map<String, String> labels = new TreeMap<>();
    config
        .path("Labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    // A later task may reuse a container, so its labels may name an earlier task.
    return new VolumeWriter(name, TaskLabels.withCurrentTask(name, labels), program(config, ""));
  }

  /** {@code imageId} is empty if unknown. */
  public static Program program(JsonNode config, String imageId) {
    return new Program(
        config.path("Image").asText(),
        imageId,
        stringList(config.path("Entrypoint")),
        stringList(config.path("Cmd")));
  }

  /** Reads a list of strings, for which the API also accepts a single string. */
  private static List<String> stringList(JsonNode value) {
    return value.isTextual()
        ? List.of(value.asText())
        : value.valueStream().map(JsonNode::asText).toList();
  }
}
