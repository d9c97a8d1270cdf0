package io.skep.daemon.manager;

import io.skep.audit.eventtree.EventTree;
import io.skep.daemon.peers.NodeContext;
import io.skep.journal.SwarmJournal;
import io.skep.node.JournalPlace;
import io.skep.node.StartupException;
import io.skep.node.SwarmSecretBox;
import io.skep.state.checkpoint.ViewCheckpoints;
import java.io.IOException;
import java.nio.file.Path;

/** Opens a manager's stores besides the journal: secret keys, view checkpoints, Merkle tree. */
final class ManagerFiles {
  private ManagerFiles() {}

  static SwarmSecretBox box(NodeContext context) {
    try {
      return context.keys().box();
    } catch (IOException e) {
      throw new StartupException("the keys of secrets and configs cannot be read: " + e, e);
    }
  }

  static ViewCheckpoints checkpoints(
      NodeContext context, SwarmJournal journal, SwarmSecretBox box) {
    Path views = JournalPlace.folder(context.folder()).resolve("views");
    try {
      return ViewCheckpoints.open(
          views,
          journal.log(),
          journal.cipher(),
          ViewCheckpoints.Limits.of(context.settings().all().getConfig("skep.checkpoints")),
          box::isSettled);
    } catch (IOException e) {
      throw new StartupException("the directory " + views + " cannot be used: " + e, e);
    }
  }

  static EventTree tree(NodeContext context, SwarmJournal journal) {
    Path folder = context.folder().resolve("tree");
    try {
      return EventTree.of(
          journal.log(), folder, context.keys().signer("skep/" + context.state().clusterId()));
    } catch (IOException e) {
      throw new StartupException("the tree of events in " + folder + " does not open: " + e, e);
    }
  }
}
