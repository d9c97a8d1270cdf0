package io.skep.api.http;

import io.skep.api.http.message.Headers;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects requests for a past moment ({@link AsOf}) on routes that do not support one. Otherwise a
 * client would mistake current data for past data, or change the swarm by accident.
 */
final class PastQueryValidation {
  /** The docker CLI calls these before any command, so they are answered from the current state. */
  private static final Set<String> EXEMPT_PATHS = Set.of("/_ping", "/version", "/info");

  private static final List<RoutePattern> SUPPORTED_ROUTES =
      Stream.of(
              "/swarm",
              "/skep/v1/overview",
              "/services",
              "/services/{id}",
              "/tasks",
              "/tasks/{id}",
              "/nodes",
              "/nodes/{id}",
              "/secrets",
              "/secrets/{id}",
              "/configs",
              "/configs/{id}",
              "/networks",
              "/networks/{id}",
              "/volumes",
              "/volumes/{name}",
              "/skep/v1/volumes",
              "/skep/v1/hosts",
              "/skep/v1/deployments/{id}",
              "/skep/v1/deployments",
              "/skep/v1/services/{id}/health",
              "/skep/v1/resources",
              "/skep/v1/services/{id}/revisions",
              "/skep/v1/networks/{id}/explain")
          .map(RoutePattern::of)
          .toList();

  private PastQueryValidation() {}

  static void rejectUnsupportedAsOf(String method, RequestTarget target, Headers headers) {
    String path = target.path();
    if (EXEMPT_PATHS.contains(path) || AsOf.of(Query.parse(target.rawQuery()), headers).isEmpty()) {
      return;
    }
    if (!method.equals("GET") && !method.equals("HEAD")) {
      throw new ApiException(
          400, "%s: the past cannot be changed (%s %s)".formatted(AsOf.PARAMETER, method, path));
    }
    List<String> segments = target.segments();
    if (SUPPORTED_ROUTES.stream().noneMatch(route -> route.match(segments).isPresent())) {
      throw new ApiException(
          400,
          "%s: %s is only known for the present (expected: a list or an inspection of services, tasks, nodes, networks,"
                  .formatted(AsOf.PARAMETER, path)
              + " secrets, configs, cluster volumes or the swarm)");
    }
  }
}
