package io.skep.audit.history;

import io.skep.entity.config.ConfigEvent;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.volume.VolumeEvent;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the labels that an object had at a point in the log, from a few of its own events. Needs no
 * swarm state, and so also works for removed objects. Reads from disk; not thread-safe.
 */
final class PastLabels {
  private static final int REMEMBERED = 10_000;

  /**
   * An object's cached labels for the log indexes between two of its consecutive events.
   *
   * @param number the sequence number of the earlier event
   * @param until the last index that is known to precede the later event
   */
  private record Span(long number, long from, long until, Optional<Map<String, String>> labels) {}

  private final Function<String, EntityEvents> entities;
  private final Map<String, Span> spans = new HashMap<>();

  PastLabels(Function<String, EntityEvents> entities) {
    this.entities = entities;
  }

  /** Returns the labels that an event sets on its object; empty if the event has no spec. */
  static Optional<Map<String, String>> givenBy(Object event) {
    return switch (event) {
      case ServiceEvent.ServiceCreated it -> some(it.spec().labels());
      case ServiceEvent.ServiceUpdated it -> some(it.spec().labels());
      case ServiceEvent.ServiceRolledBack it -> some(it.spec().labels());
      case NodeEvent.NodeJoined it -> some(it.spec().labels());
      case NodeEvent.NodeUpdated it -> some(it.spec().labels());
      case SecretEvent.SecretCreated it -> some(it.spec().labels());
      case SecretEvent.SecretUpdated it -> some(it.spec().labels());
      case ConfigEvent.ConfigCreated it -> some(it.spec().labels());
      case ConfigEvent.ConfigUpdated it -> some(it.spec().labels());
      case NetworkEvent.NetworkCreated it -> some(it.spec().labels());
      case VolumeEvent.VolumeCreated it -> some(it.spec().labels());
      default -> Optional.empty();
    };
  }

  private static Optional<Map<String, String>> some(@Nullable Map<String, String> labels) {
    return Optional.of(Immutable.sortedOrEmpty(labels));
  }

  /**
   * Returns the labels right after the event with this index, or a removed object's last labels.
   * Empty if the object did not exist yet, or if retention has removed its specs.
   */
  Optional<Map<String, String>> at(String persistenceId, long index) {
    Span known = spans.get(persistenceId);
    if (known != null && known.from() <= index && index <= known.until()) {
      return known.labels();
    }
    EntityEvents events = entities.apply(persistenceId);
    Span earlier = known != null && known.from() <= index ? known : null;
    long least = earlier == null ? 0 : earlier.number();
    long number = lastThat(events, least, event -> event.index() <= index);
    Optional<Map<String, String>> labels =
        newest(persistenceId, events, number, least + 1)
            .or(() -> earlier == null ? Optional.empty() : earlier.labels());
    if (spans.size() > REMEMBERED) {
      spans.clear();
    }
    spans.put(
        persistenceId,
        new Span(
            number,
            number == 0 ? 0 : first(events, number).map(StoredEvent::index).orElse(index),
            first(events, number + 1).map(next -> next.index() - 1).orElse(index),
            labels));
    return labels;
  }

  /** Returns the labels at a time, according to the managers' clocks. */
  Optional<Map<String, String>> at(String persistenceId, Instant time) {
    EntityEvents events = entities.apply(persistenceId);
    return newest(
        persistenceId, events, lastThat(events, 0, event -> !event.writtenAt().isAfter(time)), 1);
  }

  /**
   * Returns the newest labels between two sequence numbers. A service's labels, and thus its owning
   * team, may have changed in archived events. For that period, the first labels after the archived
   * events apply, because the tasks of that period still belong to the service.
   */
  private static Optional<Map<String, String>> newest(
      String persistenceId, EntityEvents events, long from, long lowest) {
    if (from < lowest) {
      return Optional.empty();
    }
    long unbroken = EntityKind.of(persistenceId) == EntityKind.SERVICE ? events.unbrokenFrom() : 1;
    return events
        .backFrom(from, Math.max(lowest, unbroken), PastLabels::labels)
        .findFirst()
        .or(
            () ->
                unbroken > lowest
                    ? events.from(unbroken).flatMap(each -> labels(each).stream()).findFirst()
                    : Optional.empty());
  }

  private static Optional<Map<String, String>> labels(StoredEvent event) {
    return givenBy(LoggedEvents.of(event).recorded().event());
  }

  /** Binary search for the last sequence number that passes, given one that is known to pass. */
  private static long lastThat(EntityEvents events, long least, Predicate<StoredEvent> passes) {
    long low = least;
    long high = events.last();
    // Probes the next event first, because callers mostly read the log in order.
    long tried = low + 1;
    while (low < high) {
      if (first(events, tried).filter(passes).isPresent()) {
        low = tried;
      } else {
        high = tried - 1;
      }
      tried = low == least + 1 ? low + 1 : (low + high + 1) / 2;
    }
    return low;
  }

  private static Optional<StoredEvent> first(EntityEvents events, long number) {
    return number > events.last()
        ? Optional.empty()
        : events.between(number, number).findFirst().or(() -> events.from(number).findFirst());
  }
}
