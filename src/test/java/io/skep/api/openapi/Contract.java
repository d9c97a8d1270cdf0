package io.skep.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.RawClient.Answer;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.RoutePattern;
import io.skep.testbed.LocalDaemon;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Holds requests and answers against the OpenAPI document, and remembers what it has seen. */
public final class Contract {
  private final JsonNode document = OpenApi.build();
  private final StrictSchemas schemas = new StrictSchemas(document);
  private final Set<String> seen = new TreeSet<>();

  private record Described(String method, String path, JsonNode json) {
    String pointer() {
      return "/paths/" + escaped(path) + "/" + method;
    }

    String id() {
      return json.path("operationId").asText();
    }
  }

  /** Whether the document has an operation for this request. */
  public boolean describes(String method, String target) {
    return find(method, target).isPresent();
  }

  /** Returns what the document does not say of an answer: its status, headers, type or fields. */
  public List<String> faults(String method, String target, Answer answer) {
    Described operation = find(method, target).orElseThrow();
    String place = resolved(operation.pointer() + "/responses/" + answer.status());
    JsonNode response = document.at(place);
    if (response.isMissingNode()) {
      return List.of("the status " + answer.status() + " is not described");
    }
    List<String> faults = new ArrayList<>();
    answer.head().headers().all().stream()
        .map(header -> header.name())
        .filter(name -> name.startsWith("X-Skep-") || name.startsWith("Idempotency-"))
        .filter(name -> answer.status() < 300 && !response.path("headers").has(name))
        .forEach(name -> faults.add("the header " + name + " is not described"));

    String type = answer.header("Content-Type").replaceFirst(";.*", "");
    boolean empty = type.isEmpty() && answer.body().isEmpty();
    if (response.path("content").has(type)) {
      String schema = place + "/content/" + escaped(type) + "/schema";
      values(type, answer.body()).forEach(value -> faults.addAll(schemas.faults(schema, value)));
    } else if (!response.path("content").has("*/*") && (response.has("content") || !empty)) {
      faults.add("the content type '" + type + "' is not described");
    }
    seen.add(operation.id() + " " + answer.status());
    return faults;
  }

  /** Returns what the document does not say of a request. */
  List<String> faults(String method, String target, Map<String, String> headers, String body) {
    Described operation = find(method, target).orElseThrow();
    List<String> faults = new ArrayList<>();
    List<String> described =
        operation
            .json()
            .path("parameters")
            .valueStream()
            .map(each -> each.has("$ref") ? document.at(pointerOf(each)) : each)
            .map(each -> each.path("name").asText())
            .toList();
    Stream.concat(
            Stream.of(RequestTarget.parse(target).rawQuery().split("&"))
                .map(pair -> pair.replaceFirst("=.*", "")),
            headers.keySet().stream())
        .filter(name -> !List.of("", "Accept", "Authorization").contains(name))
        .filter(name -> !described.contains(name))
        .forEach(name -> faults.add("the parameter " + name + " is not described"));

    String schema = operation.pointer() + "/requestBody/content/application~1json/schema";
    if (body.isEmpty() == operation.json().has("requestBody")) {
      faults.add("the request's body is missing, or not described");
    } else if (!document.at(schema).isMissingNode()) {
      faults.addAll(schemas.faults(schema, LocalDaemon.json(body)));
    }
    return faults;
  }

  /** Returns the successful responses that no answer was held against. */
  List<String> neverSeen() {
    return operations()
        .flatMap(
            operation ->
                operation
                    .json()
                    .path("responses")
                    .propertyStream()
                    .map(Map.Entry::getKey)
                    .filter(status -> status.startsWith("2"))
                    .map(status -> operation.id() + " " + status))
        .filter(response -> !seen.contains(response))
        .toList();
  }

  /** Returns all operations, such as {@code GET /services/{id}}. */
  List<String> routes() {
    return operations()
        .map(each -> each.method().toUpperCase(Locale.ROOT) + " " + each.path())
        .toList();
  }

  /** Returns the JSON in a body: none, one value, or that of each message of a stream. */
  static List<JsonNode> values(String type, String body) {
    if (type.startsWith("text/event-stream")) {
      return body.lines()
          .filter(line -> line.startsWith("data: "))
          .map(line -> LocalDaemon.json(line.substring("data: ".length())))
          .toList();
    }
    if (type.startsWith("application/x-ndjson")) {
      return body.lines().map(LocalDaemon::json).toList();
    }
    return type.contains("json") ? List.of(LocalDaemon.json(body)) : List.of();
  }

  /** A path without variables, such as {@code /networks/create}, goes before one with them. */
  private Optional<Described> find(String method, String target) {
    List<String> segments = RequestTarget.parse(target).segments();
    return operations()
        .filter(each -> each.method().equalsIgnoreCase(method))
        .filter(each -> RoutePattern.of(spanning(each.path())).match(segments).isPresent())
        .min(Comparator.comparingLong(each -> each.path().chars().filter(c -> c == '{').count()));
  }

  private static String spanning(String path) {
    return path.replace("{tile}", "{tile*}");
  }

  private Stream<Described> operations() {
    return document
        .path("paths")
        .propertyStream()
        .flatMap(
            path ->
                path.getValue()
                    .propertyStream()
                    .map(each -> new Described(each.getKey(), path.getKey(), each.getValue())));
  }

  private String resolved(String pointer) {
    JsonNode node = document.at(pointer);
    return node.has("$ref") ? pointerOf(node) : pointer;
  }

  private static String pointerOf(JsonNode reference) {
    return reference.path("$ref").asText().substring(1);
  }

  private static String escaped(String name) {
    return name.replace("/", "~1");
  }
}
