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
 * Replaces the sources of a container's socket mounts, and restores the original sources in
 * responses. Otherwise, tools that compare a container with their own spec would recreate it
 * forever, and tools that copy a container would pass on another client's socket.
 */
final class SocketSources {
  /** The prefix of the labels that store the original source of each mount target. */
  static final String WRITTEN = "io.skep.passed.source";

  private SocketSources() {}

  /** Returns the sources of the bind mounts in a request to create a container. */
  static List<String> of(JsonNode request) {
    List<String> sources = new ArrayList<>();
    change(
        request.path("HostConfig"),
        (source, target) -> {
          sources.add(source);
          return source;
        });
    return sources;
  }

  /** Replaces the matching sources in a create request, and returns the request's labels. */
  static ObjectNode replace(ObjectNode request, Predicate<String> which, Supplier<String> by) {
    ObjectNode labels =
        request.get("Labels") instanceof ObjectNode some ? some : request.putObject("Labels");
    change(
        request.path("HostConfig"),
        (source, target) -> {
          if (!which.test(source)) {
            return source;
          }
          labels.put(label(target), source);
          return by.get();
        });
    return labels;
  }

  /**
   * Restores the original sources in an inspected or listed container, and hides Skep's labels.
   *
   * @param isSocket matches Docker's socket; only such mounts change, so no label can hide others
   */
  static void showAsWritten(JsonNode container, Predicate<String> isSocket) {
    JsonNode found =
        container.has("Config") ? container.at("/Config/Labels") : container.path("Labels");
    ObjectNode labels = found instanceof ObjectNode some ? some : Json.object();
    BinaryOperator<String> written =
        (source, target) -> {
          String given = labels.path(label(target)).asText();
          return isSocket.test(given) && isSocket.test(source) ? given : source;
        };
    change(container.path("HostConfig"), written);
    change(
        container.path("Mounts"),
        "Destination",
        (source, target) -> {
          String shown = written.apply(source, target);
          return shown.equals(source) ? source : SocketPaths.clean(shown);
        });
    labels.remove(List.of(Holder.CREATOR, Holder.CREDENTIAL));
    labels.properties().removeIf(label -> label.getKey().startsWith(WRITTEN));
  }

  private static String label(String target) {
    return WRITTEN + SocketPaths.clean(target);
  }

  /** Sets each bind mount's source to the function's result for its source and target. */
  private static void change(JsonNode host, BinaryOperator<String> source) {
    if (host.path("Binds") instanceof ArrayNode binds) {
      for (int index = 0; index < binds.size(); index++) {
        String[] parts = binds.get(index).asText().split(":", 3);
        if (parts.length > 1) {
          parts[0] = source.apply(parts[0], parts[1]);
          binds.set(index, String.join(":", parts));
        }
      }
    }
    change(host.path("Mounts"), "Target", source);
  }

  private static void change(JsonNode mounts, String target, BinaryOperator<String> source) {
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
