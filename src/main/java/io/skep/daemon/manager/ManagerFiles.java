package io.skep.daemon.manager;

import io.skep.audit.eventtree.EventTree;
import io.skep.daemon.peers.NodeContext;
import io.skep.journal.SwarmJournal;
import io.skep.node.JournalLocation;
import io.skep.node.StartupException;
import io.skep.node.SwarmSecretBox;
import io.skep.state.checkpoint.ViewCheckpoints;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens a manager's stores besides the event journal: the keys that encrypt secrets and configs
 * (the "secret box"; a removed object's key is destroyed), snapshots of the swarm state ("view
 * checkpoints"), and the Merkle tree over the events.
 */
final class ManagerFiles {
  private ManagerFiles() {}

  static SwarmSecretBox openSecretBox(NodeContext context) {
    try {
      return context.keys().payloadCipher();
    } catch (IOException e) {
      throw new StartupException("the keys of secrets and configs cannot be read: " + e, e);
    }
  }

  static ViewCheckpoints openCheckpoints(
      NodeContext context, SwarmJournal journal, SwarmSecretBox secretBox) {
    Path directory = JournalLocation.journalDir(context.swarmDirectory()).resolve("views");
    try {
      return ViewCheckpoints.open(
          directory,
          journal.log(),
          journal.cipher(),
          ViewCheckpoints.Limits.of(context.settings().all().getConfig("skep.checkpoints")),
          secretBox::areRemovedKeysDestroyed);
    } catch (IOException e) {
      throw new StartupException("the directory " + directory + " cannot be used: " + e, e);
    }
  }

  static EventTree openEventTree(NodeContext context, SwarmJournal journal) {
    Path directory = context.swarmDirectory().resolve("tree");
    try {
      return EventTree.open(
          journal.log(), directory, context.keys().signer("skep/" + context.state().clusterId()));
    } catch (IOException e) {
      throw new StartupException("the tree of events in " + directory + " does not open: " + e, e);
    }
  }
}
