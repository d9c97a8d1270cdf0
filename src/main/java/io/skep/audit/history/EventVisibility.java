package io.skep.audit.history;

import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Filters and redacts events and swarm state by a client's read permissions ({@link
 * HistoryVisibility}). Unless the client may read everything, each check reads past events from
 * disk. Each request needs its own instance.
 */
public final class EventVisibility {
  private final HistoryVisibility permissions;
  private final boolean isUnrestricted;
  private final Function<String, EntityEvents> entities;
  private final EventTopics topics; // gives an event's kind, labels and owner, for access checks

  /** {@code entities} returns an entity's events by its persistence id. */
  public EventVisibility(
      HistoryVisibility permissions,
      Function<String, EntityEvents> entities,
      Supplier<SwarmView> currentView) {
    this.permissions = permissions;
    this.isUnrestricted = permissions.isUnrestricted();
    this.entities = entities;
    this.topics = new EventTopics(entities, currentView);
  }

  public HistoryVisibility permissions() {
    return permissions;
  }

  /** Whether the client may see the event, once it is {@linkplain #redact redacted}. */
  public synchronized boolean canSee(LoggedEvent event) {
    return isUnrestricted || permissions.canSee(topics.of(event));
  }

  /** Whether the client may see the event, and also its object as it was before the event. */
  public synchronized boolean canSeeBeforeAndAfter(LoggedEvent event) {
    return isUnrestricted || (canSee(event) && permissions.canSee(topics.before(event)));
  }

  /** Whether the client may see what happened to a service's containers at the given time. */
  public synchronized boolean canSeeService(String id, Instant time) {
    return isUnrestricted || permissions.canSee(topics.ofService(id, time));
  }

  public boolean canSeeAnyEventOf(String persistenceId) {
    return isUnrestricted
        || entities.apply(persistenceId).from(1).map(LoggedEvents::of).anyMatch(this::canSee);
  }

  public List<LoggedEvent> visibleEvents(List<LoggedEvent> events) {
    return isUnrestricted
        ? events
        : events.stream().filter(this::canSee).map(this::redact).toList();
  }

  /** Removes the previous spec from a rollback event if the client may not read that spec. */
  public LoggedEvent redact(LoggedEvent event) {
    if (!(event.recorded().event() instanceof ServiceRolledBack rollback)
        || rollback.previousSpec() == null
        || permissions.canSeeObject(Kind.SERVICE, rollback.previousSpec().labels())) {
      return event;
    }
    ServiceRolledBack redacted =
        new ServiceRolledBack(
            rollback.spec(),
            null,
            rollback.status(),
            rollback.registryAuth(),
            null,
            rollback.toRevision(),
            rollback.addresses());
    return event.with(new Recorded<>(event.recorded().meta(), redacted));
  }

  /** Returns the swarm state with only what the client may read. Do not apply events to it. */
  public SwarmView readableView(SwarmView all) {
    return ReadableViews.of(all, permissions);
  }

  /**
   * Returns the state from before a visible event, as the base for describing what the event
   * changed. If the event made a service visible to the client, the old spec is replaced by the new
   * one without labels, so that the description shows only the labels as changed.
   */
  public SwarmView visibleStateBefore(SwarmView before, LoggedEvent event) {
    if (isUnrestricted || event.kind() != EntityKind.SERVICE || canSeeBeforeAndAfter(event)) {
      return before;
    }
    ServiceId id = new ServiceId(event.id());
    return before
        .apply(event)
        .service(id)
        .filter(after -> before.service(id).isPresent())
        .map(after -> ReadableViews.withSpec(before, id, unlabelled(after.value().spec())))
        .orElse(before);
  }

  private static ServiceSpec unlabelled(ServiceSpec spec) {
    ServiceSpec stripped = spec;
    for (String key : Immutable.sortedOrEmpty(spec.labels()).keySet()) {
      stripped = stripped.withoutLabel(key);
    }
    return stripped;
  }
}
