package io.skep.api.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.diagnosis.verdict.DataFault;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.orchestrator.data.BackupRestore;
import io.skep.state.LocalData;
import io.skep.state.VolumeBackups;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders local volumes as JSON. A volume may have several copies on the nodes, each with a record:
 * the current copy, which a service's slot (a replica, its "user") mounts, and old ones, such as
 * those left behind by a move. {@code surveys} are the nodes' reports with volume sizes, if any.
 */
record DataJson(LocalData data, Map<NodeId, VolumeSurvey> surveys) {
  /** Returns one entry for each current copy, with its old copies nested. */
  List<ObjectNode> list(List<VolumeRecord> records, Predicate<SlotUse> isVisible) {
    Map<VolumeRecord, List<VolumeRecord>> entries = new LinkedHashMap<>();
    records.stream()
        .filter(record -> data.currentUsers(record).stream().anyMatch(isVisible))
        .forEach(record -> entries.put(record, new ArrayList<>()));
    for (VolumeRecord old : records) {
      // An old copy whose slot has no current copy gets its own entry, so that it is not hidden.
      old.users().stream()
          .filter(user -> isVisible.test(user) && !data.isCurrentCopy(old, user))
          .map(user -> data.currentCopy(old, user).filter(entries::containsKey).orElse(old))
          .distinct()
          .forEach(current -> entries.computeIfAbsent(current, _ -> new ArrayList<>()).add(old));
    }
    return entries.entrySet().stream()
        .map(entry -> entry(entry.getKey(), entry.getValue(), isVisible))
        .toList();
  }

  private ObjectNode entry(
      VolumeRecord record, List<VolumeRecord> older, Predicate<SlotUse> isVisible) {
    List<SlotUse> users = data.currentUsers(record).stream().filter(isVisible).toList();
    ObjectNode json = copyJson(record).put("id", record.content().id());
    json.put(
        "policy",
        users.stream()
            .filter(user -> data.service(user.service()).isPresent())
            .map(user -> DataPolicy.labelValue(data.policy(user)))
            .distinct()
            .collect(Collectors.joining(", ")));
    json.put("needsBackup", new VolumeBackups(data).lacksBackup(record));
    Optional.ofNullable(record.lastBackup())
        .ifPresent(backup -> json.put("lastBackup", backup.startedAt().toString()));
    ArrayNode slots = json.putArray("users");
    for (SlotUse user : users) {
      ObjectNode slot =
          slots
              .addObject()
              .put("service", user.service())
              .put("name", user.slotName())
              .put("exists", data.service(user.service()).isPresent());
      if (user.slot() != SlotUse.GLOBAL) {
        slot.put("slot", user.slot());
      }
    }
    // "left": the slot started on another node without this copy, and that is unresolved.
    ArrayNode copies = json.putArray("oldCopies");
    older.forEach(
        old ->
            copies.add(
                copyJson(old)
                    .put(
                        "left",
                        old.users().stream()
                            .anyMatch(
                                user ->
                                    isVisible.test(user)
                                        && user.loss() == SlotUse.Loss.LEFT
                                        && data.hasUnresolvedLoss(old, user)))));
    Optional<DataFault> fault =
        Stream.concat(Stream.of(record), older.stream())
            .flatMap(
                each ->
                    each.users().stream()
                        .filter(
                            user ->
                                isVisible.test(user)
                                    && (users.isEmpty()
                                        || users.stream().anyMatch(user::isSameMount)))
                        .flatMap(user -> DataFault.of(data, each, user).stream()))
            .findFirst();
    json.put("problem", fault.map(DataFault::reason).orElse(""));
    // commands that repair the problem
    fault.map(DataFault::remedies).orElse(List.of()).forEach(json.putArray("next")::add);
    return json;
  }

  ObjectNode copyJson(VolumeRecord record) {
    NodeId id = data.currentNode(record.host());
    ObjectNode json = Json.object().put("name", record.name());
    json.putObject("node")
        .put("id", id.value())
        .put("name", record.host().hostname())
        .put(
            "state",
            data.view()
                .node(id)
                .map(node -> node.value().isDown() ? "down" : "ready")
                .orElse("removed"));
    json.put(
        "state",
        // GIVEN_UP: the data was lost, and tasks may start without it.
        record.state() == CopyState.GIVEN_UP
            ? "empty"
            : record.state().name().toLowerCase(Locale.ROOT));
    Optional.ofNullable(surveys.get(id))
        .flatMap(survey -> survey.volume(record.name()))
        .filter(volume -> volume.exists() && volume.obstacle().isEmpty()) // nothing prevents a move
        .ifPresent(volume -> json.put("bytes", volume.bytes()));
    return json;
  }

  /** Returns the plan to restore a backup, with its task if an earlier request has started one. */
  ObjectNode restorePlan(BackupRestore.Plan plan, Optional<TaskId> run) {
    ObjectNode json =
        Json.object()
            .put("slot", plan.slot())
            .put("job", plan.job().name())
            .put("node", plan.node().value())
            .put("setsDataAside", plan.setsDataAside()); // the slot's current data still exists
    BackupLabels.restoreCommand(plan.job().spec()).forEach(json.putArray("command")::add);
    Optional.ofNullable(plan.lastBackup())
        .ifPresent(time -> json.put("lastBackup", time.toString()));
    plan.effects().forEach(json.putArray("effects")::add);
    run.ifPresent(
        id -> {
          Task task = data.view().task(id).orElseThrow().value();
          ArrayNode command =
              json.putObject("run")
                  .put("id", id.value())
                  .put("node", Objects.toString(task.nodeId(), ""))
                  .putArray("command");
          Optional.ofNullable(task.spec().containerSpec())
              .map(ContainerSpec::command)
              .orElse(List.of())
              .forEach(command::add);
        });
    return json;
  }
}
