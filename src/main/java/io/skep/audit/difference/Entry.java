package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * An entry of a list in a spec, such as a mount or a port, prepared for comparison.
 *
 * @param title its display name
 * @param identities keys for matching it with an entry of the other spec, the most reliable first
 * @param rest the JSON fields that are not part of the title
 */
record Entry(String title, List<String> identities, JsonNode rest) {
  static final int IDENTITIES = 2;

  /** Parses an entry of the list in the given JSON field. */
  static Entry of(String list, JsonNode entry, UnaryOperator<String> networks) {
    if (!entry.isObject()) {
      String text = entry.isArray() ? String.join("=", Fields.words(entry)) : entry.asText();
      String identity =
          switch (list) {
            case "Hosts" -> text.substring(text.indexOf(' ') + 1);
            case "Constraints", "Options" -> text.split("[!=:]", 2)[0].strip();
            default -> text;
          };
      return new Entry(text, List.of(identity), JsonNodeFactory.instance.objectNode());
    }
    ObjectNode rest = entry.deepCopy();
    return switch (list) {
      case "Mounts" -> named(take(rest, "Target"), rest);
      case "Ulimits" -> named(take(rest, "Name"), rest);
      case "ExternalCAs" -> named(take(rest, "URL"), rest);
      case "Pools", "Routes" -> named(take(rest, "Subnet"), rest);
      case "Plugins" -> named(take(rest, "Type") + "/" + take(rest, "Name"), rest);
      case "Platforms" -> named(take(rest, "OS") + "/" + take(rest, "Architecture"), rest);
      case "Preferences" -> named("spread=" + take(rest.path("Spread"), "SpreadDescriptor"), rest);
      case "Networks" -> network(rest, networks);
      case "Ports" -> port(rest);
      case "Secrets" -> payload(take(rest, "SecretName"), rest);
      case "Configs" -> payload(take(rest, "ConfigName"), rest);
      case "GenericResources" -> resource(rest);
      default -> named("", rest);
    };
  }

  private static Entry named(String title, JsonNode rest) {
    return new Entry(title, List.of(title), rest);
  }

  /** Identifies a network by name, because a re-created network has a new id. */
  private static Entry network(ObjectNode rest, UnaryOperator<String> networks) {
    String id = take(rest, "Target");
    return named(networks.apply(id), rest.put("ID", id));
  }

  private static Entry port(ObjectNode rest) {
    String published = take(rest, "PublishedPort");
    String target = take(rest, "TargetPort");
    String protocol = take(rest, "Protocol");
    String suffix = protocol.isEmpty() ? "" : "/" + protocol;
    String title = (published.isEmpty() ? "" : published + ":") + target + suffix;
    return new Entry(
        title, List.of(target + suffix, published.isEmpty() ? title : published), rest);
  }

  private static Entry payload(String name, ObjectNode rest) {
    return new Entry(name, List.of(rest.at("/File/Name").asText(name), name), rest);
  }

  private static Entry resource(ObjectNode rest) {
    JsonNode spec =
        rest.path(rest.has("NamedResourceSpec") ? "NamedResourceSpec" : "DiscreteResourceSpec");
    String kind = take(spec, "Kind");
    return new Entry(kind + "=" + take(spec, "Value"), List.of(kind), rest);
  }

  private static String take(JsonNode object, String field) {
    String value = object.path(field).asText("");
    if (object instanceof ObjectNode fields) {
      fields.remove(field);
    }
    return value;
  }

  String identity(int rank) {
    return identities.get(Math.min(rank, identities.size() - 1));
  }

  /** Returns the other fields without the object's id, which adds nothing to a changed name. */
  JsonNode restWithoutId() {
    return rest.<ObjectNode>deepCopy().without(List.of("ID", "SecretID", "ConfigID"));
  }
}
