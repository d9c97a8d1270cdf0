package io.skep.api.http;

import java.util.List;
import java.util.Optional;

/**
 * Refuses query strings that cannot be decoded, on those routes where Docker Engine does so. On all
 * other routes, the engine ignores what it cannot decode; see {@link Query}.
 */
final class QueryValidation {
  private static final int ESCAPE_LENGTH = 3;

  private static final List<Route> ROUTES =
      List.of(
          new Route("GET", "/services"),
          new Route("GET", "/tasks"),
          new Route("GET", "/nodes"),
          new Route("GET", "/secrets"),
          new Route("GET", "/configs"),
          new Route("GET", "/networks"),
          new Route("GET", "/networks/{id}"),
          new Route("GET", "/services/{id}/logs"),
          new Route("GET", "/tasks/{id}/logs"),
          new Route("GET", "/events"),
          new Route("GET", "/containers/json"),
          new Route("POST", "/containers/create"),
          new Route("POST", "/volumes/prune"),
          new Route("POST", "/networks/create"),
          new Route("POST", "/networks/prune"),
          new Route("POST", "/networks/{id}/connect"),
          new Route("POST", "/networks/{id}/disconnect"),
          new Route("POST", "/swarm/leave"),
          new Route("DELETE", "/networks/{id}"),
          new Route("DELETE", "/nodes/{id}"));

  private QueryValidation() {}

  private record Route(String method, RoutePattern pattern) {
    Route(String method, String path) {
      this(method, RoutePattern.of(path));
    }
  }

  /** Returns the error response with Go's message; empty if the query is valid or not checked. */
  static Optional<ApiResponse> refusal(String method, RequestTarget target) {
    Optional<String> error = parseError(target.rawQuery());
    return error
        .filter(message -> isValidatedRoute(method, target.segments()))
        .map(message -> ApiResponse.error(400, message));
  }

  private static boolean isValidatedRoute(String method, List<String> segments) {
    return ROUTES.stream()
        .anyMatch(
            route -> route.method().equals(method) && route.pattern().match(segments).isPresent());
  }

  /** Go's error for the first pair that cannot be decoded; empty if there is none. */
  static Optional<String> parseError(String rawQuery) {
    for (String pair : rawQuery.split("&", -1)) {
      if (pair.contains(";")) {
        return Optional.of("invalid semicolon separator in query");
      }
      for (int at = pair.indexOf('%'); at >= 0; at = pair.indexOf('%', at + 1)) {
        String escape = pair.substring(at, Math.min(pair.length(), at + ESCAPE_LENGTH));
        if (!escape.matches("%[0-9a-fA-F]{2}")) {
          return Optional.of("invalid URL escape \"" + escape + "\"");
        }
      }
    }
    return Optional.empty();
  }
}
