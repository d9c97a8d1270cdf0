package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.ConfigId;
import io.skep.model.SecretId;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.Endpoints;
import io.skep.state.SharedObjects;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A task that may still be running, and the replacement that a node drain has created in the same
 * slot (replica). Until the old task is told to stop, the replacement is hidden from the restart
 * and update logic, so its failures use up no restart attempts and pause no update.
 */
record Handover(SlotTask old, SlotTask replacement) {

  /** Finds pairs that both should run, unless the old task ended or must leave its node at once. */
  static List<Handover> findIn(ServiceContext context, SlotTasks slot) {
    List<Handover> all = new ArrayList<>();
    List<SlotTask> desiredTasks = slot.tasks().size() < 2 ? List.of() : slot.wantedTasks();
    for (SlotTask task : desiredTasks) {
      desiredTasks.stream()
          .filter(old -> old.id().equals(task.task().replaces()))
          .filter(old -> !old.hasEnded() && !context.mustVacate(old.task().nodeId()))
          .forEach(old -> all.add(new Handover(old, task)));
    }
    return all;
  }

  static SlotTasks withoutReplacements(ServiceContext context, SlotTasks slot) {
    List<SlotTask> replacements =
        findIn(context, slot).stream().map(Handover::replacement).toList();
    return replacements.isEmpty()
        ? slot
        : new SlotTasks(
            slot.slot(),
            slot.tasks().stream().filter(task -> !replacements.contains(task)).toList());
  }

  /**
   * Creates the replacement of a task. An outdated task is replaced by a copy with the old spec,
   * because a drain must not roll out the current spec, which may be why an update is paused.
   */
  static void begin(ServiceContext context, SlotTask old, Instant notBefore, long causeIndex) {
    Task task = old.task();
    if (!SpecDrift.isOutdated(context.view(), context.service(), task)
        || !dependenciesExist(context.view().shared(), task.spec())) {
      context.createReadyTask(task.slot(), null, notBefore, old.id(), causeIndex);
      return;
    }
    context.createCopy(old.id(), null, notBefore, causeIndex);
  }

  private static boolean dependenciesExist(SharedObjects shared, TaskSpec spec) {
    Optional<ContainerSpec> container = Optional.ofNullable(spec.containerSpec());
    return container.map(ContainerSpec::secrets).orElse(List.of()).stream()
            .map(secret -> new SecretId(String.valueOf(secret.secretId())))
            .allMatch(shared.secrets()::containsKey)
        && container.map(ContainerSpec::configs).orElse(List.of()).stream()
            .map(config -> new ConfigId(String.valueOf(config.configId())))
            .allMatch(shared.configs()::containsKey)
        && Stream.ofNullable(spec.networks())
            .flatMap(List::stream)
            .allMatch(network -> Endpoints.findNetworkId(network.target(), shared) != null);
  }
}
