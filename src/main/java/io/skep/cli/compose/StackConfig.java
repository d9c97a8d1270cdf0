package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.skep.cli.tools.ProcessContext;
import io.skep.cli.tools.ToolOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A run of {@code docker stack config}, which reads files as {@code docker stack deploy} does. */
final class StackConfig {
  private static final int MAX_PORT = 65_535;
  private static final Pattern DROPPED_ADDRESS =
      Pattern.compile("ignoring IP-address \\((.*)\\).*");

  private final ToolOutput output;

  private StackConfig(ToolOutput output) {
    this.output = output;
  }

  /** Returns empty if there is no Docker CLI with this command, which was added in version 23. */
  static Optional<StackConfig> run(
      ProcessContext shell, ComposeSources sources, Map<String, String> variables)
      throws IOException {
    Optional<String> docker = shell.findOnPath("docker");
    if (docker.isEmpty()) {
      return Optional.empty();
    }
    // The CLI would otherwise ask the current context's engine for its version.
    List<String> command =
        new ArrayList<>(List.of(docker.get(), "--host=unix:///dev/null", "stack", "config"));
    // The CLI parses the value as a line of CSV, so quote it.
    sources
        .composeFiles()
        .forEach(
            file ->
                command.add("--compose-file=\"" + file.toString().replace("\"", "\"\"") + "\""));
    ToolOutput output = shell.runWith(variables, command);
    return output.failure().contains("unknown flag: --compose-file")
        ? Optional.empty()
        : Optional.of(new StackConfig(output));
  }

  boolean succeeded() {
    return output.succeeded();
  }

  String failure() {
    return "docker stack config: " + output.failure();
  }

  /**
   * Returns the parsed files as Compose would print them. The Docker CLI drops the host addresses
   * of ports, so they come from {@code composeModel}: Compose's output, or a missing node.
   */
  ObjectNode model(JsonNode composeModel) throws IOException {
    ObjectNode model =
        (ObjectNode)
            YamlTree.mapStrings(
                new YamlTree(output.text()).mapping(), text -> text.replace("$", "$$"));
    ArrayNode droppedPorts = model.arrayNode(); // from the CLI's warnings
    output.messages().stream()
        .map(DROPPED_ADDRESS::matcher)
        .filter(Matcher::matches)
        .forEach(line -> droppedPorts.add(ComposeV1Model.port(line.group(1))));
    for (Map.Entry<String, JsonNode> entry : model.path("services").properties()) {
      ObjectNode service = (ObjectNode) entry.getValue();
      service.remove("env_file");
      JsonNode composeService = composeModel.path("services").path(entry.getKey());
      if (service.has("ports")) {
        service.set(
            "ports",
            withHostAddresses(
                service.path("ports"),
                composeService.has("ports") ? composeService.path("ports") : droppedPorts));
      }
    }
    return model;
  }

  private static ArrayNode withHostAddresses(JsonNode ports, JsonNode portsWithAddresses) {
    Map<String, List<JsonNode>> byPort = new HashMap<>();
    for (JsonNode port : portsWithAddresses) {
      published(port)
          .forEach(
              number ->
                  byPort
                      .computeIfAbsent(number + ":" + target(port), _ -> new ArrayList<>())
                      .add(port));
    }
    Set<JsonNode> result = new LinkedHashSet<>();
    for (JsonNode port : ports) {
      List<JsonNode> matches =
          byPort.getOrDefault(port.path("published").asInt() + ":" + target(port), List.of());
      // In a stack, a later file's port replaces an earlier file's, whereas Compose keeps both.
      if (matches.isEmpty() || !matches.getLast().has("host_ip")) {
        result.add(port);
      } else {
        List<JsonNode> otherFamily =
            matches.stream()
                .filter(
                    each -> each.has("host_ip") && ipVersion(each) != ipVersion(matches.getLast()))
                .toList();
        // If the stack has merged entries, keep the last address and those of the other IP version.
        boolean merged =
            matches.size() > 1 && ports.valueStream().filter(port::equals).count() < matches.size();
        (merged
                ? Stream.concat(otherFamily.stream(), Stream.of(matches.getLast()))
                : matches.stream())
            .forEach(
                each ->
                    result.add(port.<ObjectNode>deepCopy().set("host_ip", each.get("host_ip"))));
      }
    }
    return JsonNodeFactory.instance.arrayNode().addAll(result);
  }

  private static int ipVersion(JsonNode port) {
    return port.path("host_ip").asText().contains(":") ? 6 : 4;
  }

  static String target(JsonNode port) {
    return port.path("target").asText() + "/" + port.path("protocol").asText("tcp");
  }

  /** Returns the published ports of an entry, which may name a range; 0 if it names none. */
  static IntStream published(JsonNode port) {
    List<Integer> range =
        Stream.of(port.path("published").asText().split("-", 2))
            .map(end -> TextNode.valueOf(end).asInt())
            .toList();
    return IntStream.rangeClosed(range.getFirst(), Math.min(range.getLast(), MAX_PORT));
  }
}
