package io.skep.api.http;

import io.skep.api.http.message.Headers;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses requests that name a moment, see {@link AsOf}, but cannot be answered for the past.
 * Otherwise clients would take the present for it, or change the swarm by mistake.
 */
final class PastRequests {
  /** What the docker command asks before anything else; answered for the present. */
  private static final Set<String> PRESENT = Set.of("/_ping", "/version", "/info");

  private static final List<RoutePattern> KNOWN =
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

  private PastRequests() {}

  /** Throws {@link ApiException} 400 with the reason if the request must be refused. */
  static void check(String method, RequestTarget target, Headers headers) {
    String path = target.path();
    if (PRESENT.contains(path) || AsOf.of(Query.parse(target.rawQuery()), headers).isEmpty()) {
      return;
    }
    if (!method.equals("GET") && !method.equals("HEAD")) {
      throw new ApiException(
          400, "%s: the past cannot be changed (%s %s)".formatted(AsOf.PARAMETER, method, path));
    }
    List<String> segments = target.segments();
    if (KNOWN.stream().noneMatch(route -> route.match(segments).isPresent())) {
      throw new ApiException(
          400,
          "%s: %s is only known for the present (expected: a list or an inspection of services, tasks, nodes, networks,"
                  .formatted(AsOf.PARAMETER, path)
              + " secrets, configs, cluster volumes or the swarm)");
    }
  }
}
