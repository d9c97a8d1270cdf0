package io.skep.command;

import io.skep.command.admission.LimitRules;
import io.skep.command.admission.LimitRules.Claim;
import io.skep.command.admission.Usage;
import io.skep.entity.CommandResult;
import io.skep.model.EntityKind;
import io.skep.model.limit.Demand;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses commands that exceed a size or count limit. A command's demand (such as tasks) is
 * reserved on admission, so that concurrent commands cannot exceed a limit together. Thread-safe.
 */
final class Quota {
  private final Limits limits;
  private final Supplier<SwarmView> views; // a view is a snapshot of the swarm state

  /** The number of commands in progress that hold a reservation, by persistence id. */
  private final Map<String, Integer> inProgress = new HashMap<>();

  private @Nullable Usage usage;

  Quota(Limits limits, Supplier<SwarmView> views) {
    this.limits = limits;
    this.views = views;
  }

  /** Runs the command if within the limits. {@code next} completes once the view has its effect. */
  CompletableFuture<CommandResult> admit(
      EntityKind kind, String id, Object command, Supplier<CompletableFuture<CommandResult>> next) {
    Claim claim = LimitRules.claim(limits, views.get(), kind, id, command).orElse(null);
    if (claim == null) {
      return next.get();
    }
    Optional<Exceeded> refusal = claim.refusal().or(() -> reserve(kind, id, claim.demand()));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(new CommandResult.Refused(refusal.get()));
    }
    try {
      return next.get().whenComplete((result, failure) -> release(kind, id));
    } catch (RuntimeException e) {
      release(kind, id);
      throw e;
    }
  }

  private synchronized Optional<Exceeded> reserve(EntityKind kind, String id, Demand demand) {
    Optional<Exceeded> refusal = usage().reserve(kind, id, demand);
    if (refusal.isEmpty()) {
      inProgress.merge(kind.persistenceId(id), 1, Integer::sum);
    }
    return refusal;
  }

  private synchronized void release(EntityKind kind, String id) {
    if (inProgress.computeIfPresent(
            kind.persistenceId(id), (key, count) -> count > 1 ? count - 1 : null)
        == null) {
      usage().recount(views.get(), kind, id); // The actual usage replaces the reservation.
    }
  }

  private Usage usage() {
    if (usage == null) {
      usage = new Usage(limits, views.get());
    }
    return usage;
  }
}
