package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Parses YAML into JSON trees. Resolves aliases, and keeps dates, times and yes/no as strings. */
public final class YamlTree {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int MAX_DEPTH = 60;

  private final List<JsonNode> documents = new ArrayList<>();
  private int nodesLeft = 2_000_000;
  private boolean mergeTags;

  public YamlTree(String text) throws IOException {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setCodePointLimit(Integer.MAX_VALUE);
    try {
      for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
        documents.add(json(document, 0));
      }
    } catch (YAMLException e) {
      throw new IOException("the output of Docker's tools is not YAML", e);
    }
  }

  List<JsonNode> documents() {
    return documents;
  }

  public ObjectNode mapping() throws IOException {
    if (documents.size() == 1 && documents.getFirst() instanceof ObjectNode mapping) {
      return mapping;
    }
    throw new IOException("the output of Docker's tools is not a Compose model");
  }

  /** Whether there is a {@code !reset} or {@code !override}. */
  boolean hasMergeTags() {
    return mergeTags;
  }

  /** Returns a copy with the function applied to each key and string. */
  static JsonNode mapStrings(JsonNode json, UnaryOperator<String> change) {
    if (json.isObject()) {
      ObjectNode copy = JSON.objectNode();
      json.forEachEntry((key, value) -> copy.set(change.apply(key), mapStrings(value, change)));
      return copy;
    }
    if (json.isArray()) {
      return JSON.arrayNode()
          .addAll(json.valueStream().map(item -> mapStrings(item, change)).toList());
    }
    return json.isTextual() ? JSON.textNode(change.apply(json.asText())) : json;
  }

  private JsonNode json(Node node, int depth) throws IOException {
    if (depth > MAX_DEPTH || --nodesLeft < 0) {
      throw new IOException("the Compose model is too large, or nested too deeply");
    }
    mergeTags |= Set.of("!reset", "!override").contains(node.getTag().getValue());
    if (node instanceof MappingNode mapping) {
      ObjectNode object = JSON.objectNode();
      for (NodeTuple entry : mapping.getValue()) {
        object.set(
            json(entry.getKeyNode(), depth + 1).asText(), json(entry.getValueNode(), depth + 1));
      }
      return object;
    }
    if (node instanceof SequenceNode sequence) {
      ArrayNode array = JSON.arrayNode();
      for (Node item : sequence.getValue()) {
        array.add(json(item, depth + 1));
      }
      return array;
    }
    return scalar((ScalarNode) node);
  }

  private static JsonNode scalar(ScalarNode scalar) {
    String text = scalar.getValue();
    if (!scalar.isPlain()) {
      return JSON.textNode(text);
    }
    return switch (text) {
      case "", "null" -> JSON.nullNode();
      case "true", "false" -> JSON.booleanNode(text.equals("true"));
      default ->
          text.matches("0|-?[1-9]\\d{0,17}")
              ? JSON.numberNode(Long.parseLong(text))
              : JSON.textNode(text);
    };
  }
}
