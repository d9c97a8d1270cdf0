package io.skep.audit.retention;

import io.skep.entity.retention.HistoryRemoved;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.SubscriptionId;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Selects the archived events that also stay in the managers' log, so that existing objects keep
 * their names, recent revisions and causes. Their number depends on the size of the swarm, not on
 * its age.
 */
public final class KeptEvents {
  public static final int LATEST = 100;

  /** How long an entity may stay in memory, and so must not lose its sequence number. */
  private static final Duration IN_MEMORY = Duration.ofMinutes(10);

  private final SwarmView view;
  private final Instant now;
  private final Duration keyMemory;
  private final int latest;
  private final Set<Long> kept = new HashSet<>();
  private final Map<String, Deque<Long>> recent = new HashMap<>();

  /** Each node's last event of each type, because each type explains a part of its state. */
  private final Map<String, Long> lastOfType = new HashMap<>();

  /**
   * Creates a selection for the events up to the view's index.
   *
   * @param keyMemory how long requests with an idempotency key are remembered
   * @param latest how many of an object's latest events stay, besides its first
   */
  public KeptEvents(SwarmView view, Instant now, Duration keyMemory, int latest) {
    this.view = view;
    this.now = now;
    this.keyMemory = keyMemory;
    this.latest = latest;
  }

  /** Considers the next event, without reading its content. */
  public void add(StoredEvent event) {
    String entity = event.persistenceId();
    EntityKind kind = EntityKind.of(entity);
    if (!isNeeded(kind, event)) {
      return;
    }
    boolean isReplayed =
        kind == EntityKind.TASK || kind == EntityKind.DEPLOYMENT || kind == EntityKind.MOVE;
    if (isReplayed || event.sequenceNr() == 1) {
      kept.add(event.index());
      return;
    }
    Deque<Long> its = recent.computeIfAbsent(entity, _ -> new ArrayDeque<>());
    its.addLast(event.index());
    if (its.size() > latest) {
      its.removeFirst();
    }
    if (kind == EntityKind.NODE) {
      lastOfType.put(entity + " " + event.type(), event.index());
    }
  }

  private boolean isNeeded(EntityKind kind, StoredEvent event) {
    String id = event.persistenceId().substring(event.persistenceId().indexOf('|') + 1);
    return switch (kind) {
      case SWARM, ACCESS, TERM -> true;
      case HISTORY -> id.equals(HistoryRemoved.ID);
      case NODE -> view.nodes().containsKey(new NodeId(id));
      case SUBSCRIPTION -> view.shared().subscriptions().containsKey(new SubscriptionId(id));
      case MOVE -> view.shared().moves().get(new MoveId(id)).isPresent();
      case SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME, DEPLOYMENT ->
          !view.isGone(event.persistenceId());
      case REQUEST ->
          isWithin(event, IN_MEMORY)
              || (!event.type().equals("request-served") && isWithin(event, keyMemory));
      case EXEC -> isWithin(event, IN_MEMORY);
      case DATA, REFUSAL -> false;
    };
  }

  private boolean isWithin(StoredEvent event, Duration age) {
    return event.writtenAt().plus(age).isAfter(now);
  }

  /** Returns the indexes of the events that stay. */
  public Set<Long> indexes() {
    Set<Long> all = new HashSet<>(kept);
    recent.values().forEach(all::addAll);
    all.addAll(lastOfType.values());
    return all;
  }
}
