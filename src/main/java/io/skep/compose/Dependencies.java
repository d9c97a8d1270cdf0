package io.skep.compose;

import io.skep.model.stack.Dependency;
import io.skep.model.stack.Dependency.Condition;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts the {@code depends_on} keys of a Compose file into an acyclic graph. A {@link Value} is
 * a node of the file; its {@code refuse} reports an error, and its {@code ignore} a warning.
 */
final class Dependencies {
  private static final int MAX_EDGES = 10_000;

  private final Project project;
  private final Value services;
  private final Map<String, Map<String, Dependency>> graph = new HashMap<>();
  private final Set<String> completionRequired = new HashSet<>();
  private final Set<String> healthRequired = new HashSet<>();

  private record Edge(
      String from,
      String to,
      Condition condition,
      boolean restart,
      boolean required,
      Value origin) {
    /** Whether the edge fits the short syntax, which {@code docker stack deploy} never checks. */
    boolean isShortSyntax() {
      return condition == Condition.STARTED && !restart;
    }
  }

  Dependencies(Project project) {
    this.project = project;
    this.services = project.model().get("services");
    List<Edge> edges =
        services.entries().stream()
            .flatMap(each -> Stream.concat(edges(each), impliedEdges(each)))
            .toList();
    if (edges.size() > MAX_EDGES) {
      services.refuse(edges.size() + " entries in depends_on", "at most " + MAX_EDGES);
    } else {
      // Add short-syntax edges last: if one of them closes a cycle, it is only dropped.
      edges.stream().sorted(Comparator.comparing(Edge::isShortSyntax)).forEach(this::add);
    }
  }

  List<Dependency> of(Value service) {
    return List.copyOf(graph.getOrDefault(service.key(), Map.of()).values());
  }

  boolean isAwaitedToComplete(Value service) {
    return completionRequired.contains(service.key());
  }

  boolean isAwaitedToBeHealthy(Value service) {
    return healthRequired.contains(service.key());
  }

  private static Stream<Edge> edges(Value service) {
    Value all = service.get("depends_on");
    return all.isList()
        ? all.items().stream()
            .map(item -> new Edge(service.key(), item.text(), Condition.STARTED, false, true, item))
        : all.entries().stream().map(entry -> edge(service, entry));
  }

  /** The edges implied by links, and by shared namespaces or volumes (with restart: true). */
  private Stream<Edge> impliedEdges(Value service) {
    if (!project.isCompose()) { // a stack file
      return Stream.empty();
    }
    return Stream.concat(
        service.get("links").items().stream()
            .map(
                link ->
                    new Edge(
                        service.key(),
                        link.text().split(":", 2)[0],
                        Condition.STARTED,
                        false,
                        true,
                        link)),
        new SharedNamespaces(project)
            .references(service).stream()
                .filter(each -> services.has(each.service()))
                .map(
                    each ->
                        new Edge(
                            service.key(),
                            each.service(),
                            Condition.STARTED,
                            true,
                            true,
                            each.origin())));
  }

  private static Edge edge(Value service, Value entry) {
    String conditionName =
        entry
            .get("condition")
            .oneOf("service_started", "service_healthy", "service_completed_successfully");
    Condition condition =
        switch (conditionName) {
          case "service_healthy" -> Condition.HEALTHY;
          case "service_completed_successfully" -> Condition.COMPLETED;
          case null, default -> Condition.STARTED;
        };
    // Ignore restart for a linked service: Compose sets it there without the author asking for it.
    boolean restart =
        entry.get("restart").flag()
            && !(condition == Condition.STARTED && service.listContains("links", entry.key()));
    Value required = entry.get("required");
    return new Edge(
        service.key(),
        entry.key(),
        condition,
        restart,
        !required.isSet() || required.flag(),
        entry);
  }

  private void add(Edge edge) {
    if (!services.has(edge.to())) {
      if (edge.required()) {
        reject(
            edge,
            "there is no service " + edge.to(),
            "a service of the stack, in an enabled profile");
      }
      return;
    }
    List<String> pathBack = shortestPath(edge.to(), edge.from());
    if (!pathBack.isEmpty()) {
      reject(
          edge,
          "it closes the cycle " + edge.from() + " -> " + String.join(" -> ", pathBack),
          "no cycle");
      return;
    }
    graph
        .computeIfAbsent(edge.from(), _ -> new TreeMap<>())
        .merge(
            edge.to(),
            new Dependency(project.serviceName(edge.to()), edge.condition(), edge.restart()),
            (one, other) ->
                new Dependency(
                    one.service(),
                    one.condition() == Condition.STARTED ? other.condition() : one.condition(),
                    one.restart() || other.restart()));
    if (edge.condition() == Condition.COMPLETED) {
      completionRequired.add(edge.to());
    } else if (edge.condition() == Condition.HEALTHY) {
      healthRequired.add(edge.to());
    }
    if (!edge.required()) {
      edge.origin().get("required").ignore("the service is part of the stack, so it must succeed");
    }
  }

  private static void reject(Edge edge, String problem, String expected) {
    if (edge.isShortSyntax()) {
      edge.origin().warn("ignored: " + problem);
    } else {
      edge.origin().refuse(problem, expected);
    }
  }

  /** Returns the shortest dependency path, including both ends; empty if there is none. */
  private List<String> shortestPath(String from, String to) {
    Map<String, String> previous = new HashMap<>();
    Deque<String> queue = new ArrayDeque<>(List.of(from));
    while (!queue.isEmpty()) {
      String current = queue.remove();
      if (current.equals(to)) {
        return Stream.iterate(current, Objects::nonNull, previous::get).toList().reversed();
      }
      for (String next : graph.getOrDefault(current, Map.of()).keySet()) {
        if (previous.putIfAbsent(next, current) == null) {
          queue.add(next);
        }
      }
    }
    return List.of();
  }
}
