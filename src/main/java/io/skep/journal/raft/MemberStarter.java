package io.skep.journal.raft;

import io.skep.raft.GroupConfig;
import io.skep.raft.group.ManagerGroup;
import io.skep.raft.ratis.RequestGuard;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Starts this manager's member of the Raft group, initially and after a full disk has stopped it.
 *
 * @param mayLead whether the member accepts a leadership transfer
 */
record MemberStarter(
    RaftJournalConfig config,
    EntryApplier entryApplier,
    Checkpoints checkpoints,
    JournalStateMachine.Listener listener,
    BooleanSupplier mayLead) {

  /**
   * Starts the member, after installing the latest checkpoint if it is ahead of the event store.
   * {@code term} is the latest that this process has seen; -1 if the process has just started.
   */
  ManagerGroup start(long term, boolean isRestart) throws IOException {
    var settings = config.group();
    if (isRestart && settings.start() == GroupConfig.Start.FORCE_NEW_GROUP) {
      // Do not force a new group twice: managers that have joined since would be split off. FOUND
      // (create a group) has no effect on an existing log.
      settings =
          settings.with(GroupConfig.Start.FOUND, settings.listen(), settings.electionTimeout());
    }
    checkpoints.load(settings.groupDir().resolve("sm")); // Ratis's state machine directory
    var newest = checkpoints.newest();
    if (newest != null && newest.getIndex() > entryApplier.state().appliedIndex()) {
      // The checkpoint came from the leader, or the store was lost.
      entryApplier.install(newest.directory());
    }
    var machine = new JournalStateMachine(entryApplier, checkpoints, listener);
    return ManagerGroup.start(
        settings,
        machine,
        new ManagerGroup.StateMachineProgress(
            entryApplier.state().appliedIndex(), newest == null ? -1 : newest.getIndex(), term),
        new RequestGuard(mayLead, machine::mayAppend));
  }
}
