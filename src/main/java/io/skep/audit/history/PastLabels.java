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
  private static final int MAX_CACHE_SIZE = 10_000;

  /** Cached labels as of the object's event {@code sequenceNr}, valid for a log index range. */
  private record LabelSpan(
      long sequenceNr, long from, long until, Optional<Map<String, String>> labels) {}

  private final Function<String, EntityEvents> entities;
  private final Map<String, LabelSpan> cache = new HashMap<>();

  PastLabels(Function<String, EntityEvents> entities) {
    this.entities = entities;
  }

  /** Returns the labels that an event sets on its object; empty if the event has no spec. */
  static Optional<Map<String, String>> setByEvent(Object event) {
    return switch (event) {
      case ServiceEvent.ServiceCreated it -> labelsOrEmptyMap(it.spec().labels());
      case ServiceEvent.ServiceUpdated it -> labelsOrEmptyMap(it.spec().labels());
      case ServiceEvent.ServiceRolledBack it -> labelsOrEmptyMap(it.spec().labels());
      case NodeEvent.NodeJoined it -> labelsOrEmptyMap(it.spec().labels());
      case NodeEvent.NodeUpdated it -> labelsOrEmptyMap(it.spec().labels());
      case SecretEvent.SecretCreated it -> labelsOrEmptyMap(it.spec().labels());
      case SecretEvent.SecretUpdated it -> labelsOrEmptyMap(it.spec().labels());
      case ConfigEvent.ConfigCreated it -> labelsOrEmptyMap(it.spec().labels());
      case ConfigEvent.ConfigUpdated it -> labelsOrEmptyMap(it.spec().labels());
      case NetworkEvent.NetworkCreated it -> labelsOrEmptyMap(it.spec().labels());
      case VolumeEvent.VolumeCreated it -> labelsOrEmptyMap(it.spec().labels());
      default -> Optional.empty();
    };
  }

  private static Optional<Map<String, String>> labelsOrEmptyMap(
      @Nullable Map<String, String> labels) {
    return Optional.of(Immutable.sortedOrEmpty(labels));
  }

  /**
   * Returns the labels right after the event with this index, or a removed object's last labels.
   * Empty if the object did not exist yet, or if retention has removed its specs.
   */
  Optional<Map<String, String>> at(String persistenceId, long index) {
    LabelSpan cached = cache.get(persistenceId);
    if (cached != null && cached.from() <= index && index <= cached.until()) {
      return cached.labels();
    }
    EntityEvents events = entities.apply(persistenceId);
    LabelSpan cachedEarlier = cached != null && cached.from() <= index ? cached : null;
    long knownSequenceNr = cachedEarlier == null ? 0 : cachedEarlier.sequenceNr();
    long sequenceNr = lastMatching(events, knownSequenceNr, event -> event.index() <= index);
    Optional<Map<String, String>> labels =
        newestLabels(persistenceId, events, sequenceNr, knownSequenceNr + 1)
            .or(() -> cachedEarlier == null ? Optional.empty() : cachedEarlier.labels());
    if (cache.size() > MAX_CACHE_SIZE) {
      cache.clear();
    }
    cache.put(
        persistenceId,
        new LabelSpan(
            sequenceNr,
            sequenceNr == 0
                ? 0
                : firstFrom(events, sequenceNr).map(StoredEvent::index).orElse(index),
            firstFrom(events, sequenceNr + 1).map(next -> next.index() - 1).orElse(index),
            labels));
    return labels;
  }

  /** Returns the labels at a time, according to the managers' clocks. */
  Optional<Map<String, String>> at(String persistenceId, Instant time) {
    EntityEvents events = entities.apply(persistenceId);
    return newestLabels(
        persistenceId,
        events,
        lastMatching(events, 0, event -> !event.writtenAt().isAfter(time)),
        1);
  }

  /**
   * Returns the newest labels, searching backwards from one sequence number to the lowest. A
   * service's labels, and thus its owning team, may have changed in archived events, which are
   * missing before {@code contiguousFrom}. For that period, the first labels after the gap apply,
   * because the tasks of that period still belong to the service.
   */
  private static Optional<Map<String, String>> newestLabels(
      String persistenceId, EntityEvents events, long from, long lowest) {
    if (from < lowest) {
      return Optional.empty();
    }
    long contiguousFrom =
        EntityKind.of(persistenceId) == EntityKind.SERVICE ? events.contiguousFrom() : 1;
    return events
        .backwardsFrom(from, Math.max(lowest, contiguousFrom), PastLabels::labels)
        .findFirst()
        .or(
            () ->
                contiguousFrom > lowest
                    ? events.from(contiguousFrom).flatMap(each -> labels(each).stream()).findFirst()
                    : Optional.empty());
  }

  private static Optional<Map<String, String>> labels(StoredEvent event) {
    return setByEvent(LoggedEvents.of(event).recorded().event());
  }

  /** Binary search for the last sequence number that passes, given one that is known to pass. */
  private static long lastMatching(
      EntityEvents events, long knownSequenceNr, Predicate<StoredEvent> passes) {
    long low = knownSequenceNr;
    long high = events.lastSequenceNr();
    // Probes the next two events first, because callers mostly read the log in order.
    long probe = low + 1;
    while (low < high) {
      if (firstFrom(events, probe).filter(passes).isPresent()) {
        low = probe;
      } else {
        high = probe - 1;
      }
      probe = low == knownSequenceNr + 1 ? low + 1 : (low + high + 1) / 2;
    }
    return low;
  }

  private static Optional<StoredEvent> firstFrom(EntityEvents events, long sequenceNr) {
    return sequenceNr > events.lastSequenceNr()
        ? Optional.empty()
        : events
            .between(sequenceNr, sequenceNr)
            .findFirst()
            .or(() -> events.from(sequenceNr).findFirst());
  }
}
