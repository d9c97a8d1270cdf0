package io.skep.daemon.manager;

import io.skep.api.control.OutputExchange;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.history.EventHistory;
import io.skep.audit.output.FailedTaskOutput;
import io.skep.audit.output.OutputFiles;
import io.skep.audit.output.OutputSettings;
import io.skep.backup.LiveBackup;
import io.skep.backup.StoredSwarm;
import io.skep.daemon.peers.NodeContext;
import io.skep.journal.SwarmJournal;

/**
 * The components of a manager that serve past data: the last log lines of failed tasks, the event
 * history, its Merkle tree, backups, and a meter of the event log's growth.
 */
record ManagerHistory(
    FailedTaskOutput output,
    EventHistory events,
    EventTree tree,
    LiveBackup backups,
    LogGrowthMeter growth) {
  static ManagerHistory open(NodeContext context, ManagerSystem system, LeaderComponents leader) {
    SwarmJournal journal = system.journal();
    FailedTaskOutput output =
        new FailedTaskOutput(
            new FailedTaskOutput.Context(
                context.state().nodeId(),
                system.view(),
                leader.agentQuestions(), // sends requests to the nodes' agents
                new OutputExchange(context.client()), // copies output between managers
                OutputSettings.of(context.settings().all().getConfig("skep")),
                context.clock()),
            // The cipher for secret values also encrypts the stored output.
            new OutputFiles(context.swarmDirectory(), context.keys().secretCipher()));
    leader.failedTaskOutput.complete(output); // the leader's components wait for these futures
    EventTree tree = ManagerFiles.openEventTree(context, journal);
    leader.merkleTree.complete(tree);
    return new ManagerHistory(
        output,
        new EventHistory(journal.log()),
        tree,
        new LiveBackup(
            new StoredSwarm(context.swarmDirectory(), context.state(), context.keys()),
            context.settings().all(),
            system.view(),
            journal,
            output.store()),
        new LogGrowthMeter(journal, context));
  }
}
