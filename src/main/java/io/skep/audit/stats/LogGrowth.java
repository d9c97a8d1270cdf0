package io.skep.audit.stats;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.LoggedEvents;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.OneOffNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * How fast the event log has grown in the last hour. Estimated from a sample of the log itself, so
 * that it is known right after a start.
 *
 * @param window the time span that the figures cover
 * @param topWriter the service whose own events and task events take the most space
 */
public record LogGrowth(
    Duration window, double eventsPerSecond, double bytesPerSecond, Optional<Writer> topWriter) {
  public static final LogGrowth NONE = new LogGrowth(Duration.ZERO, 0, 0, Optional.empty());

  private static final Duration MAX_WINDOW = Duration.ofHours(1);
  private static final Duration MIN_WINDOW = Duration.ofMinutes(1);
  private static final int MAX_SAMPLES = 500;

  /** The bytes stored per event besides its payload, its type and the name of its entity. */
  private static final int OVERHEAD_BYTES = 150;

  /** A service and its share of the growth, from 0 to 1. */
  public record Writer(String service, double share) {}

  /** Estimates the growth; reads up to {@link #MAX_SAMPLES} events from disk. */
  public static LogGrowth of(EventLog log, Instant now) {
    long last = log.lastIndex();
    EventHistory history = new EventHistory(log);
    long lastBeforeWindow =
        EventTimes.lastIndexAt(after -> history.eventsAfter(after, 1), last, now.minus(MAX_WINDOW));
    long from = Math.max(lastBeforeWindow, log.lastArchivedIndex());
    Optional<StoredEvent> first = log.get(from + 1);
    if (from >= last || first.isEmpty()) {
      return NONE;
    }
    Duration span =
        lastBeforeWindow > log.lastArchivedIndex()
            ? MAX_WINDOW
            : Duration.between(first.get().writtenAt(), now);
    Duration window =
        Collections.min(List.of(MAX_WINDOW, Collections.max(List.of(span, MIN_WINDOW))));
    long count = last - from;
    int samples = (int) Math.min(count, MAX_SAMPLES);
    Map<String, Long> byService = new HashMap<>();
    // Sample at random, because even steps could coincide with the period of a restart loop.
    RandomGenerator random = new SplittableRandom(last);
    long bytes = 0;
    for (int sample = 0; sample < samples; sample++) {
      long index =
          from + 1 + random.nextLong(count * sample / samples, count * (sample + 1) / samples);
      StoredEvent event = log.get(index).orElse(null);
      if (event != null) {
        long size = size(event);
        bytes += size;
        serviceName(log, event).ifPresent(name -> byService.merge(name, size, Long::sum));
      }
    }
    double totalBytes = Math.max(1, bytes);
    double eventsPerSecond = count / (window.toMillis() / 1e3);
    return new LogGrowth(
        window,
        eventsPerSecond,
        eventsPerSecond * bytes / samples,
        byService.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(top -> new Writer(top.getKey(), top.getValue() / totalBytes)));
  }

  private static long size(StoredEvent event) {
    return (long) OVERHEAD_BYTES
        + (event.isEmptied() ? 0 : event.bytes().length) // emptied: retention removed the payload
        + event.manifest().length()
        + event.persistenceId().length();
  }

  private static Optional<String> serviceName(EventLog log, StoredEvent event) {
    EntityKind kind = EntityKind.of(event.persistenceId());
    if (kind != EntityKind.TASK && kind != EntityKind.SERVICE) {
      return Optional.empty();
    }
    return log.streamEntity(event.persistenceId(), 1, 1)
        .findFirst()
        .map(
            first ->
                switch (LoggedEvents.of(first).recorded().event()) {
                  // A one-off task (skep run) counts for the service it was started from.
                  case TaskEvent.TaskCreated task ->
                      OneOffNames.realServiceName(task.serviceName());
                  case ServiceEvent.ServiceCreated service -> service.spec().name();
                  default -> null;
                });
  }
}
