package io.skep.audit.history;

import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves an existing or removed object from anything that Skep or Docker print for it: an id or
 * id prefix, a name, a previous hostname, a {@linkplain TaskName task name}, or a container id.
 *
 * <p>Existing objects take precedence over removed ones, and recently removed over older ones. An
 * id prefix that is shorter than any printed one ranks after all names. Existing objects are found
 * in the view (the swarm's current or past state); other lookups read from disk. Not thread-safe.
 */
public final class ObjectNames {
  /** The kinds of objects that have names, in order of precedence. */
  public static final List<EntityKind> KINDS =
      List.of(
          EntityKind.SERVICE,
          EntityKind.NODE,
          EntityKind.TASK,
          EntityKind.NETWORK,
          EntityKind.SECRET,
          EntityKind.CONFIG,
          EntityKind.VOLUME,
          EntityKind.SUBSCRIPTION,
          EntityKind.DEPLOYMENT);

  /** How many events before an object's creation are searched for a namesake (same name). */
  private static final int NAMESAKE_DISTANCE = 20_000;

  private static final int MAX_NAMESAKES = 5;

  /** How many of the most recently removed nodes are searched for namesakes. */
  private static final int MAX_REMOVED_NODES = 100;

  private static final Pattern ID = Pattern.compile("[0-9a-z]{1,25}");
  static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{12,64}");

  /** Matches a name followed by an id, as in {@code web.1 (jf7pk0q)}. */
  private static final Pattern NAME_WITH_ID = Pattern.compile(".* \\(([0-9a-z]{1,25})\\)");

  private final SwarmView view;
  private final CurrentObjects current;
  private final PastObjects past;
  private final Predicate<NamedObject> visible;

  public ObjectNames(StoredEvents log, SwarmView view) {
    this(log, view, object -> true);
  }

  /** Hides the objects whose persistence id (their key in the log) fails {@code visible}. */
  public ObjectNames(StoredEvents log, SwarmView view, Predicate<String> visible) {
    this.view = view;
    this.visible = object -> visible.test(object.persistenceId());
    this.current = new CurrentObjects(view);
    this.past = new PastObjects(log, view, this.visible);
  }

  /**
   * Returns the matching object, preferring earlier kinds in the list; empty if none ever existed.
   * Throws {@link AmbiguousNameException} if several objects match equally well.
   */
  public Optional<NamedObject> find(List<EntityKind> allowedKinds, String text) {
    ParsedName parsed = ParsedName.of(allowedKinds, text);
    String name = parsed.text();
    List<EntityKind> kinds = parsed.kinds();
    if (kinds.isEmpty()) {
      return Optional.empty();
    }
    boolean isId = ID.matcher(name).matches();
    boolean isLongPrefix = isId && name.length() >= DisplayNames.SHORT_ID_LENGTH;
    boolean hasTasks = kinds.contains(EntityKind.TASK);
    Supplier<Optional<NamedObject>> byIdPrefix =
        () ->
            firstMatch(kinds, name, kind -> current.withId(kind, id -> isId && id.startsWith(name)))
                .or(
                    () ->
                        hasTasks
                            ? uniqueMatch(name, current.tasksWithContainer(name))
                            : Optional.empty());
    // By precedence. past.removed takes kinds, a name, an id prefix, and a range of log indexes.
    return firstMatch(kinds, name, kind -> current.withId(kind, name::equals))
        .or(() -> firstMatch(kinds, name, kind -> current.named(kind, name)))
        .or(
            () ->
                isLongPrefix || CONTAINER_ID.matcher(name).matches()
                    ? byIdPrefix.get()
                    : Optional.empty())
        .or(() -> firstMatch(kinds, name, kind -> past.get(kind, name).stream().toList()))
        .or(() -> kinds.contains(EntityKind.NODE) ? nodeByPastHostname(name) : Optional.empty())
        .or(() -> hasTasks ? removedTask(TaskName.of(name)) : Optional.empty())
        .or(() -> past.removed(kinds, name, isLongPrefix ? name : "", view.index(), 1).findFirst())
        .or(byIdPrefix)
        .or(
            () ->
                isId && !isLongPrefix
                    ? uniqueMatch(
                        name,
                        past.removed(kinds, "", name, view.index(), 1).distinct().limit(9).toList())
                    : Optional.empty())
        .or(
            () ->
                hasTasks && CONTAINER_ID.matcher(name).matches()
                    ? past.taskByContainer(name)
                    : Optional.empty());
  }

  /**
   * Returns the objects that previously had this object's name, newest first. To stay fast on a
   * long log, it finds only a few, and only if each was removed shortly before its successor was
   * created. Returns none for a task, because all tasks of a slot share a name.
   */
  public List<NamedObject> previousNamesakes(NamedObject object) {
    if (object.kind() == EntityKind.TASK || object.name().isEmpty()) {
      return List.of();
    }
    if (object.kind() == EntityKind.NODE) {
      return past.nodesEverNamed(object.name(), removedNodes().limit(MAX_REMOVED_NODES))
          .filter(node -> node.createdIndex() < object.createdIndex())
          .limit(MAX_NAMESAKES)
          .toList();
    }
    List<NamedObject> found = new ArrayList<>();
    for (Optional<NamedObject> next = previousNamesake(object);
        next.isPresent() && found.size() < MAX_NAMESAKES;
        next = previousNamesake(next.get())) {
      found.add(next.get());
    }
    return found;
  }

  private Optional<NamedObject> previousNamesake(NamedObject object) {
    long created = object.createdIndex();
    return past.removed(
            List.of(object.kind()), object.name(), "", created - 1, created - NAMESAKE_DISTANCE)
        .findFirst();
  }

  private Optional<NamedObject> nodeByPastHostname(String name) {
    return past.nodesEverNamed(name, view.nodes().keySet().stream())
        .max(Comparator.comparingLong(NamedObject::createdIndex))
        .or(() -> past.nodesEverNamed(name, removedNodes()).findFirst());
  }

  private Stream<NodeId> removedNodes() {
    return view.removedNodes().removedAfter(0).reversed().stream(); // all, newest first
  }

  /** Finds a removed task. Scanning all tasks is slow, so first checks that its service existed. */
  private Optional<NamedObject> removedTask(TaskName name) {
    boolean serviceExisted =
        !name.service().isEmpty()
            && (view.serviceNamed(name.service()).isPresent()
                || past.removed(List.of(EntityKind.SERVICE), name.service(), "", view.index(), 1)
                    .findFirst()
                    .isPresent());
    return serviceExisted ? past.newestTask(name) : Optional.empty();
  }

  private Optional<NamedObject> firstMatch(
      List<EntityKind> kinds, String name, Function<EntityKind, List<NamedObject>> search) {
    return kinds.stream()
        .flatMap(kind -> uniqueMatch(name, search.apply(kind)).stream())
        .findFirst();
  }

  private Optional<NamedObject> uniqueMatch(String name, List<NamedObject> all) {
    List<NamedObject> found = all.stream().filter(visible).toList();
    if (found.size() > 1) {
      throw new AmbiguousNameException(name, found);
    }
    return found.stream().findFirst();
  }

  /** Whether the text is the id, or a prefix of it that is at least as long as a printed one. */
  static boolean matchesId(String id, String text) {
    return id.equals(text)
        || (text.length() >= DisplayNames.SHORT_ID_LENGTH && id.startsWith(text));
  }

  /** A name without the decoration that the log prints: a leading kind or a trailing id. */
  record ParsedName(List<EntityKind> kinds, String text) {
    static ParsedName of(List<EntityKind> kinds, String given) {
      String text = given.strip();
      for (EntityKind kind : kinds) {
        if (text.startsWith(kind + " ")) {
          return preferringId(List.of(kind), text.substring(text.indexOf(' ')).strip());
        }
      }
      return preferringId(kinds, text);
    }

    private static ParsedName preferringId(List<EntityKind> kinds, String text) {
      Matcher withId = NAME_WITH_ID.matcher(text);
      return new ParsedName(kinds, withId.matches() ? withId.group(1) : text);
    }
  }
}
