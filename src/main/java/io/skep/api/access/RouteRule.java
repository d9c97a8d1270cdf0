package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Needs;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.access.Sight;
import io.skep.access.Verb;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.RoutePattern;
import io.skep.api.record.Recording;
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

/** What a route needs: a row of {@code routes.txt}. */
record RouteRule(
    String method,
    RoutePattern path,
    Scope scope,
    List<Verb> verbs,
    Kind kind,
    Recording recording,
    RequestReaders.Reader reader) {
  static final List<RouteRule> ALL = read();

  /** For all paths without a row. */
  static final RouteRule OTHERWISE = parse("* /{path*} all privileged:host request plain");

  /** To which objects the verbs must apply. */
  enum Scope {
    /** Open to anybody. */
    PUBLIC,
    /** Open to all who have proved who they are. */
    NAMED,
    /**
     * Open to users of the socket as themselves, so that no token can be turned into a longer one.
     */
    LOCAL,
    /** One of the verbs to at least one that may exist. */
    SOME,
    /** The response shows only those to which they apply. */
    LIST,
    /** Open to all who may read any object; the response shows only what is in their sight. */
    HISTORY,
    /** To all containers, or the response shows only those of services that the client may read. */
    TASKS,
    /** To all of the kind. */
    ALL,
    /** To the one in the path, and the one in the body. */
    OBJECT,
    /** To the service of the container in the path; if it has none, to all containers. */
    CONTAINER,
    /** The same for the container of the exec in the path. */
    EXEC,
    /** To all that the deployment in the path or the body changes. */
    DEPLOYMENT,
    /** To those of the request that is approved. */
    APPROVAL
  }

  static RouteRule of(String method, RequestTarget target) {
    return first(ALL.stream(), method, target);
  }

  /** Returns the row of a request whose {@link VolumeScope} is known. */
  static RouteRule of(IncomingRequest request) {
    RouteRule rule = of(request.head().method(), request.target());
    return VolumeScope.concerns(request.target()) && VolumeScope.isCluster(request.head().headers())
        ? ofClusterVolumes(request.head().method(), request.target())
        : rule;
  }

  /** Docker has the same paths for both kinds of volumes, so these have a second row. */
  static RouteRule ofClusterVolumes(String method, RequestTarget target) {
    return first(ALL.stream().filter(rule -> rule.kind == Kind.CLUSTER_VOLUME), method, target);
  }

  private static RouteRule first(Stream<RouteRule> rules, String method, RequestTarget target) {
    List<String> segments = target.segments();
    return rules
        .filter(rule -> rule.method.equals(method) && rule.path.match(segments).isPresent())
        .findFirst()
        .orElse(OTHERWISE);
  }

  /** Whether an engine, which routes by the decoded path, sees the same segments as Skep. */
  static boolean isPlain(RequestTarget target) {
    return target.path().startsWith("/")
        && target.segments().stream().noneMatch(each -> each.contains("/") || each.equals(".."));
  }

  /** Whether the route is about this host, or reads what its engine has without a manager. */
  boolean worksOnWorkers() {
    return !kind.isShared()
        || (method.equals("GET")
            && Set.of("version", "info", "events", "networks")
                .contains(path.segments().getFirst()));
  }

  /** Whether the whole response may have objects or join tokens that these rights do not cover. */
  boolean mayShowMoreThan(Rights rights) {
    if (scope == Scope.HISTORY) {
      // The answer of why also says whether the client can read the last output, and that of undo
      // whether it can bring a secret with a driver back.
      return !rights.allow(Sight.WHOLE_HISTORY)
          || (path.segments().contains("why") && !rights.allow(new Action(Verb.LOGS, Kind.SERVICE)))
          || (path.segments().contains("undo")
              && !rights.allow(new Action(Verb.PRIVILEGED, Kind.SECRET)));
    }
    if (scope == Scope.LIST && kind == Kind.CLUSTER_VOLUME) {
      // Docker's list also has local volumes, and Skep's has services.
      return !Stream.of(kind, Kind.VOLUME, Kind.SERVICE)
          .allMatch(each -> rights.allow(new Action(Verb.READ, each)));
    }
    return scope == Scope.LIST
        ? !rights.allow(new Action(Verb.READ, kind))
        : operation().equals("swarm") && !rights.allow(Needs.TO_SEE_JOIN_TOKENS);
  }

  /** Returns the verbs as actions on the objects with these labels; null stands for all objects. */
  List<Action> actions(Kind of, @Nullable Map<String, String> labels) {
    return verbs.stream().map(verb -> new Action(verb, of, labels)).toList();
  }

  /** The position of the object in the path; -1 if the path names none. */
  int position() {
    return Math.max(path.segments().indexOf("{id}"), path.segments().indexOf("{task}"));
  }

  /** The object as the client names it. */
  String asked(RequestTarget target) {
    return position() < 0 ? "" : target.segments().get(position());
  }

  /** The last segment of the path, such as {@code update}. */
  String operation() {
    return path.segments().getLast();
  }

  private static List<RouteRule> read() {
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

  /** A write that names no reader needs all rights, as nothing has looked at what it asks for. */
  static RouteRule parse(String line) {
    List<String> cells = List.of(line.split(" +"));
    RequestReaders.Reader reader = RequestReaders.BY_NAME.get(cells.getLast());
    if (reader == null) {
      return Set.of("GET", "HEAD").contains(cells.getFirst())
          ? parse(line + " plain")
          : parse(cells.get(0) + " " + cells.get(1) + " all privileged:host request plain");
    }
    Rule needs =
        cells.size() > 5
            ? Rule.parse(cells.get(3))
            : new Rule("", Set.of(), Set.of(Kind.ACCESS), Map.of());
    return new RouteRule(
        cells.get(0),
        RoutePattern.of(cells.get(1)),
        Scope.valueOf(cells.get(2).toUpperCase(Locale.ROOT)),
        needs.verbs().stream().sorted().toList(),
        needs.kinds().iterator().next(),
        Recording.parse(cells.get(cells.size() - 2)),
        reader);
  }
}
