package io.skep.api.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.api.http.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** Extracts from request and response bodies the details that may go into the audit log. */
public final class AuditDetails {
  private AuditDetails() {}

  /** Parses JSON; returns a missing node if malformed, because the handler reports that error. */
  static JsonNode parse(ByteString body) {
    try {
      return body.isEmpty() ? MissingNode.getInstance() : Json.tree(body);
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }

  /** Finds a field as Docker Engine does: ignoring case, and the last duplicate wins. */
  static JsonNode field(JsonNode object, String name) {
    return object
        .propertyStream()
        .filter(each -> each.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .reduce(MissingNode.getInstance(), (earlier, later) -> later);
  }

  static List<String> texts(JsonNode list) {
    return list.isTextual()
        ? List.of(list.asText())
        : list.valueStream().map(JsonNode::asText).toList();
  }

  static Stream<String> detail(String label, JsonNode value) {
    String text = value.asText("");
    return text.isEmpty() ? Stream.empty() : Stream.of(label + " " + text);
  }

  private static Stream<String> privileged(JsonNode config) {
    return field(config, "Privileged").asBoolean() ? Stream.of("privileged") : Stream.empty();
  }

  /** Describes an exec. Lists the names of its environment variables, but not their values. */
  public static List<String> ofExec(JsonNode exec) {
    return Stream.of(
            detail("user", field(exec, "User")),
            privileged(exec),
            texts(field(exec, "Env")).stream().map(each -> "env " + each.split("=", 2)[0]))
        .flatMap(Function.identity())
        .toList();
  }

  /** Describes a new container by its image, privileged mode, bind mounts and volumes. */
  static List<String> ofContainer(JsonNode container) {
    JsonNode host = field(container, "HostConfig");
    Stream<String> sources =
        Stream.concat(
            texts(field(host, "Binds")).stream()
                .filter(bind -> bind.contains(":"))
                .map(bind -> bind.split(":", 2)[0]),
            field(host, "Mounts").valueStream().map(mount -> field(mount, "Source").asText("")));
    return Stream.of(
            detail("image", field(container, "Image")),
            privileged(host),
            sources
                .filter(source -> !source.isEmpty())
                .map(source -> (source.startsWith("/") ? "bind " : "volume ") + source))
        .flatMap(Function.identity())
        .toList();
  }

  /** Lists the objects that a prune has removed; {@code containerNames} maps IDs to names. */
  static List<String> ofPruned(JsonNode response, Map<String, String> containerNames) {
    return Stream.of(
            texts(response.path("VolumesDeleted")).stream(),
            texts(response.path("NetworksDeleted")).stream(),
            texts(response.path("ContainersDeleted")).stream()
                .map(id -> containerNames.getOrDefault(id, shortId(id))),
            response.path("ImagesDeleted").findValuesAsText("Untagged").stream(),
            response.path("ImagesDeleted").findValuesAsText("Deleted").stream()
                .map(AuditDetails::shortId))
        .flatMap(Function.identity())
        .map(name -> "removed " + name)
        .toList();
  }

  private static String shortId(String id) {
    String digits = id.substring(id.indexOf(':') + 1);
    return digits.substring(0, Math.min(12, digits.length()));
  }
}
