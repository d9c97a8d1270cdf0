package io.skep.diagnosis.verdict;

import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.DataPolicy;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.orchestrator.data.RecordUpdates;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.VolumeBackups;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A problem with a service's local volume, such as lost data or a second writer. The service stays
 * unhealthy until somebody repairs or accepts it. A record describes one host's copy of a volume,
 * and its "users" are the slots (service replicas) that have mounted it. Loss {@code LEFT}: the
 * slot started on another node. {@code REVERTED}: an older volume replaced the slot's latest.
 *
 * @param code the code for the service's health verdict
 * @param remedies the commands that repair or accept it; the one that keeps most data comes last
 */
public record DataFault(
    String code, VolumeRecord volume, SlotUse slotUse, String reason, List<String> remedies) {
  public static final String MISSING = "data-missing";
  public static final String SECOND_WRITER = "second-writer";
  public static final String LEFT_BEHIND = "data-left";

  private static final List<String> WORST_FIRST = List.of(MISSING, SECOND_WRITER, LEFT_BEHIND);

  /** Returns a service's faults, worst first; those of slots without a task come last. */
  public static List<DataFault> of(SwarmView view, String service) {
    LocalData data = new LocalData(view);
    return data.recordsOf(service).stream()
        .flatMap(
            record ->
                record.users().stream()
                    .filter(user -> user.service().equals(service))
                    .flatMap(user -> of(data, record, user).stream()))
        .sorted(
            Comparator.comparing(
                    (DataFault fault) ->
                        data.runnableTasks(fault.volume(), fault.slotUse()).findAny().isEmpty())
                .thenComparingInt(fault -> WORST_FIRST.indexOf(fault.code())))
        .toList();
  }

  /** Returns the worst fault of a volume for one slot that uses it. */
  public static Optional<DataFault> of(LocalData data, VolumeRecord record, SlotUse user) {
    List<String> writers = record.content().secondWriters();
    if (!record.state().isLost() && writers.isEmpty() && user.loss() == SlotUse.Loss.NONE) {
      return Optional.empty();
    }
    String volume = "volume %s on %s".formatted(record.name(), record.host().hostname());
    boolean isNeeded =
        data.needsData(user)
            && data.isCurrentCopy(record, user)
            && !data.isGlobalOnRemovedNode(record);
    if (isNeeded && record.state().isLost()) {
      return Optional.of(lostDataFault(data, record, user, volume));
    }
    if (isNeeded && !writers.isEmpty()) {
      return Optional.of(
          new DataFault(
              SECOND_WRITER,
              record,
              user,
              "%s run the same program on %s, which can ruin its files"
                  .formatted(String.join(" and ", writers), volume),
              List.of(
                  "docker service update --label-add %s=true %s  # only if they are meant to share it"
                      .formatted(DataPolicy.SHARE_LABEL, user.service()),
                  "docker stop %s  # on %s"
                      .formatted(writerToStop(record, user), record.host().hostname()))));
    }
    if (!data.hasUnresolvedLoss(record, user)) {
      return Optional.empty();
    }
    String reason =
        switch (user.loss()) {
          case LEFT, NONE, ACCEPTED ->
              "%s has started without its data: %s %s"
                  .formatted(
                      user.slotName(),
                      volume,
                      record.state().isLost()
                          ? "had them, and " + record.state().describe(record.content().movedTo())
                          : "has them");
          case STARTED_EMPTY ->
              "%s has lost its data: %s was lost, and it has started with an empty one"
                  .formatted(user.slotName(), volume);
          case REVERTED ->
              "%s has lost recent data: %s is not the one that it has used last, as the host now has another disk under the engine's directory"
                  .formatted(user.slotName(), volume);
        };
    String accept = "skep data accept " + user.service() + "  # goes on without those data";
    return Optional.of(
        new DataFault(
            LEFT_BEHIND,
            record,
            user,
            reason,
            Stream.concat(Stream.of(accept), returnToOlderCopy(data, user)).toList()));
  }

  /** Returns a second writer that is not a task of the service; else the last writer. */
  private static String writerToStop(VolumeRecord record, SlotUse user) {
    List<String> writers = record.content().secondWriters();
    return writers.stream()
        .filter(name -> !name.startsWith(user.service() + "."))
        .findFirst()
        .orElse(writers.getLast());
  }

  private static DataFault lostDataFault(
      LocalData data, VolumeRecord record, SlotUse user, String volume) {
    List<String> remedies =
        new ArrayList<>(List.of(lossRemedy(data, user.service(), user.slotName())));
    returnToOlderCopy(data, user).forEach(remedies::add);
    String reason =
        "%s lacks its data: %s %s"
            .formatted(
                user.slotName(), volume, record.state().describe(record.content().movedTo()));
    if (record.state() == CopyState.MOVED) {
      remedies.add(
          "skep data return %s --to %s".formatted(user.slotName(), record.content().movedTo()));
    } else if (record.state() == CopyState.MISSING) {
      remedies.add(
          "systemctl restart docker  # on %s, once the disk with the volume is mounted"
              .formatted(record.host().hostname()));
    }
    // The data policy may let the task start with an empty volume after a countdown.
    Optional<Instant> startsEmptyAt =
        RecordUpdates.startsEmptyAt(data, record, Instant.MIN)
            .filter(
                _ ->
                    !record.state().isDeleted()
                        || !DataRepairs.olderCopies(data, user.service(), user.slot()).isEmpty());
    startsEmptyAt.ifPresent(_ -> remedies.add(stopCountdownCommand(user.service())));
    return new DataFault(
        MISSING,
        record,
        user,
        reason
            + startsEmptyAt
                .map(at -> "; it starts with an empty one at " + at.truncatedTo(ChronoUnit.SECONDS))
                .orElse(""),
        remedies);
  }

  private static Stream<String> returnToOlderCopy(LocalData data, SlotUse user) {
    return DataRepairs.olderCopies(data, user.service(), user.slot()).stream()
        .filter(_ -> user.loss() != SlotUse.Loss.REVERTED) // No older copy has the recent data.
        .filter(copy -> data.view().node(data.currentNode(copy.host())).isPresent())
        .limit(1)
        .flatMap(_ -> data.service(user.service()).stream())
        .map(service -> new DataRepairs(data, service).revertToCopy(user.slot(), null).refusal())
        .map(refusal -> refusal.isEmpty() ? "" : ", but at present " + refusal)
        .map(
            note ->
                "skep data return " + user.slotName() + "  # goes back to an older copy" + note);
  }

  /** Returns the command for a slot that lost its data: a restore if there is a backup. */
  public static String lossRemedy(LocalData data, String service, String slot) {
    if (new VolumeBackups(data).hasBackup(service)) {
      return "skep data restore "
          + slot
          + "  # only if the data are lost: restores the last backup";
    }
    return "skep data start-empty "
        + slot
        + "  # only if the data are lost: starts with an empty volume, into which you restore a backup";
  }

  /** Returns the command that makes a service wait for its data without a time limit. */
  public static String stopCountdownCommand(String service) {
    return "docker service update --detach --label-add %s=never %s  # stops the countdown"
        .formatted(DataPolicy.LABEL, service);
  }
}
