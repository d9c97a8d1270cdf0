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

/** Picks from the bodies of requests and responses what may be recorded. */
public final class Bodies {
  private Bodies() {}

  /** Returns the JSON; a missing node if it is none, which the handler will say. */
  static JsonNode parse(ByteString body) {
    try {
      return body.isEmpty() ? MissingNode.getInstance() : Json.tree(body);
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }

  /** Finds a field as an engine does: in any case, and the last one counts. */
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

  /** Returns a word with its value; nothing if there is no value. */
  static Stream<String> detail(String word, JsonNode value) {
    String text = value.asText("");
    return text.isEmpty() ? Stream.empty() : Stream.of(word + " " + text);
  }

  private static Stream<String> privileged(JsonNode config) {
    return field(config, "Privileged").asBoolean() ? Stream.of("privileged") : Stream.empty();
  }

  /** Describes an exec, with only the names of its variables. */
  public static List<String> ofExec(JsonNode exec) {
    return Stream.of(
            detail("user", field(exec, "User")),
            privileged(exec),
            texts(field(exec, "Env")).stream().map(each -> "env " + each.split("=", 2)[0]))
        .flatMap(Function.identity())
        .toList();
  }

  /** Describes a new container by its image and by what it reaches. */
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

  /** Names what a prune has removed, given the names that containers had by their ids. */
  static List<String> ofPruned(JsonNode answer, Map<String, String> containers) {
    return Stream.of(
            texts(answer.path("VolumesDeleted")).stream(),
            texts(answer.path("NetworksDeleted")).stream(),
            texts(answer.path("ContainersDeleted")).stream()
                .map(id -> containers.getOrDefault(id, brief(id))),
            answer.path("ImagesDeleted").findValuesAsText("Untagged").stream(),
            answer.path("ImagesDeleted").findValuesAsText("Deleted").stream().map(Bodies::brief))
        .flatMap(Function.identity())
        .map(name -> "removed " + name)
        .toList();
  }

  /** Returns an id as the Docker CLI lists it. */
  private static String brief(String id) {
    String digits = id.substring(id.indexOf(':') + 1);
    return digits.substring(0, Math.min(12, digits.length()));
  }
}
