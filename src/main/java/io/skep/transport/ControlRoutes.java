package io.skep.transport;

import io.skep.access.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The routes of the control port, on which nodes call each other. A path is matched by segments:
 * {@code {name}} matches one, and {@code {name...}}, only at the end, all remaining ones.
 */
public final class ControlRoutes {
  private final List<Route> routes;

  private ControlRoutes(List<Route> routes) {
    this.routes = List.copyOf(routes);
  }

  public static ControlRoutes none() {
    return new ControlRoutes(List.of());
  }

  /** Adds a route. The method {@code *} matches every method. The first matching route is used. */
  public ControlRoutes with(String method, String path, Access access, ControlHandler handler) {
    List<Route> more = new ArrayList<>(routes);
    more.add(new Route(method, List.of(path.substring(1).split("/", -1)), access, handler));
    return new ControlRoutes(more);
  }

  public ControlRoutes and(ControlRoutes others) {
    List<Route> more = new ArrayList<>(routes);
    more.addAll(others.routes);
    return new ControlRoutes(more);
  }

  public List<String> methodsAndPaths() {
    return routes.stream().map(Route::name).toList();
  }

  record Match(Access access, ControlHandler handler, Map<String, String> parameters) {}

  Optional<Match> find(String method, String path) {
    String[] parts = path.isEmpty() ? new String[0] : path.substring(1).split("/", -1);
    for (Route route : routes) {
      Optional<Map<String, String>> found = route.match(method, parts);
      if (found.isPresent()) {
        return Optional.of(new Match(route.access(), route.handler(), found.get()));
      }
    }
    return Optional.empty();
  }

  private record Route(String method, List<String> pattern, Access access, ControlHandler handler) {
    private static final String WILDCARD_SUFFIX = "...}";

    String name() {
      return method + " /" + String.join("/", pattern);
    }

    Optional<Map<String, String>> match(String requestMethod, String[] parts) {
      if (!"*".equals(method) && !method.equals(requestMethod)) {
        return Optional.empty();
      }
      Map<String, String> parameters = new TreeMap<>();
      for (int i = 0; i < pattern.size(); i++) {
        String part = pattern.get(i);
        if (part.endsWith(WILDCARD_SUFFIX)) {
          String name = part.substring(1, part.length() - WILDCARD_SUFFIX.length());
          parameters.put(name, joinRemaining(parts, i));
          return Optional.of(parameters);
        }
        if (i >= parts.length || !matchSegment(part, parts[i], parameters)) {
          return Optional.empty();
        }
      }
      return pattern.size() == parts.length ? Optional.of(parameters) : Optional.empty();
    }

    private static String joinRemaining(String[] parts, int from) {
      return from >= parts.length
          ? ""
          : String.join("/", List.of(parts).subList(from, parts.length));
    }

    private static boolean matchSegment(String part, String given, Map<String, String> parameters) {
      if (part.startsWith("{")) {
        parameters.put(part.substring(1, part.length() - 1), given);
        return !given.isEmpty();
      }
      return part.equals(given);
    }
  }
}
