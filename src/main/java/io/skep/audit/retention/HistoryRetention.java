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
 * Advances the horizon, the event from which the history is complete. Earlier events are emptied
 * (lose their content) if their object no longer exists, or if they are {@linkplain ReplacedUpdates
 * superseded job runs and scalings}.
 *
 * <p>Records the new horizon first, and then empties the events. After a crash in between, the next
 * leader continues. Blocks, and is used by one thread of the leader.
 */
public final class HistoryRetention {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRetention.class);
  private static final String HORIZONS = EntityKind.HISTORY.persistenceId(HistoryRemoved.ID);
  private static final int PAGE = 1_000;

  /** How many events the horizon may advance in one step, which limits memory use. */
  private static final int LONGEST_STEP = 50_000;

  /** The horizon does not advance by fewer events, unless they are 10% over the maximum age. */
  private static final int WORTH_A_HORIZON = 10_000;

  private static final int TOGETHER = 100;

  /** In units of about ten bytes. The horizon's event must fit into a Raft entry. */
  private static final long MOST_NUMBERS = 200_000;

  private final SwarmJournal journal;
  private final EventLog log;
  private final LiveView view;
  private final EventHistory history;
  private final RetentionSettings settings;
  private final BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder;
  private final InstantSource clock;
  private final Pace pace;

  /** The index up to which a search found nothing to remove; may be past the horizon. */
  private long searched;

  public HistoryRetention(
      SwarmJournal journal,
      LiveView view,
      RetentionSettings settings,
      BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder,
      InstantSource clock,
      Pace pace) {
    this.journal = journal;
    this.log = journal.log();
    this.view = view;
    this.history = new EventHistory(log);
    this.settings = settings;
    this.recorder = recorder;
    this.clock = clock;
    this.pace = pace;
  }

  /** Completes the removal that a previous leader recorded but may not have finished. */
  void finish() {
    List<StoredEvent> horizons = log.readEntity(HORIZONS);
    if (!horizons.isEmpty()
        && LoggedEvents.of(horizons.getLast()).recorded().event() instanceof HistoryRemoved last
        && last.index() > log.archived()) {
      finish(removable(last.from(), at(last.index())), last);
    }
  }

  /** Empties the removable events, and the events that recorded earlier horizons. */
  private void finish(Removable removable, HistoryRemoved removed) {
    empty(removable.gone(), removed.index());
    removable.replaced().forEach(this::emptyEach);
    long newest = log.readEntity(HORIZONS).getLast().index();
    journal.empty(HORIZONS, newest - 1).toCompletableFuture().join();
  }

  /** Advances the horizon if due. Returns whether to call again immediately. */
  public boolean advance() {
    Horizon horizon = view.current().horizon();
    long from = Math.max(horizon.index(), searched);
    long next = Math.min(due(from), from + LONGEST_STEP);
    if (next <= from) {
      return false;
    }
    SwarmView then = at(next);
    Removable removable = removable(from, then);
    if (removable.gone().isEmpty() && removable.replaced().isEmpty()) {
      searched = next;
      return true;
    }
    DerivedState derived = DerivedStates.of(then);
    if (derived.size() > MOST_NUMBERS) {
      LOG.warn("the history is kept: the state at event {} is too large to be recorded", next);
      return false;
    }
    long events = horizon.events() + count(removable, next);
    Instant time = log.get(next).map(StoredEvent::writtenAt).orElseThrow();
    HistoryRemoved removed = new HistoryRemoved(next, time, from, events, derived);
    record(recorder, removed, clock.instant());
    finish(removable, removed);
    LOG.info(
        "the history is complete from event {} of {} on; {} earlier ones have no content",
        next,
        time,
        events);
    return true;
  }

  /** Returns the index of the last event beyond the age or size limit; 0 for none. */
  private long due(long from) {
    Instant now = clock.instant();
    long last = view.current().index();
    Optional<Duration> age = settings.age().map(this::atLeastKeyMemory);
    long old = age.map(limit -> lastUntil(now.minus(limit), last)).orElse(0L);
    boolean late =
        age.isPresent()
            && old > from
            && lastUntil(now.minus(age.get()).minus(age.get().dividedBy(10)), last) > from;
    if (late || old - from >= WORTH_A_HORIZON) {
      return old;
    }
    boolean large =
        settings.bytes().isPresent() && journal.flushedBytes().orElse(0) > settings.bytes().get();
    long tenth = from + Math.max(WORTH_A_HORIZON, (last - from) / 10);
    return large ? Math.min(tenth, lastUntil(now.minus(settings.keyMemory()), last)) : 0;
  }

  private Duration atLeastKeyMemory(Duration age) {
    return age.compareTo(settings.keyMemory()) < 0 ? settings.keyMemory() : age;
  }

  private long lastUntil(Instant time, long last) {
    return EventTimes.lastUntil(after -> history.after(after, 1), last, time);
  }

  private SwarmView at(long index) {
    SwarmView then = view.at(index, after -> pace.rested(() -> history.after(after, PAGE)));
    if (then.index() != index || then.horizon().isAhead()) {
      throw new CancellationException("the state after event " + index + " is not known yet");
    }
    return then;
  }

  /**
   * The events that a new horizon empties.
   *
   * @param gone the persistence IDs of removed objects, which lose all their events
   * @param replaced the indexes of superseded updates, by the persistence ID of their service
   */
  private record Removable(Set<String> gone, Map<String, List<Long>> replaced) {}

  /** Finds the removable events after index {@code from}, up to the index of the view. */
  private Removable removable(long from, SwarmView then) {
    ReplacedUpdates replaced = new ReplacedUpdates(log);
    Set<String> gone = new LinkedHashSet<>();
    long read = from;
    while (read < then.index()) {
      long begun = System.nanoTime();
      List<StoredEvent> page = log.read(read, (int) Math.min(PAGE, then.index() - read));
      for (StoredEvent event : page) {
        String id = event.persistenceId();
        boolean ofService = EntityKind.of(id) == EntityKind.SERVICE;
        if (!then.isGone(id)) {
          if (ofService) {
            replaced.add(event);
          }
        } else if (ofService || !event.isEmptied()) {
          gone.add(id); // A service is emptied in several writes, so it may be only partly emptied.
        }
      }
      pace.rest(begun);
      read = page.getLast().index();
    }
    return new Removable(gone, replaced.found());
  }

  private long count(Removable removable, long until) {
    long events = removable.replaced().values().stream().mapToLong(List::size).sum();
    for (String id : removable.gone()) {
      events += pace.rested(() -> losing(id, until));
    }
    return events;
  }

  /**
   * Counts the object's events that still have content. Returns 0 if any is after {@code until}, as
   * for a request whose idempotency key was reused after the horizon.
   */
  private long losing(String persistenceId, long until) {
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
      HistoryEvent removed,
      Instant now) {
    Meta meta =
        new Meta(
            now,
            Principal.system("retention"),
            Cause.command("retention-" + removed.index(), "retention"));
    CommandResult result = recorder.apply(removed, meta).toCompletableFuture().join();
    if (!(result instanceof CommandResult.Done)) {
      throw new CancellationException("the horizon could not be recorded: " + result);
    }
  }

  private void emptyEach(String service, List<Long> indexes) {
    for (List<Long> part : indexes.stream().gather(Gatherers.windowFixed(PAGE)).toList()) {
      long begun = System.nanoTime();
      journal.emptyEach(service, part).toCompletableFuture().join();
      pace.rest(begun);
    }
  }

  private void empty(Set<String> gone, long until) {
    List<String> all = List.copyOf(gone);
    for (int i = 0; i < all.size(); i += TOGETHER) {
      List<String> part = all.subList(i, Math.min(all.size(), i + TOGETHER));
      pace.rested(
          () -> {
            List<CompletableFuture<?>> written = new ArrayList<>();
            for (String id : part) {
              if (losing(id, until) > 0) {
                written.add(journal.empty(id, until).toCompletableFuture());
              }
            }
            return CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).join();
          });
    }
  }
}
