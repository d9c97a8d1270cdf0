package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.model.socket.SocketPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replaces the sources of a container's mounts of the Docker socket, and restores the originals in
 * responses. Otherwise, tools that compare a container with their own spec would recreate it
 * forever, and tools that copy a container would pass on a socket with another client's rights.
 */
final class SocketSources {
  /** The prefix of the labels that store the original source of each mount target. */
  static final String SOURCE_LABEL_PREFIX = "io.skep.passed.source";

  private SocketSources() {}

  static List<String> bindSources(JsonNode request) {
    List<String> sources = new ArrayList<>();
    mapSources(
        request.path("HostConfig"),
        (source, target) -> {
          sources.add(source);
          return source;
        });
    return sources;
  }

  /** Replaces the matching sources in a create request, and returns the request's labels. */
  static ObjectNode replace(
      ObjectNode request, Predicate<String> matches, Supplier<String> replacement) {
    ObjectNode labels =
        request.get("Labels") instanceof ObjectNode existing
            ? existing
            : request.putObject("Labels");
    mapSources(
        request.path("HostConfig"),
        (source, target) -> {
          if (!matches.test(source)) {
            return source;
          }
          labels.put(label(target), source);
          return replacement.get();
        });
    return labels;
  }

  /**
   * Restores the original sources in an inspected or listed container, and hides Skep's labels.
   * Only mounts of the Docker socket change, so that a forged label cannot hide any other mount.
   */
  static void restoreSources(JsonNode container, Predicate<String> isSocket) {
    JsonNode labelsNode =
        container.has("Config") ? container.at("/Config/Labels") : container.path("Labels");
    ObjectNode labels = labelsNode instanceof ObjectNode existing ? existing : Json.object();
    BinaryOperator<String> originalSource =
        (source, target) -> {
          String stored = labels.path(label(target)).asText();
          return isSocket.test(stored) && isSocket.test(source) ? stored : source;
        };
    mapSources(container.path("HostConfig"), originalSource);
    mapSources(
        container.path("Mounts"),
        "Destination",
        (source, target) -> {
          String original = originalSource.apply(source, target);
          return original.equals(source) ? source : SocketPaths.clean(original);
        });
    labels.remove(List.of(SocketOwner.CREATOR_LABEL, SocketOwner.CREDENTIAL_LABEL));
    labels.properties().removeIf(label -> label.getKey().startsWith(SOURCE_LABEL_PREFIX));
  }

  private static String label(String target) {
    return SOURCE_LABEL_PREFIX + SocketPaths.clean(target);
  }

  /** Sets each bind mount's source to the function's result for its source and target. */
  private static void mapSources(JsonNode hostConfig, BinaryOperator<String> source) {
    if (hostConfig.path("Binds") instanceof ArrayNode binds) {
      for (int index = 0; index < binds.size(); index++) {
        String[] parts = binds.get(index).asText().split(":", 3);
        if (parts.length > 1) {
          parts[0] = source.apply(parts[0], parts[1]);
          binds.set(index, String.join(":", parts));
        }
      }
    }
    mapSources(hostConfig.path("Mounts"), "Target", source);
  }

  private static void mapSources(JsonNode mounts, String target, BinaryOperator<String> source) {
    for (JsonNode each : mounts) {
      if (each instanceof ObjectNode mount
          && mount.path("Type").asText().equals("bind")
          && mount.path("Source").isTextual()) {
        mount.put(
            "Source", source.apply(mount.path("Source").asText(), mount.path(target).asText()));
      }
    }
  }
}
