package io.skep.audit.retention;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.LoggedEvents;
import io.skep.entity.CommandResult;
import io.skep.entity.retention.DerivedState;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.journal.SwarmJournal;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.state.DerivedStates;
import io.skep.state.Horizon;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the horizon, the log index from which the event history is complete. An earlier event is
 * "emptied" (its payload is erased) if its object no longer exists, or if it is a {@linkplain
 * SupersededUpdates superseded job run or scaling}. A view is the swarm's state at an index.
 *
 * <p>Records the new horizon first, as a {@link HistoryRemoved} event, and then erases. After a
 * crash in between, the next leader continues. Blocks, and is used by one thread of the leader.
 */
public final class HistoryRetention {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRetention.class);
  private static final String HORIZON_ENTITY = EntityKind.HISTORY.persistenceId(HistoryRemoved.ID);
  private static final int PAGE_SIZE = 1_000;

  /** How many events the horizon may advance in one step, which limits memory use. */
  private static final int MAX_STEP_EVENTS = 50_000;

  /** A step waits for this many expired events, unless one exceeds the maximum age by 10%. */
  private static final int MIN_STEP_EVENTS = 10_000;

  private static final int MAX_CONCURRENT_WRITES = 100;

  /** Limits the state stored with a horizon, in units of about 10 bytes, to fit a Raft entry. */
  private static final long MAX_DERIVED_STATE_SIZE = 200_000;

  private final SwarmJournal journal;
  private final EventLog log;
  private final LiveView view;
  private final EventHistory history;
  private final RetentionSettings settings;
  private final BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder;
  private final InstantSource clock;
  private final Throttle throttle;

  /** The index up to which a search found nothing to remove; may be past the horizon. */
  private long searchedIndex;

  public HistoryRetention(
      SwarmJournal journal,
      LiveView view,
      RetentionSettings settings,
      BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder,
      InstantSource clock,
      Throttle throttle) {
    this.journal = journal;
    this.log = journal.log();
    this.view = view;
    this.history = new EventHistory(log);
    this.settings = settings;
    this.recorder = recorder;
    this.clock = clock;
    this.throttle = throttle;
  }

  /** Completes the removal that a previous leader recorded but may not have finished. */
  void finishRemoval() {
    List<StoredEvent> horizons = log.readEntity(HORIZON_ENTITY);
    if (!horizons.isEmpty()
        && LoggedEvents.of(horizons.getLast()).recorded().event() instanceof HistoryRemoved last
        && last.index() > log.lastArchivedIndex()) {
      finishRemoval(findRemovable(last.from(), viewAt(last.index())), last);
    }
  }

  /** Erases the removable events, and the events that recorded earlier horizons. */
  private void finishRemoval(Removable removable, HistoryRemoved removed) {
    emptyObjects(removable.gone(), removed.index());
    removable.superseded().forEach(this::emptyEvents);
    long newest = log.readEntity(HORIZON_ENTITY).getLast().index();
    journal.removePayloads(HORIZON_ENTITY, newest - 1).toCompletableFuture().join();
  }

  /** Advances the horizon if due. Returns whether to call again immediately. */
  public boolean advance() {
    Horizon horizon = view.current().horizon();
    long from = Math.max(horizon.index(), searchedIndex);
    long next = Math.min(dueIndex(from), from + MAX_STEP_EVENTS);
    if (next <= from) {
      return false;
    }
    SwarmView pastView = viewAt(next);
    Removable removable = findRemovable(from, pastView);
    if (removable.gone().isEmpty() && removable.superseded().isEmpty()) {
      searchedIndex = next;
      return true;
    }
    // Restart counts and allocator positions cannot be replayed once the events are erased.
    DerivedState derived = DerivedStates.extract(pastView);
    if (derived.estimatedSize() > MAX_DERIVED_STATE_SIZE) {
      LOG.warn("the history is kept: the state at event {} is too large to be recorded", next);
      return false;
    }
    long events = horizon.events() + count(removable, next);
    Instant time = log.get(next).map(StoredEvent::writtenAt).orElseThrow();
    HistoryRemoved removed = new HistoryRemoved(next, time, from, events, derived);
    record(recorder, removed, clock.instant());
    finishRemoval(removable, removed);
    LOG.info(
        "the history is complete from event {} of {} on; {} earlier ones have no content",
        next,
        time,
        events);
    return true;
  }

  /** Returns the index of the last event beyond the age or size limit; 0 for none. */
  private long dueIndex(long from) {
    Instant now = clock.instant();
    long last = view.current().index();
    // Events stay at least as long as the idempotency keys of API requests are remembered.
    Optional<Duration> age = settings.age().map(this::atLeastIdempotencyTtl);
    long lastExpired = age.map(limit -> lastIndexAt(now.minus(limit), last)).orElse(0L);
    boolean overdue =
        age.isPresent()
            && lastExpired > from
            && lastIndexAt(now.minus(age.get()).minus(age.get().dividedBy(10)), last) > from;
    if (overdue || lastExpired - from >= MIN_STEP_EVENTS) {
      return lastExpired;
    }
    boolean tooLarge =
        settings.bytes().isPresent() && journal.flushedBytes().orElse(0) > settings.bytes().get();
    long tenthOfLog = from + Math.max(MIN_STEP_EVENTS, (last - from) / 10);
    return tooLarge
        ? Math.min(tenthOfLog, lastIndexAt(now.minus(settings.idempotencyTtl()), last))
        : 0;
  }

  private Duration atLeastIdempotencyTtl(Duration age) {
    return age.compareTo(settings.idempotencyTtl()) < 0 ? settings.idempotencyTtl() : age;
  }

  private long lastIndexAt(Instant time, long last) {
    return EventTimes.lastIndexAt(after -> history.eventsAfter(after, 1), last, time);
  }

  private SwarmView viewAt(long index) {
    SwarmView pastView =
        view.at(index, after -> throttle.runThenPause(() -> history.eventsAfter(after, PAGE_SIZE)));
    // isAhead: the horizon lies past this index, so the view may lack objects with emptied events.
    if (pastView.index() != index || pastView.horizon().isAhead()) {
      throw new CancellationException("the state after event " + index + " is not known yet");
    }
    return pastView;
  }

  /** The persistence IDs of removed objects, and the indexes of superseded updates by service. */
  private record Removable(Set<String> gone, Map<String, List<Long>> superseded) {}

  private Removable findRemovable(long afterIndex, SwarmView pastView) {
    SupersededUpdates superseded = new SupersededUpdates(log);
    Set<String> gone = new LinkedHashSet<>();
    long position = afterIndex;
    while (position < pastView.index()) {
      long startNanos = System.nanoTime();
      List<StoredEvent> page =
          log.read(position, (int) Math.min(PAGE_SIZE, pastView.index() - position));
      for (StoredEvent event : page) {
        String id = event.persistenceId();
        boolean isService = EntityKind.of(id) == EntityKind.SERVICE;
        if (!pastView.isGone(id)) {
          if (isService) {
            superseded.add(event);
          }
        } else if (isService || !event.isEmptied()) {
          gone.add(id); // A service takes several writes to erase, so it may be only partly erased.
        }
      }
      throttle.pause(startNanos);
      position = page.getLast().index();
    }
    return new Removable(gone, superseded.indexesByService());
  }

  private long count(Removable removable, long until) {
    long total = removable.superseded().values().stream().mapToLong(List::size).sum();
    for (String id : removable.gone()) {
      total += throttle.runThenPause(() -> countEmptiable(id, until));
    }
    return total;
  }

  /**
   * Counts the object's events that still have a payload. Returns 0 if any is after {@code until},
   * as for a request whose idempotency key was reused after the horizon.
   */
  private long countEmptiable(String persistenceId, long until) {
    var indexes =
        log.streamEntity(persistenceId)
            .filter(event -> !event.isEmptied())
            .mapToLong(StoredEvent::index)
            .summaryStatistics();
    return indexes.getMax() > until ? 0 : indexes.getCount();
  }

  /** Writes a retention event, and returns once the view has applied it. */
  static void record(
      BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder,
      HistoryEvent event,
      Instant now) {
    Meta meta =
        new Meta(
            now,
            Principal.system("retention"),
            Cause.command("retention-" + event.index(), "retention"));
    CommandResult result = recorder.apply(event, meta).toCompletableFuture().join();
    if (!(result instanceof CommandResult.Done)) {
      throw new CancellationException("the horizon could not be recorded: " + result);
    }
  }

  private void emptyEvents(String service, List<Long> indexes) {
    for (List<Long> batch : indexes.stream().gather(Gatherers.windowFixed(PAGE_SIZE)).toList()) {
      long startNanos = System.nanoTime();
      journal.removePayloadsAt(service, batch).toCompletableFuture().join();
      throttle.pause(startNanos);
    }
  }

  private void emptyObjects(Set<String> gone, long until) {
    List<String> all = List.copyOf(gone);
    for (int i = 0; i < all.size(); i += MAX_CONCURRENT_WRITES) {
      List<String> batch = all.subList(i, Math.min(all.size(), i + MAX_CONCURRENT_WRITES));
      throttle.runThenPause(
          () -> {
            List<CompletableFuture<?>> written = new ArrayList<>();
            for (String id : batch) {
              if (countEmptiable(id, until) > 0) {
                written.add(journal.removePayloads(id, until).toCompletableFuture());
              }
            }
            return CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).join();
          });
    }
  }
}
