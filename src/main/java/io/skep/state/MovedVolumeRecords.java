package io.skep.state;

import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MoveSpec;
import io.skep.model.DataHost;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.SlotUse.Loss;
import io.skep.model.data.VolumeRecord;
import java.util.List;
import java.util.Optional;

/**
 * Updates the swarm's records of local volumes for one step of a move, which transfers volumes
 * between nodes in parts. A record describes one copy of a volume on one host. Its users are the
 * slots (service replicas) that have mounted it; for its current users, it is the up-to-date copy.
 * A user's {@link Loss} says how it has lost data, such as by leaving it on another node, and
 * follows the data to the new node. {@code index} is the log index of the step's event.
 */
record MovedVolumeRecords(VolumeRecordFold records, long index) {
  void apply(MoveSpec move, MoveEvent.Step step) {
    switch (step) {
      case MoveEvent.DataMoved moved -> {
        DataHost to = LocalData.host(moved.to());
        for (String name : moved.volumes()) {
          // replaced() has the new names of the target's own volumes that were kept as backups.
          Optional<VolumeRecord> overwritten =
              records
                  .data()
                  .find(to.id(), name)
                  .filter(it -> it.state().mayHoldData() && !moved.replaced().containsKey(name));
          records.renameOrDrop(to, name, moved.replaced().get(name));
          records.data().find(moved.from().id(), name).ifPresent(old -> recordArrival(old, to));
          overwritten.ifPresent(
              lost ->
                  records.data().find(to.id(), name).ifPresent(next -> carryOverLoss(lost, next)));
        }
      }
      case MoveEvent.OldCopyKept kept -> // the source node renamed its outdated copies
          move.parts().get(kept.part()).volumes().stream()
              .flatMap(name -> records.data().find(move.from().id(), name).stream())
              // Skips volumes that a later move has brought back (they have a current user other
              // than a global task), because the node does not rename those.
              .filter(
                  old ->
                      records.data().currentUsers(old).stream()
                          .allMatch(it -> it.slot() == SlotUse.GLOBAL))
              .toList()
              .forEach(
                  old ->
                      records.renameOrDrop(old.host(), old.name(), kept.names().get(old.name())));
      case MoveEvent.CopyDiscarded discarded -> // the move was aborted
          discarded
              .kept()
              .forEach(
                  (name, copy) ->
                      records
                          .data()
                          .find(records.data().currentNode(LocalData.host(move.from())), name)
                          .ifPresent(
                              source ->
                                  recordAbandonedCopy(
                                      source,
                                      LocalData.host(move.parts().get(discarded.part()).to()),
                                      copy)));
      default -> {}
    }
  }

  /**
   * Records the new copy of a moved volume, which gets its own ID. A slot that had started
   * elsewhere without the old copy now counts as lacking the new one.
   */
  private void recordArrival(VolumeRecord old, DataHost to) {
    List<SlotUse> slots = old.users().stream().filter(it -> it.slot() != SlotUse.GLOBAL).toList();
    if (!slots.isEmpty()) {
      records.put(
          old.withHost(to)
              .with(VolumeRecord.Content.unreported(old.state()))
              .withUsers(slots)
              .withCurrentSince(index));
    }
    records.put(withoutLoss(old));
  }

  /**
   * An arrived copy replaces a lost one, whose ID it records as outdated. Slots that had left the
   * lost copy count as having started with an empty volume.
   */
  private void carryOverLoss(VolumeRecord lost, VolumeRecord arrived) {
    VolumeRecord.Content invalidated =
        lost.content().with("", CopyState.GIVEN_UP, "").invalidated();
    records.put(
        arrived
            .with(invalidated.with("", arrived.state(), ""))
            .mapUsers(
                user ->
                    lost.users().stream()
                            .anyMatch(it -> it.isSameMount(user) && it.loss() == Loss.LEFT)
                        ? user.withLoss(Loss.STARTED_EMPTY)
                        : user));
  }

  /**
   * Records the copy that an aborted move has kept. The source's state becomes unknown, because a
   * move keeps its copy when that may be the last one.
   */
  private void recordAbandonedCopy(VolumeRecord source, DataHost to, String copy) {
    records.put(withoutLoss(source).withHost(to).renamedTo(copy));
    if (source.state() == CopyState.FILLED) { // it had files
      records.put(source.with(source.content().with(source.content().id(), CopyState.UNKNOWN, "")));
    }
  }

  private static VolumeRecord withoutLoss(VolumeRecord record) {
    return record.mapUsers(user -> user.withLoss(Loss.NONE));
  }
}
