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
 * Selects the archived events that also stay in the managers' log, so that the objects in the view
 * (the swarm's state) keep their names, recent revisions and the causes of their state. The number
 * of these events depends on the size of the swarm, not on its age.
 */
public final class KeptEvents {
  public static final int RECENT_PER_OBJECT = 100;

  /** How long an entity (persistent actor) may stay in memory, and so needs its sequence number. */
  private static final Duration ENTITY_CACHE_TIME = Duration.ofMinutes(10);

  private final SwarmView view;
  private final Instant now;
  private final Duration idempotencyTtl;
  private final int recentPerObject;
  private final Set<Long> kept = new HashSet<>();
  private final Map<String, Deque<Long>> recent = new HashMap<>();

  /** Each node's last event of each type, because each type explains a part of its state. */
  private final Map<String, Long> lastOfType = new HashMap<>();

  /**
   * Selects from the events up to the view's index. An object keeps its first event and its {@code
   * recentPerObject} latest; a request with an idempotency key stays for {@code idempotencyTtl}.
   */
  public KeptEvents(SwarmView view, Instant now, Duration idempotencyTtl, int recentPerObject) {
    this.view = view;
    this.now = now;
    this.idempotencyTtl = idempotencyTtl;
    this.recentPerObject = recentPerObject;
  }

  /** Considers the next event. Its persistence ID, {@code KIND|ID}, names the object. */
  public void add(StoredEvent event) {
    String entity = event.persistenceId();
    EntityKind kind = EntityKind.of(entity);
    if (!isNeeded(kind, event)) {
      return;
    }
    boolean needsAllEvents =
        kind == EntityKind.TASK || kind == EntityKind.DEPLOYMENT || kind == EntityKind.MOVE;
    if (needsAllEvents || event.sequenceNr() == 1) {
      kept.add(event.index());
      return;
    }
    Deque<Long> indexes = recent.computeIfAbsent(entity, _ -> new ArrayDeque<>());
    indexes.addLast(event.index());
    if (indexes.size() > recentPerObject) {
      indexes.removeFirst();
    }
    if (kind == EntityKind.NODE) {
      lastOfType.put(entity + " " + event.type(), event.index());
    }
  }

  private boolean isNeeded(EntityKind kind, StoredEvent event) {
    String id = event.persistenceId().substring(event.persistenceId().indexOf('|') + 1);
    return switch (kind) {
      case SWARM, ACCESS, TERM -> true; // the swarm, its access policy, and Raft terms
      case HISTORY -> id.equals(HistoryRemoved.ID); // records of pruned history
      case NODE -> view.nodes().containsKey(new NodeId(id));
      case SUBSCRIPTION -> view.shared().subscriptions().containsKey(new SubscriptionId(id));
      case MOVE -> view.shared().moves().get(new MoveId(id)).isPresent(); // a move of volumes
      case SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME, DEPLOYMENT ->
          !view.isGone(event.persistenceId());
      case REQUEST ->
          isYoungerThan(event, ENTITY_CACHE_TIME)
              // A request-served event is an audit record, not part of an idempotent request.
              || (!event.type().equals("request-served") && isYoungerThan(event, idempotencyTtl));
      case EXEC -> isYoungerThan(event, ENTITY_CACHE_TIME); // audit records of docker exec
      case DATA, REFUSAL -> false; // reports on local volumes, and refused commands
    };
  }

  private boolean isYoungerThan(StoredEvent event, Duration age) {
    return event.writtenAt().plus(age).isAfter(now);
  }

  public Set<Long> indexes() {
    Set<Long> all = new HashSet<>(kept);
    recent.values().forEach(all::addAll);
    all.addAll(lastOfType.values());
    return all;
  }
}
