package io.skep.orchestrator.data;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.data.LastBackup;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.display.PlainText;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.Eligibility;
import io.skep.scheduler.MoveTargets;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.VolumeBackups;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the restore of the volumes of a slot (one replica of a service) from a backup. A one-off
 * task of the backup job fills new volumes under other names, and the slot switches to them only
 * after that task has completed. So the slot never starts on an empty or half-filled volume, even
 * if the restore is interrupted. A {@link VolumeRecord} describes one copy of a local volume on a
 * host. Its users are the slots that mount it; a slot's current copy is the one with its data.
 */
public record BackupRestore(LocalData data, Service service) {
  public sealed interface Outcome {}

  public record Refused(String reason) implements Outcome {}

  /**
   * A restore that can be carried out.
   *
   * @param slot the name of the slot, such as {@code db.1}
   * @param jobSlot the slot of the backup job that backed up the restored slot
   * @param setsDataAside whether the slot's current data are still reachable, so that the restore
   *     loses the writes since the backup
   * @param lastBackup when the last backup of these data began; null if none is recorded
   * @param environment the variables for the restore command; see {@link BackupLabels#DATA_SINCE}
   * @param effects sentences that tell the operator what will happen
   */
  public record Plan(
      String slot,
      List<String> volumes,
      Service job,
      long jobSlot,
      NodeId node,
      boolean setsDataAside,
      @Nullable Instant lastBackup,
      Map<String, String> environment,
      List<String> effects)
      implements Outcome {}

  public static Outcome of(SwarmView view, String slotName, @Nullable NodeId node) {
    LocalData data = new LocalData(view);
    Matcher parts = Pattern.compile("(.+)\\.(\\d{1,9})").matcher(slotName);
    return (parts.matches() ? data.service(parts.group(1)) : Optional.<Service>empty())
        .map(it -> new BackupRestore(data, it).plan(Long.valueOf(parts.group(2)), node))
        .orElse(new Refused(PlainText.quoted(slotName) + " is no slot of a service"));
  }

  /**
   * Plans the restore. The slot may be null if only one has data. Prefers the job that made the
   * last backup and, without a target node, the slot's own node, then that with the fewest tasks.
   */
  public Outcome plan(@Nullable Long requestedSlot, @Nullable NodeId targetNode) {
    List<Long> slots = slotsWithData(requestedSlot);
    if (slots.size() != 1) {
      return new Refused(
          slots.isEmpty()
              ? "%s has no local volume of a numbered slot; see skep data volumes"
                  .formatted(requestedSlot == null ? service.name() : slotName(requestedSlot))
              : "%s has several slots with data; name one, such as %s"
                  .formatted(service.name(), slotName(slots.getFirst())));
    }
    long slot = slots.getFirst();
    List<VolumeRecord> current = repairs().currentCopies(slot);
    List<String> volumes = current.stream().map(VolumeRecord::name).distinct().toList();
    Optional<LastBackup> last =
        current.stream()
            .flatMap(record -> Stream.ofNullable(record.lastBackup()))
            .min(Comparator.comparing(LastBackup::startedAt));
    Service job =
        new VolumeBackups(data)
            .jobsFor(volumes).stream()
                .filter(each -> !BackupLabels.restoreCommand(each.spec()).isEmpty())
                .min(
                    Comparator.comparing(
                        each -> last.filter(it -> it.job().equals(each.name())).isEmpty()))
                .orElse(null);
    if (job == null) {
      return new Refused(
          "%s has no backup job (expected: one with the labels %s and %s that mounts %s read-only)"
              .formatted(
                  slotName(slot),
                  BackupLabels.BACKUP,
                  BackupLabels.RESTORE,
                  String.join(" and ", volumes)));
    }
    List<String> obstacles = new ArrayList<>();
    for (NodeId node : targetNode == null ? candidateNodes(current) : List.of(targetNode)) {
      String obstacle = obstacle(slot, node, job);
      if (obstacle.isEmpty()) {
        boolean setsDataAside = current.stream().anyMatch(this::isReachable);
        return new Plan(
            slotName(slot),
            volumes,
            job,
            // Job slots count from 0.
            last.map(LastBackup::slot).orElse(job.spec().isGlobal() ? 0 : slot - 1),
            node,
            setsDataAside,
            last.map(LastBackup::startedAt).orElse(null),
            environment(current, last.isPresent()),
            effects(slot, current, job, node));
      }
      obstacles.add(data.host(node).hostname() + ": " + obstacle);
    }
    return new Refused(
        "%s cannot be restored on %s"
            .formatted(
                slotName(slot), obstacles.stream().limit(3).collect(Collectors.joining("; "))));
  }

  private Map<String, String> environment(List<VolumeRecord> current, boolean isBackedUp) {
    boolean isPresent = current.stream().allMatch(it -> isOnLiveNode(it) && !it.state().isLost());
    String since =
        VolumeBackups.dataSince(current.stream())
            .filter(_ -> isBackedUp)
            .map(Instant::toString)
            .orElse("");
    return new TreeMap<>(
        Map.of(
            BackupLabels.DATA_SINCE, since, BackupLabels.DATA_PRESENT, String.valueOf(isPresent)));
  }

  private DataRepairs repairs() {
    return new DataRepairs(data, service);
  }

  private String slotName(long slot) {
    return service.name() + "." + slot;
  }

  private List<Long> slotsWithData(@Nullable Long requestedSlot) {
    return repairs().currentCopies(requestedSlot).stream()
        .flatMap(record -> data.usersNeedingData(record).stream())
        .filter(user -> user.service().equals(service.name()) && user.slot() > 0)
        .map(SlotUse::slot)
        .filter(slot -> requestedSlot == null || slot.equals(requestedSlot))
        .distinct()
        .sorted()
        .toList();
  }

  private List<NodeId> candidateNodes(List<VolumeRecord> current) {
    return Stream.concat(
            current.stream().map(record -> data.currentNode(record.host())),
            new MoveTargets(data.view()).byFewestTasks().stream())
        .filter(node -> data.view().node(node).isPresent())
        .distinct()
        .toList();
  }

  private boolean isReachable(VolumeRecord record) {
    return record.state().mayHoldData() && !record.state().isLost() && isOnLiveNode(record);
  }

  private boolean isOnLiveNode(VolumeRecord record) {
    return data.view()
        .node(data.currentNode(record.host()))
        .filter(it -> !it.value().isDown())
        .isPresent();
  }

  /** Returns why the node cannot run the restore command and then the slot; empty if it can. */
  private String obstacle(long slot, NodeId node, Service job) {
    TaskSpec task = Objects.requireNonNull(job.spec().taskTemplate());
    if (!Eligibility.meetsConstraints(
        node, data.view().node(node).orElseThrow().value(), task.placement())) {
      return "it does not meet the constraints of " + job.name();
    }
    return planSwitch(slot, node, "planned") // a trial with a placeholder for the task ID
        .refusal()
        .replaceFirst("^.* cannot return to [^:]*: ", "");
  }

  private List<String> effects(long slot, List<VolumeRecord> current, Service job, NodeId node) {
    List<String> effects = new ArrayList<>();
    effects.add(
        "%s restores %s on %s, and %s then starts there."
            .formatted(
                job.name(),
                current.stream()
                    .map(it -> "volume " + it.name())
                    .distinct()
                    .collect(Collectors.joining(" and ")),
                data.host(node).hostname(),
                slotName(slot)));
    current.stream()
        .filter(record -> record.state().mayHoldData() && !record.state().isLost())
        .forEach(
            record ->
                effects.add(
                    "%s Volume %s on %s stays there as an old copy."
                        .formatted(
                            isReachable(record)
                                ? "The present data are intact, and the slot stops using them."
                                : "If its host comes back, the slot does not return to it.",
                            record.name(),
                            record.host().hostname())));
    return effects;
  }

  /** Plans to switch the slot to the volumes that the given task has filled on the node. */
  private DataRepairs.Plan planSwitch(long slot, NodeId node, String task) {
    return repairs()
        .revertToCopy(
            slot,
            node,
            repairs().currentCopies(slot).stream()
                .map(
                    it ->
                        it.withHost(data.host(node))
                            .renamedTo(BackupLabels.restoredName(it.name(), task)))
                .toList());
  }

  /**
   * Returns the newest task that is filling, or has filled, the volumes of a planned restore.
   * Ignores tasks from before the slot last switched volumes, because theirs may be in use.
   */
  public Optional<TaskId> findRestoreTask(Plan plan) {
    SwarmView view = data.view();
    long since =
        data.recordsOf(service.name()).stream()
            .filter(
                record ->
                    data.usersNeedingData(record).stream()
                        .anyMatch(user -> user.slotName().equals(plan.slot())))
            // the log index at which it became the current copy
            .mapToLong(VolumeRecord::currentSince)
            .max()
            .orElse(0);
    return view.tasksByService().keySet().stream()
        .filter(OneOffNames::isOneOff)
        .flatMap(id -> view.tasksOf(id).stream())
        .filter(
            id -> {
              Versioned<Task> entry = view.task(id).orElseThrow();
              Task task = entry.value();
              return entry.createdIndex() > since
                  && plan.slot().equals(task.serviceLabels().get(BackupLabels.RESTORES))
                  && OneOffNames.realServiceName(task.serviceName()).equals(plan.job().name())
                  && Optional.ofNullable(task.nodeId())
                      .flatMap(view::node)
                      .filter(node -> !node.value().isDown())
                      .isPresent()
                  && (task.isRunnable() || task.state() == TaskState.COMPLETE);
            })
        .max(Comparator.comparingLong(id -> view.task(id).orElseThrow().createdIndex()));
  }

  /** Plans the last step: switching the slot to the volumes that the restore task has filled. */
  public DataRepairs.Plan finish(TaskId restoreTask) {
    Task task = data.view().task(restoreTask).map(Versioned::value).orElse(null);
    NodeId node = task == null ? null : task.nodeId();
    String slot = task == null ? "" : task.serviceLabels().getOrDefault(BackupLabels.RESTORES, "");
    if (task == null
        || node == null
        || data.view().node(node).isEmpty()
        || !slot.startsWith(service.name() + ".")
        || task.state() != TaskState.COMPLETE) {
      return DataRepairs.Plan.refused(
          "run: %s (expected: a task that has completed a restore for %s)"
              .formatted(PlainText.quoted(restoreTask.value()), service.name()));
    }
    long number = Long.parseLong(slot.substring(slot.lastIndexOf('.') + 1));
    return switch (plan(number, node)) {
      case Refused(String reason) -> DataRepairs.Plan.refused(reason);
      case Plan plan when findRestoreTask(plan).filter(restoreTask::equals).isEmpty() ->
          DataRepairs.Plan.refused(
              "run: %s (expected: the latest restore of %s, and one that is not finished)"
                  .formatted(restoreTask, slot));
      case Plan plan ->
          new DataRepairs.Plan(
              planSwitch(number, node, restoreTask.value()).events(), plan.effects(), "");
    };
  }
}
