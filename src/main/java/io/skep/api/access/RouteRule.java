package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.access.RequiredActions;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.access.Verb;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.RoutePattern;
import io.skep.api.record.RecordingMode;
import io.skep.api.volume.VolumeScope;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The access rule of a route: one row of {@code routes.txt}, whose columns are these components. A
 * client needs the rule's verbs (read, update, ...) on objects of the rule's kind.
 */
record RouteRule(
    String method,
    RoutePattern path,
    Scope scope,
    List<Verb> verbs,
    Kind kind,
    RecordingMode recording, // how requests are recorded for auditing
    RequestReaders.Reader reader) { // derives exact permissions; "plain" ignores the body
  static final List<RouteRule> ALL = readTable();

  /** The rule for all paths without a row. */
  static final RouteRule FALLBACK = parse("* /{path*} all privileged:host request plain");

  /** The objects for which the client must have the rule's verbs. */
  enum Scope {
    /** None; open to anybody. */
    PUBLIC,
    /** None; open to all authenticated clients. */
    NAMED,
    /** None; open only to socket users without a token, so no token gets a longer-lived one. */
    LOCAL,
    /** At least one possible object, with at least one of the verbs. */
    SOME,
    /** The response lists only the objects for which the client has the verbs. */
    LIST,
    /** Any object; the response shows only the history that the client may see. */
    HISTORY,
    /** All containers; otherwise the response shows only containers of readable services. */
    TASKS,
    /** All objects of the kind. */
    ALL,
    /** The object in the path, and the object in the body. */
    OBJECT,
    /** The service of the container in the path; all containers if it is not a task's. */
    CONTAINER,
    /** Like {@link #CONTAINER}, for the container of the exec instance in the path. */
    EXEC,
    /** All objects that the deployment in the path or the body changes. */
    DEPLOYMENT,
    /** The objects of the request that is being approved. */
    APPROVAL
  }

  static RouteRule of(String method, RequestTarget target) {
    return first(ALL.stream(), method, target);
  }

  /** Returns a request's rule. For a volume request, {@link VolumeScope} must have run first. */
  static RouteRule of(IncomingRequest request) {
    RouteRule rule = of(request.head().method(), request.target());
    return VolumeScope.isVolumePath(request.target())
            && VolumeScope.isCluster(request.head().headers())
        ? ofClusterVolumes(request.head().method(), request.target())
        : rule;
  }

  /** Returns the rule for cluster volumes, which share Docker's paths with local volumes. */
  static RouteRule ofClusterVolumes(String method, RequestTarget target) {
    return first(ALL.stream().filter(rule -> rule.kind == Kind.CLUSTER_VOLUME), method, target);
  }

  private static RouteRule first(Stream<RouteRule> rules, String method, RequestTarget target) {
    List<String> segments = target.segments();
    return rules
        .filter(rule -> rule.method.equals(method) && rule.path.match(segments).isPresent())
        .findFirst()
        .orElse(FALLBACK);
  }

  /** Whether Docker Engine, which routes by the decoded path, sees the same segments as Skep. */
  static boolean hasUnambiguousPath(RequestTarget target) {
    return target.path().startsWith("/")
        && target.segments().stream().noneMatch(each -> each.contains("/") || each.equals(".."));
  }

  /** Whether the route concerns only this host, or reads data that needs no manager. */
  boolean worksOnWorkers() {
    return !kind.isSwarmScoped() // its objects belong to one host
        || (method.equals("GET")
            && Set.of("version", "info", "events", "networks")
                .contains(path.segments().getFirst()));
  }

  /** Whether the unfiltered response may contain objects or join tokens beyond these rights. */
  boolean mayShowMoreThan(Rights rights) {
    if (scope == Scope.HISTORY) {
      // Two responses depend on further rights: "why" says whether the client may read a failed
      // task's output, and "undo" whether it may restore a secret that has a driver.
      return !rights.allows(HistoryVisibility.READ_ALL_HISTORY)
          || (path.segments().contains("why")
              && !rights.allows(new Action(Verb.LOGS, Kind.SERVICE)))
          || (path.segments().contains("undo")
              && !rights.allows(new Action(Verb.PRIVILEGED, Kind.SECRET)));
    }
    if (scope == Scope.LIST && kind == Kind.CLUSTER_VOLUME) {
      // Docker's volume list also has local volumes, and Skep's list names services.
      return !Stream.of(kind, Kind.VOLUME, Kind.SERVICE)
          .allMatch(each -> rights.allows(new Action(Verb.READ, each)));
    }
    return scope == Scope.LIST
        ? !rights.allows(new Action(Verb.READ, kind))
        : operation().equals("swarm") && !rights.allows(RequiredActions.TO_SEE_JOIN_TOKENS);
  }

  /** Returns the verbs as actions on the objects with these labels; null stands for all objects. */
  List<Action> actions(Kind objectKind, @Nullable Map<String, String> labels) {
    return verbs.stream().map(verb -> new Action(verb, objectKind, labels)).toList();
  }

  /** Returns the index of the path segment that names the object; -1 if there is none. */
  int objectSegment() {
    return Math.max(path.segments().indexOf("{id}"), path.segments().indexOf("{task}"));
  }

  /** Returns the object's name or ID as the client sent it; "" if the path names none. */
  String objectName(RequestTarget target) {
    return objectSegment() < 0 ? "" : target.segments().get(objectSegment());
  }

  /** The last segment of the path, such as {@code update}. */
  String operation() {
    return path.segments().getLast();
  }

  private static List<RouteRule> readTable() {
    try (InputStream in =
        Objects.requireNonNull(RouteRule.class.getResourceAsStream("routes.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(RouteRule::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Parses a row. A write without a reader needs privileged:host, as nothing checks its body. */
  static RouteRule parse(String line) {
    List<String> columns = List.of(line.split(" +"));
    RequestReaders.Reader reader = RequestReaders.BY_NAME.get(columns.getLast());
    if (reader == null) {
      return Set.of("GET", "HEAD").contains(columns.getFirst())
          ? parse(line + " plain")
          : parse(columns.get(0) + " " + columns.get(1) + " all privileged:host request plain");
    }
    Rule needs = // short rows have no verbs:kind column
        columns.size() > 5
            ? Rule.parse(columns.get(3))
            : new Rule("", Set.of(), Set.of(Kind.ACCESS), Map.of());
    return new RouteRule(
        columns.get(0),
        RoutePattern.of(columns.get(1)),
        Scope.valueOf(columns.get(2).toUpperCase(Locale.ROOT)),
        needs.verbs().stream().sorted().toList(),
        needs.kinds().iterator().next(),
        RecordingMode.parse(columns.get(columns.size() - 2)),
        reader);
  }
}
