package io.skep.audit.history;

import io.skep.access.Kind;
import io.skep.access.Sight;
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

/**
 * Filters and redacts events and swarm state by a client's read permissions ({@link Sight}). Reads
 * from disk unless the client may read everything. Each request needs its own instance.
 */
public final class EventSight {
  private final Sight sight;
  private final boolean isWhole;
  private final Function<String, EntityEvents> entities;
  private final EventTopics topics;

  /** {@code entities} returns an entity's events by its persistence id. */
  public EventSight(Sight sight, Function<String, EntityEvents> entities) {
    this.sight = sight;
    this.isWhole = sight.isWhole();
    this.entities = entities;
    this.topics = new EventTopics(entities);
  }

  public Sight sight() {
    return sight;
  }

  /** Whether the client may see the event, once it is {@linkplain #shown redacted}. */
  public synchronized boolean sees(LoggedEvent event) {
    return isWhole || sight.sees(topics.of(event));
  }

  /** Whether the client may see the event, and also its object as it was before the event. */
  public synchronized boolean seesWholly(LoggedEvent event) {
    return isWhole || (sees(event) && sight.sees(topics.before(event)));
  }

  /** Whether the client may see what happened to a service's containers at the given time. */
  public synchronized boolean seesService(String id, Instant time) {
    return isWhole || sight.sees(topics.ofService(id, time));
  }

  public boolean hasSeen(String persistenceId) {
    return isWhole
        || entities.apply(persistenceId).from(1).map(LoggedEvents::of).anyMatch(this::sees);
  }

  /** Returns the events that the client may see, redacted. */
  public List<LoggedEvent> only(List<LoggedEvent> events) {
    return isWhole ? events : events.stream().filter(this::sees).map(this::shown).toList();
  }

  /** Removes the previous spec from a rollback event if the client may not read that spec. */
  public LoggedEvent shown(LoggedEvent event) {
    if (!(event.recorded().event() instanceof ServiceRolledBack back)
        || back.previousSpec() == null
        || sight.reads(Kind.SERVICE, back.previousSpec().labels())) {
      return event;
    }
    ServiceRolledBack without =
        new ServiceRolledBack(
            back.spec(),
            null,
            back.status(),
            back.registryAuth(),
            null,
            back.toRevision(),
            back.addresses());
    return event.with(new Recorded<>(event.recorded().meta(), without));
  }

  /** Returns a view with only what the client may read. Events must not be applied to it. */
  public SwarmView view(SwarmView all) {
    return ReadableViews.of(all, sight);
  }

  /**
   * Returns the state against which to describe a visible event. If the event made a service
   * visible to the client, the old spec is hidden, so that the description lists only the new
   * labels.
   *
   * @param before the unfiltered state before the event
   */
  public SwarmView before(SwarmView before, LoggedEvent event) {
    if (isWhole || event.kind() != EntityKind.SERVICE || seesWholly(event)) {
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
    ServiceSpec left = spec;
    for (String key : Immutable.sortedOrEmpty(spec.labels()).keySet()) {
      left = left.withoutLabel(key);
    }
    return left;
  }
}
