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

/** Selects events by a {@link Query}. Stateful and not thread-safe, so use one per stream. */
public final class EventFilter implements Predicate<LoggedEvent> {
  /**
   * The criteria. An empty field matches all events, and the times are inclusive.
   *
   * @param service an id or a name; also selects the service's tasks
   * @param object the name or id of an object of any kind
   * @param principal such as {@code user:root(0)} or {@code root}; for a node, its id or hostname
   * @param request comma-separated request ids; selects their events and all consequences
   */
  public record Query(
      Optional<String> service,
      Optional<String> object,
      Optional<String> principal,
      Optional<Instant> since,
      Optional<Instant> until,
      Optional<String> request,
      Category category) {}

  public enum Category {
    ALL,
    /**
     * Events that clients caused directly, without their consequences. Excludes the
     * acknowledgements of event subscribers, which affect nobody else.
     */
    COMMANDS,
    /** Commands that were refused. */
    REFUSED
  }

  /** How many events caused by the selected requests are remembered; they take about 10 MB. */
  private static final int MAX_CONSEQUENCES = 100_000;

  private final Query query;
  private final List<ObjectFilter> objects;
  private final Optional<ObjectFilter> principalNode;
  private final TreeSet<Long> consequences = new TreeSet<>(); // by log index

  /** The filter must be given the events in log order. */
  public EventFilter(Query query, EventHistory eventHistory) {
    this.query = query;
    this.objects =
        Stream.concat(
                query.service().map(name -> ObjectFilter.ofService(name, eventHistory)).stream(),
                query.object().map(name -> ObjectFilter.of(name, eventHistory)).stream())
            .toList();
    this.principalNode = query.principal().map(name -> ObjectFilter.of(name, eventHistory));
  }

  @Override
  public boolean test(LoggedEvent event) {
    boolean isCaused = query.request().map(id -> isCausedBy(event, id)).orElse(true);
    Instant time = event.recorded().meta().time();
    return isCaused
        && isInCategory(query.category(), event)
        && query.since().map(since -> !time.isBefore(since)).orElse(true)
        && query.until().map(until -> !time.isAfter(until)).orElse(true)
        && query.principal().map(name -> isByPrincipal(event, name) || isByNode(event)).orElse(true)
        && objects.stream().allMatch(object -> object.test(event));
  }

  public static boolean isInCategory(Category category, LoggedEvent event) {
    Meta meta = event.recorded().meta();
    return switch (category) {
      case ALL -> true;
      case REFUSED -> event.kind() == EntityKind.REFUSAL;
      case COMMANDS ->
          meta.cause().eventIndex().isEmpty()
              && meta.principal().isClient()
              && event.kind() != EntityKind.REFUSAL
              && !(event.recorded().event() instanceof EventsAcknowledged);
    };
  }

  /** Whether one of the requests caused the event, directly or through other events. */
  private boolean isCausedBy(LoggedEvent event, String request) {
    Cause cause = event.recorded().meta().cause();
    OptionalLong causeIndex = cause.eventIndex();
    boolean isCaused =
        causeIndex.isPresent()
            ? consequences.contains(causeIndex.getAsLong())
            : Stream.of(request.split(",")).anyMatch(cause::isFromRequest);
    if (isCaused) {
      consequences.add(event.index());
      if (consequences.size() > MAX_CONSEQUENCES) {
        consequences.pollFirst();
      }
    }
    return isCaused;
  }

  private boolean isByNode(LoggedEvent event) {
    Principal principal = event.recorded().meta().principal();
    String node = EntityKind.NODE.persistenceId(principal.name().replaceFirst("@[^@.]*$", ""));
    return principal.kind().equals("node")
        && principalNode.filter(it -> it.matchesEntity(node)).isPresent();
  }

  /** Matches a principal such as {@code user:root(0)@MANAGER_ID} in full or by its parts. */
  private static boolean isByPrincipal(LoggedEvent event, String principal) {
    String qualified = event.recorded().meta().principal().toString();
    String name = event.recorded().meta().principal().name();
    String withoutNode = name.replaceFirst("@[^@.]*$", "");
    String user = withoutNode.replaceFirst("\\(\\d+\\)$", "");
    return qualified.equals(principal)
        || qualified.startsWith(principal + "@")
        || name.equals(principal)
        || withoutNode.equals(principal)
        || (event.recorded().meta().principal().isTask() && withoutNode.startsWith(principal + "."))
        || user.equals(principal)
        // Also accepts the form in which the access policy names local users.
        || (qualified.startsWith("user:") && principal.equals("unix:" + user));
  }
}
