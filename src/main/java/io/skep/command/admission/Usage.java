package io.skep.command.admission;

import io.skep.model.EntityKind;
import io.skep.model.limit.Demand;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limits;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The total demand of a swarm's objects: how much of the managers' limits on memory, tasks and
 * event subscriptions they use. It is updated per command, so that a check costs the same in a
 * swarm of any size. Not thread-safe.
 */
public final class Usage {
  private final Limits limits;
  private final Map<String, Demand> byId = new HashMap<>();
  private Demand total = Demand.NONE;

  public Usage(Limits limits, SwarmView view) {
    this.limits = limits;
    SharedObjects shared = view.shared(); // all objects but nodes, services and tasks
    view.services().keySet().forEach(id -> recount(view, EntityKind.SERVICE, id.value()));
    view.nodes().keySet().forEach(id -> recount(view, EntityKind.NODE, id.value()));
    shared.secrets().keySet().forEach(id -> recount(view, EntityKind.SECRET, id.value()));
    shared.configs().keySet().forEach(id -> recount(view, EntityKind.CONFIG, id.value()));
    shared.networks().keySet().forEach(id -> recount(view, EntityKind.NETWORK, id.value()));
    shared.volumes().all().keySet().forEach(id -> recount(view, EntityKind.VOLUME, id.value()));
    shared
        .subscriptions()
        .keySet()
        .forEach(id -> recount(view, EntityKind.SUBSCRIPTION, id.value()));
  }

  /**
   * Reserves the demand that an object would have after a command, or returns the exceeded limit.
   * The reservation lasts until {@link #recount} is called for the object.
   */
  public Optional<Exceeded> reserve(EntityKind kind, String id, Demand demand) {
    String key = kind.persistenceId(id);
    Demand before = byId.getOrDefault(key, Demand.NONE);
    Optional<Exceeded> refusal = total.minus(before).plus(demand).checkGrowth(limits, total);
    if (refusal.isEmpty()) {
      set(key, before.max(demand));
    }
    return refusal;
  }

  /** Replaces the object's recorded demand by its demand in this state of the swarm. */
  public void recount(SwarmView view, EntityKind kind, String id) {
    set(kind.persistenceId(id), LimitRules.currentDemand(limits, view, kind, id));
  }

  private void set(String key, Demand demand) {
    Demand before = demand.equals(Demand.NONE) ? byId.remove(key) : byId.put(key, demand);
    total = total.minus(Objects.requireNonNullElse(before, Demand.NONE)).plus(demand);
  }
}
