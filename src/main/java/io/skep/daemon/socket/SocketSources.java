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
 * Replaces the sources of a plain container's socket mounts, and shows them as they were written.
 * Tools that compare a container with their own description of it would replace it for ever, and
 * those that copy one would pass on the socket of somebody else.
 */
final class SocketSources {
  /** The start of the labels that keep the written source for each target. */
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

  /** Replaces some sources in a request to create a container, and returns its labels. */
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
   * Converts a container, as inspected or as listed.
   *
   * @param isSocket says which sources are Docker's socket; no label can disguise any other mount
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

  /** Gives each bind mount the source that the function returns for its source and target. */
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
