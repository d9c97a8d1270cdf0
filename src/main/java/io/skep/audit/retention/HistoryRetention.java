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
 * Moves the horizon of the history: before it, only objects that still exist keep their events, and
 * services lose their {@linkplain ReplacedUpdates old runs and scalings}.
 *
 * <p>It records the new horizon first, and then removes the content of the events. If the process
 * ends in between, the next leader continues. Blocks, and is used by one thread of the leader.
 */
public final class HistoryRetention {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRetention.class);
  private static final String HORIZONS = EntityKind.HISTORY.persistenceId(HistoryRemoved.ID);
  private static final int PAGE = 1_000;

  /** How many events a horizon may pass at once, which limits the memory that is needed. */
  private static final int LONGEST_STEP = 50_000;

  /** Fewer events are not worth a new horizon, unless they are much too old. */
  private static final int WORTH_A_HORIZON = 10_000;

  /** How many objects are emptied at the same time. */
  private static final int TOGETHER = 100;

  /** Each takes some ten bytes in the event of the horizon, which must fit into a Raft entry. */
  private static final long MOST_NUMBERS = 200_000;

  private final SwarmJournal journal;
  private final EventLog log;
  private final LiveView view;
  private final EventHistory history;
  private final RetentionSettings settings;
  private final BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder;
  private final InstantSource clock;
  private final Pace pace;

  /** Up to which event there is nothing to remove, though the horizon is earlier. */
  private long searched;

  /**
   * Creates it for the leader.
   *
   * @param recorder writes the event of a new horizon
   */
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

  /** Removes what an earlier leader recorded as removed, but may not have finished. */
  void finish() {
    List<StoredEvent> horizons = log.readEntity(HORIZONS);
    if (!horizons.isEmpty()
        && LoggedEvents.of(horizons.getLast()).recorded().event() instanceof HistoryRemoved last
        && last.index() > log.archived()) {
      finish(removable(last.from(), at(last.index())), last);
    }
  }

  /** Removes the content of events, and of the records of earlier horizons. */
  private void finish(Removable removable, HistoryRemoved removed) {
    empty(removable.gone(), removed.index());
    removable.replaced().forEach(this::emptyEach);
    long newest = log.readEntity(HORIZONS).getLast().index();
    journal.empty(HORIZONS, newest - 1).toCompletableFuture().join();
  }

  /** Moves the horizon on, if it is time. Returns whether it must move on at once. */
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

  /** Returns the last event that is too old or too much; 0 for none. */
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
   * What a horizon removes.
   *
   * @param gone the objects that lose all their events
   * @param replaced the indexes of single events, by the service that goes on
   */
  private record Removable(Set<String> gone, Map<String, List<Long>> replaced) {}

  /** Looks through the events after an index, up to the view at the horizon. */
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
          gone.add(id); // A service is emptied in several writes, of which some may be left.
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
   * Returns how many events an object loses: all that have their content, or none. A request whose
   * key was used again after the horizon keeps them.
   */
  private long losing(String persistenceId, long until) {
    var indexes =
        log.streamEntity(persistenceId)
            .filter(event -> !event.isEmptied())
            .mapToLong(StoredEvent::index)
            .summaryStatistics();
    return indexes.getMax() > until ? 0 : indexes.getCount();
  }

  /** Writes an event of the retention, and returns when the view has it. */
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
