package io.skep.docs;

import io.skep.api.http.RoutePattern;
import java.nio.file.Path;
import java.util.List;

/** A row of {@code routes.txt}: a route, and who may use it. */
record Route(String method, String path, String scope, String rule) {
  static final Path FILE = Path.of("src/main/resources/io/skep/api/access/routes.txt");

  static List<Route> all() {
    return Sources.read(FILE)
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" +"))
        .map(cells -> new Route(cells[0], cells[1], cells[2], cells.length > 4 ? cells[3] : ""))
        .toList();
  }

  boolean isSkeps() {
    return path.startsWith("/skep/v1/");
  }

  boolean covers(Operation operation) {
    List<String> segments = RoutePattern.of(operation.path()).segments();
    return method.equals(operation.method()) && RoutePattern.of(path).match(segments).isPresent();
  }

  /** Returns the permission in the words that the API reference defines. */
  String permission() {
    String needed = "`" + rule + "`";
    return switch (scope) {
      case "public" -> "none";
      case "named" -> "any authenticated client";
      case "local" -> "a user of the unix socket, without an access token";
      case "deployment" -> "see [rights and approval](deployments.md#rights-and-approval)";
      case "approval" -> "`approve` for the objects of the request";
      case "all" -> needed;
      case "some" -> needed + " for any object";
      case "list" -> needed + ", filtered";
      case "object" -> needed + " for the object";
      case "history" -> needed + ", or `read` for some objects, filtered";
      case "tasks" -> needed + ", or `read` for some services, filtered";
      case "container", "exec" -> "`" + rule.split(":")[0] + "` for the container";
      default -> throw new AssertionError(FILE + ": the scope " + scope + " has no wording");
    };
  }
}
