package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands the short syntax that Compose 1 leaves in its output to the long syntax of Compose 2. */
final class ComposeV1Model {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Pattern PORT =
      Pattern.compile("(?:(?:\\[?(.*?)]?:)?([\\d-]*):)?(\\d{1,5})(?:/(\\w+))?");

  private ComposeV1Model() {}

  static ObjectNode toLongSyntax(ObjectNode model, List<String> profiles) throws IOException {
    ObjectNode services = model.withObjectProperty("services");
    services.removeIf( // those whose profiles are all inactive
        service ->
            !service.path("profiles").isEmpty()
                && !profiles.contains("*")
                && service
                    .path("profiles")
                    .valueStream()
                    .noneMatch(name -> profiles.contains(name.asText())));
    for (Map.Entry<String, JsonNode> entry : services.properties()) {
      ObjectNode service = (ObjectNode) entry.getValue();
      for (String key : List.of("command", "entrypoint")) {
        if (service.path(key).isTextual()) {
          splitCommand(service.path(key).asText(), "services." + entry.getKey() + "." + key)
              .forEach(service.putArray(key)::add);
        }
      }
      expandService(service);
    }
    return model;
  }

  private static void expandService(ObjectNode service) {
    expand(service.path("ports"), ComposeV1Model::port);
    expand(service.path("volumes"), ComposeV1Model::mount);
    JsonNode test = service.at("/healthcheck/test");
    if (test.isTextual()) {
      service.withObjectProperty("healthcheck").putArray("test").add("CMD-SHELL").add(test);
    }
    JsonNode hosts = service.path("extra_hosts");
    if (hosts.isObject()) {
      hosts
          .propertyStream()
          .map(host -> host.getKey() + ":" + host.getValue().asText())
          .sorted()
          .forEach(service.putArray("extra_hosts")::add);
    }
    if (service.at("/deploy/labels") instanceof ArrayNode list) {
      ObjectNode labels = service.withObjectProperty("deploy").putObject("labels");
      list.valueStream()
          .map(label -> label.asText().split("=", 2))
          .forEach(parts -> labels.put(parts[0], parts.length > 1 ? parts[1] : ""));
    }
  }

  private static void expand(JsonNode list, Function<String, JsonNode> longForm) {
    for (int i = 0; i < list.size(); i++) {
      if (list.path(i).isValueNode()) {
        ((ArrayNode) list).set(i, longForm.apply(list.path(i).asText()));
      }
    }
  }

  /** Parses {@code [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]}; returns other text unchanged. */
  static JsonNode port(String text) {
    Matcher parts = PORT.matcher(text);
    if (!parts.matches()) {
      return JSON.textNode(text);
    }
    return JSON.objectNode()
        .put("host_ip", parts.group(1))
        .put("published", parts.group(2))
        .put("target", Integer.parseInt(parts.group(3)))
        .put("protocol", parts.group(4))
        .removeNulls();
  }

  private static JsonNode mount(String text) {
    String[] parts = text.split(":", 3);
    ObjectNode mount = JSON.objectNode();
    if (parts.length == 1) {
      return mount.put("type", "volume").put("target", text);
    }
    mount
        .put("type", text.startsWith("/") ? "bind" : "volume")
        .put("source", parts[0])
        .put("target", parts[1]);
    if (text.startsWith("/")) {
      mount.putObject("bind"); // With this key, later Compose versions create the host path.
    }
    for (String option : (parts.length > 2 ? parts[2] : "rw").split(",", -1)) {
      switch (option) {
        case "ro", "rw" -> mount.put("read_only", option.equals("ro"));
        case "nocopy" -> mount.withObjectProperty("volume").put("nocopy", true);
        case "z", "Z" -> mount.withObjectProperty("bind").put("selinux", option);
        case "cached", "delegated", "consistent" -> {}
        default -> mount.withObjectProperty("bind").put("propagation", option);
      }
    }
    return mount;
  }

  /** Splits a command as {@code docker stack deploy} does. */
  private static List<String> splitCommand(String command, String path) throws IOException {
    // Groups: 1 white space, 2 single-quoted, 3 double-quoted, 4 escaped character, 5 plain text.
    Matcher token =
        Pattern.compile(
                "(?s)(\\s+)|'([^']*)'|\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\\\(.)|([^\\s'\"\\\\]+)")
            .matcher(command);
    List<String> words = new ArrayList<>();
    boolean inWord = false;
    int position = 0;
    while (position < command.length()) {
      if (!inWord && command.charAt(position) == '#') {
        position = (command + "\n").indexOf('\n', position);
        continue;
      }
      if (!token.region(position, command.length()).lookingAt()) {
        throw new IOException(path + ": an open quote or escape (expected: words as in a shell)");
      }
      position = token.end();
      if (token.group(1) == null) {
        String text =
            token.group(2) != null
                ? token.group(2)
                : Objects.requireNonNullElse(token.group(3), token.group())
                    .replaceAll("(?s)\\\\(.)", "$1");
        words.add(inWord ? words.removeLast() + text : text);
      }
      inWord = token.group(1) == null;
    }
    return words;
  }
}
