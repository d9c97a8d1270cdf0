package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * An entry of a list in a spec, such as a mount or a port, prepared for comparison.
 *
 * @param identities keys for matching it with an entry of the other spec, the most reliable first
 * @param otherFields the JSON fields that are not part of its displayed title
 */
record Entry(String title, List<String> identities, JsonNode otherFields) {
  static final int MAX_IDENTITIES = 2;

  static Entry of(String listField, JsonNode entry, UnaryOperator<String> networkNameById) {
    if (!entry.isObject()) {
      // words: the array's strings
      String text = entry.isArray() ? String.join("=", Fields.words(entry)) : entry.asText();
      String identity =
          switch (listField) {
            case "Hosts" -> text.substring(text.indexOf(' ') + 1);
            case "Constraints", "Options" -> text.split("[!=:]", 2)[0].strip();
            default -> text;
          };
      return new Entry(text, List.of(identity), JsonNodeFactory.instance.objectNode());
    }
    ObjectNode otherFields = entry.deepCopy();
    return switch (listField) {
      case "Mounts" -> named(removeField(otherFields, "Target"), otherFields);
      case "Ulimits" -> named(removeField(otherFields, "Name"), otherFields);
      case "ExternalCAs" -> named(removeField(otherFields, "URL"), otherFields);
      case "Pools", "Routes" -> named(removeField(otherFields, "Subnet"), otherFields);
      case "Plugins" ->
          named(
              removeField(otherFields, "Type") + "/" + removeField(otherFields, "Name"),
              otherFields);
      case "Platforms" ->
          named(
              removeField(otherFields, "OS") + "/" + removeField(otherFields, "Architecture"),
              otherFields);
      case "Preferences" ->
          named(
              "spread=" + removeField(otherFields.path("Spread"), "SpreadDescriptor"), otherFields);
      case "Networks" -> network(otherFields, networkNameById);
      case "Ports" -> port(otherFields);
      case "Secrets" -> secretOrConfig(removeField(otherFields, "SecretName"), otherFields);
      case "Configs" -> secretOrConfig(removeField(otherFields, "ConfigName"), otherFields);
      case "GenericResources" -> resource(otherFields);
      default -> named("", otherFields);
    };
  }

  private static Entry named(String title, JsonNode otherFields) {
    return new Entry(title, List.of(title), otherFields);
  }

  /** Identifies a network by name, because a re-created network has a new id. */
  private static Entry network(ObjectNode otherFields, UnaryOperator<String> networkNameById) {
    String id = removeField(otherFields, "Target");
    return named(networkNameById.apply(id), otherFields.put("ID", id));
  }

  private static Entry port(ObjectNode otherFields) {
    String published = removeField(otherFields, "PublishedPort");
    String target = removeField(otherFields, "TargetPort");
    String protocol = removeField(otherFields, "Protocol");
    String suffix = protocol.isEmpty() ? "" : "/" + protocol;
    String title = (published.isEmpty() ? "" : published + ":") + target + suffix;
    return new Entry(
        title, List.of(target + suffix, published.isEmpty() ? title : published), otherFields);
  }

  private static Entry secretOrConfig(String name, ObjectNode otherFields) {
    return new Entry(name, List.of(otherFields.at("/File/Name").asText(name), name), otherFields);
  }

  private static Entry resource(ObjectNode otherFields) {
    JsonNode spec =
        otherFields.path(
            otherFields.has("NamedResourceSpec") ? "NamedResourceSpec" : "DiscreteResourceSpec");
    String kind = removeField(spec, "Kind");
    return new Entry(kind + "=" + removeField(spec, "Value"), List.of(kind), otherFields);
  }

  private static String removeField(JsonNode object, String field) {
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
  JsonNode otherFieldsWithoutId() {
    return otherFields.<ObjectNode>deepCopy().without(List.of("ID", "SecretID", "ConfigID"));
  }
}
