package io.skep.audit.history;

import io.skep.entity.subscription.SubscriptionEvent.EventsAcknowledged;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects events by object, principal, time, request and outcome. Not thread-safe, and keeps a
 * cache, so each stream needs a filter of its own.
 */
public final class EventFilter implements Predicate<LoggedEvent> {
  /**
   * The criteria; an empty field matches all events.
   *
   * @param service an id or a name; selects its tasks too
   * @param object the name or id of an object of any kind
   * @param principal a form such as {@code user:root(0)} or {@code root}; of a node, its id or
   *     hostname
   * @param since the first moment
   * @param until the last moment
   * @param request the ids of requests, separated by commas: selects what they did, and all that
   *     followed
   */
  public record Query(
      Optional<String> service,
      Optional<String> object,
      Optional<String> principal,
      Optional<Instant> since,
      Optional<Instant> until,
      Optional<String> request,
      Part part) {}

  /** A part of the log. */
  public enum Part {
    /** All events. */
    ALL,
    /**
     * What users did themselves; not what followed from it, nor what the swarm did. Without the
     * acknowledgements of subscribers, which change nothing for others.
     */
    COMMANDS,
    /** Commands that were refused. */
    REFUSED
  }

  /** How many consequences of a request are remembered, the newest ones; some 10 MB. */
  private static final int CONSEQUENCES = 100_000;

  private final Query query;
  private final List<ObjectFilter> objects;
  private final Optional<ObjectFilter> author;
  private final TreeSet<Long> consequences = new TreeSet<>();

  /** Creates a filter for events that are tested in the order of the log. */
  public EventFilter(Query query, EventHistory eventHistory) {
    this.query = query;
    this.objects =
        Stream.concat(
                query.service().map(name -> ObjectFilter.ofService(name, eventHistory)).stream(),
                query.object().map(name -> ObjectFilter.of(name, eventHistory)).stream())
            .toList();
    this.author = query.principal().map(name -> ObjectFilter.of(name, eventHistory));
  }

  @Override
  public boolean test(LoggedEvent event) {
    boolean follows = query.request().map(id -> follows(event, id)).orElse(true);
    Instant time = event.recorded().meta().time();
    return follows
        && isIn(query.part(), event)
        && query.since().map(since -> !time.isBefore(since)).orElse(true)
        && query.until().map(until -> !time.isAfter(until)).orElse(true)
        && query.principal().map(name -> isBy(event, name) || isByNode(event)).orElse(true)
        && objects.stream().allMatch(object -> object.test(event));
  }

  /** Whether an event is in this part of the log. */
  public static boolean isIn(Part part, LoggedEvent event) {
    Meta meta = event.recorded().meta();
    return switch (part) {
      case ALL -> true;
      case REFUSED -> event.kind() == EntityKind.REFUSAL;
      case COMMANDS ->
          meta.cause().eventIndex().isEmpty()
              && meta.principal().isClient()
              && event.kind() != EntityKind.REFUSAL
              && !(event.recorded().event() instanceof EventsAcknowledged);
    };
  }

  /** Whether the request caused the event, directly or through others. */
  private boolean follows(LoggedEvent event, String request) {
    Cause cause = event.recorded().meta().cause();
    OptionalLong earlier = cause.eventIndex();
    boolean follows =
        earlier.isPresent()
            ? consequences.contains(earlier.getAsLong())
            : Stream.of(request.split(",")).anyMatch(cause::isOf);
    if (follows) {
      consequences.add(event.index());
      if (consequences.size() > CONSEQUENCES) {
        consequences.pollFirst();
      }
    }
    return follows;
  }

  private boolean isByNode(LoggedEvent event) {
    Principal principal = event.recorded().meta().principal();
    String node = EntityKind.NODE.persistenceId(principal.name().replaceFirst("@[^@.]*$", ""));
    return principal.kind().equals("node") && author.filter(it -> it.isKnown(node)).isPresent();
  }

  private static boolean isBy(LoggedEvent event, String wanted) {
    String whole = event.recorded().meta().principal().toString();
    String name = event.recorded().meta().principal().name();
    String anywhere = name.replaceFirst("@[^@.]*$", "");
    String user = anywhere.replaceFirst("\\(\\d+\\)$", "");
    return whole.equals(wanted)
        || whole.startsWith(wanted + "@")
        || name.equals(wanted)
        || anywhere.equals(wanted)
        || (event.recorded().meta().principal().isTask() && anywhere.startsWith(wanted + "."))
        || user.equals(wanted)
        // As in grants.
        || (whole.startsWith("user:") && wanted.equals("unix:" + user));
  }
}
